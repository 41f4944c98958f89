package weave.tools.host.firewall.rules;

import static weave.linux.netlink.NetfilterConstants.NFTA_BITWISE_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_BITWISE_MASK;
import static weave.linux.netlink.NetfilterConstants.NFTA_BITWISE_SREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_BITWISE_XOR;
import static weave.linux.netlink.NetfilterConstants.NFTA_CMP_DATA;
import static weave.linux.netlink.NetfilterConstants.NFTA_CMP_OP;
import static weave.linux.netlink.NetfilterConstants.NFTA_CMP_SREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_CT_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_CT_SREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_FIB_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_IMMEDIATE_DATA;
import static weave.linux.netlink.NetfilterConstants.NFTA_IMMEDIATE_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_LOOKUP_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_LOOKUP_FLAGS;
import static weave.linux.netlink.NetfilterConstants.NFTA_LOOKUP_SREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_META_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_META_KEY;
import static weave.linux.netlink.NetfilterConstants.NFTA_META_SREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_NAT_TYPE;
import static weave.linux.netlink.NetfilterConstants.NFTA_NG_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_PAYLOAD_DREG;
import static weave.linux.netlink.NetfilterConstants.NFT_CMP_EQ;
import static weave.linux.netlink.NetfilterConstants.NFT_CMP_NEQ;
import static weave.linux.netlink.NetfilterConstants.NFT_LOOKUP_F_INV;
import static weave.linux.netlink.NetfilterConstants.NFT_META_MARK;
import static weave.linux.netlink.NetfilterConstants.NFT_META_SKGID;
import static weave.linux.netlink.NetfilterConstants.NFT_META_SKUID;
import static weave.linux.netlink.NetfilterConstants.NFT_NAT_DNAT;
import static weave.linux.netlink.NetfilterConstants.NFT_REG32_00;
import static weave.linux.netlink.NetfilterConstants.NFT_REG_VERDICT;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.kernel.netfilter.NftElement;
import weave.kernel.netfilter.NftExpression;
import weave.kernel.netfilter.NftRule;
import weave.tools.host.firewall.rules.Match.Side;
import weave.tools.host.firewall.rules.Target.Branch;

/**
 * Translates the instructions of an nftables rule to matches and a target, by tracking what the
 * registers hold.
 */
public final class NftDecoder {
    private static final int WORDS_PER_REGISTER = 4;
    private static final int RANGE_SREG = 1;
    private static final int RANGE_OP = 2;

    /** The comparisons that follow NFT_CMP_NEQ. */
    private static final int LESS = 2;

    private static final int LESS_OR_EQUAL = 3;
    private static final int GREATER = 4;

    private static final Set<String> TESTS = Set.of("cmp", "range", "lookup");

    /** Instructions whose effect ends the rule. */
    private static final Set<String> VERDICTS =
            Set.of("immediate", "lookup", "reject", "queue", "synproxy", "target");

    /** Instructions after whose effect the rule always continues. */
    private static final Set<String> STATEMENTS = Set.of("payload", "meta", "ct", "counter", "log");

    private static final List<Field> PORT_KEY = List.of(Field.PROTOCOL, Field.DESTINATION_PORT);
    private static final List<Field> SERVICE_KEY =
            List.of(Field.DESTINATION, Field.PROTOCOL, Field.DESTINATION_PORT);
    private static final List<Field> ADDRESS_PAIR = List.of(Field.SOURCE, Field.DESTINATION);
    private static final Set<Field> DEVICES =
            Set.of(Field.INPUT_NAME, Field.OUTPUT_NAME, Field.INPUT_INDEX, Field.OUTPUT_INDEX);

    /** A verdict map with one of these keys amounts to one rule per element. */
    private static final Set<Field> BRANCHING =
            Stream.concat(DEVICES.stream(), Stream.of(Field.SOURCE, Field.DESTINATION, Field.STATE))
                    .collect(Collectors.toUnmodifiableSet());

    private final NftSets sets;
    private final List<Match> matches = new ArrayList<>();

    /** Loaded since the last test, by their first 32-bit word. */
    private final NavigableMap<Integer, NftOperand> registers = new TreeMap<>();

    /** Loaded before the last test. nft compares one register twice for a range. */
    private final Map<Integer, NftOperand> tested = new HashMap<>();

    private Optional<AddressSpan> constantAddress = Optional.empty();

    /** After the load of a constant or a generated number, statements count as unknown. */
    private boolean hasGenerated;

    private NftDecoder(NftSets sets) {
        this.sets = sets;
    }

    /**
     * A rule is named by its position: its handle changes whenever its owner rewrites the chain.
     */
    public static List<Rule> decode(List<NftRule> chain, NftSets sets) {
        List<Rule> rules = new ArrayList<>();
        for (int i = 0; i < chain.size(); i++) {
            String comment = chain.get(i).comment();
            String text = "rule " + (i + 1) + (comment.isEmpty() ? "" : " \"" + comment + '"');
            rules.add(new NftDecoder(sets).decode(chain.get(i).expressions(), text));
        }
        return rules;
    }

    private Rule decode(List<NftExpression> steps, String text) {
        for (int i = 0; i < steps.size() && !isForOtherFamily(); i++) {
            String name = steps.get(i).name();
            Optional<Target> effect =
                    countsOnlyTheAction(steps, i) ? Optional.empty() : run(steps.get(i));
            if (effect.isPresent() && i < steps.size() - 1) {
                addStatement(STATEMENTS.contains(name) || VERDICTS.contains(name));
            }
            if (effect.isPresent() && (i == steps.size() - 1 || VERDICTS.contains(name))) {
                return new Rule(matches, effect.get(), "", text);
            }
        }
        return new Rule(matches, Target.Kind.OTHER, "", text);
    }

    private boolean isForOtherFamily() {
        return matches.stream().anyMatch(match -> match.form() == Match.Kind.OTHER_FAMILY);
    }

    /** An unknown instruction may overwrite any register. */
    private void addStatement(boolean isKnown) {
        matches.add(isKnown && !hasGenerated ? Match.Kind.STATEMENT : Match.Kind.UNKNOWN);
        if (!isKnown) {
            registers.clear();
            tested.clear();
        }
    }

    /** Such a counter is what every rule of iptables has: it follows all tests. */
    private static boolean countsOnlyTheAction(List<NftExpression> steps, int at) {
        return steps.get(at).name().equals("counter")
                && at < steps.size() - 1
                && steps.stream().skip(at).noneMatch(step -> TESTS.contains(step.name()));
    }

    /** Returns the instruction's effect; empty for a load or a test. */
    private Optional<Target> run(NftExpression step) {
        return switch (step.name()) {
            case "payload" ->
                    load(step.number(NFTA_PAYLOAD_DREG), NftOperand.ofPayload(step, sets));
            case "meta" -> meta(step);
            case "ct" -> conntrack(step);
            case "fib" -> load(step.number(NFTA_FIB_DREG), NftOperand.ofRoute(step));
            case "numgen" -> generate(step.number(NFTA_NG_DREG), Field.RANDOM);
            case "bitwise" -> bitwise(step);
            case "immediate" -> immediate(step);
            case "cmp" -> compare(step);
            case "range" -> range(step);
            case "lookup" -> lookup(step);
            case "reject" -> Optional.of(Target.Kind.DROP);
            case "queue", "synproxy", "target" -> {
                matches.add(Match.Kind.UNKNOWN);
                yield Optional.of(Target.Kind.DIVERT);
            }
            case "masq" -> Optional.of(Target.Kind.SNAT);
            case "dynset" -> Optional.of(Target.Kind.REMEMBER_SOURCE);
            case "nat" ->
                    Optional.of(
                            step.number(NFTA_NAT_TYPE) == NFT_NAT_DNAT
                                    ? new Target.Dnat(constantAddress)
                                    : Target.Kind.SNAT);
            default -> Optional.of(Target.Kind.OTHER);
        };
    }

    /** Without a destination register the instruction writes to the packet or the connection. */
    private Optional<Target> load(int register, NftOperand operand) {
        if (register <= NFT_REG_VERDICT) {
            return Optional.of(Target.Kind.OTHER);
        }
        // No form counts after a statement, and finding one may mean reading a large set.
        boolean isLate =
                matches.contains(Match.Kind.STATEMENT) || matches.contains(Match.Kind.UNKNOWN);
        registers.put(word(register), isLate ? operand.unclassified() : operand);
        return Optional.empty();
    }

    private Optional<Target> generate(int register, Field field) {
        hasGenerated = true;
        return load(register, NftOperand.of(field, Integer.BYTES));
    }

    private Optional<Target> meta(NftExpression step) {
        int key = step.number(NFTA_META_KEY);
        if (NftOperand.isStore(step) && key == NFT_META_MARK) {
            boolean isCopy = operand(step.number(NFTA_META_SREG)).field() == Field.CONNECTION_MARK;
            return Optional.of(isCopy ? Target.Kind.COPY_MARK : new Target.SetMark(""));
        }
        // Without a socket of this network namespace, the load ends the rule.
        if (key == NFT_META_SKUID || key == NFT_META_SKGID) {
            matches.add(Match.Kind.LOCAL_SOCKET);
        }
        return load(step.number(NFTA_META_DREG), NftOperand.ofMeta(step));
    }

    private Optional<Target> conntrack(NftExpression step) {
        NftOperand key = NftOperand.ofConntrack(step);
        boolean isCopy =
                NftOperand.isStore(step)
                        && key.field() == Field.CONNECTION_MARK
                        && operand(step.number(NFTA_CT_SREG)).field() == Field.MARK;
        return isCopy ? Optional.of(Target.Kind.COPY_MARK) : load(step.number(NFTA_CT_DREG), key);
    }

    private Optional<Target> bitwise(NftExpression step) {
        NftOperand result =
                operand(step.number(NFTA_BITWISE_SREG))
                        .masked(step.bytes(NFTA_BITWISE_MASK), step.bytes(NFTA_BITWISE_XOR));
        return load(step.number(NFTA_BITWISE_DREG), result);
    }

    private Optional<Target> immediate(NftExpression step) {
        int register = step.number(NFTA_IMMEDIATE_DREG);
        if (register == NFT_REG_VERDICT) {
            return Optional.of(NftSets.verdict(step.data().get(NFTA_IMMEDIATE_DATA)));
        }
        byte[] value = step.bytes(NFTA_IMMEDIATE_DATA);
        if (value.length == sets.addressLength()) {
            constantAddress = Optional.of(AddressSpan.of(value));
        }
        return generate(register, Field.OTHER);
    }

    private Optional<Target> compare(NftExpression step) {
        int operator = step.number(NFTA_CMP_OP);
        NftOperand operand = operand(step.number(NFTA_CMP_SREG));
        byte[] value = step.bytes(NFTA_CMP_DATA);
        List<Match> forms =
                operator == NFT_CMP_EQ || operator == NFT_CMP_NEQ
                        ? operand.compare(operator == NFT_CMP_EQ, value, sets.addressLength())
                        : List.of(unknownMatch(registers.values()));
        for (Match form : forms) {
            matches.add(operand.test(form, one -> Optional.of(holds(one, operator, value))));
        }
        endTest();
        return Optional.empty();
    }

    private static boolean holds(byte[] register, int operator, byte[] value) {
        int order = Arrays.compareUnsigned(Arrays.copyOf(register, value.length), value);
        return switch (operator) {
            case NFT_CMP_EQ -> order == 0;
            case NFT_CMP_NEQ -> order != 0;
            case LESS -> order < 0;
            case LESS_OR_EQUAL -> order <= 0;
            case GREATER -> order > 0;
            default -> order >= 0;
        };
    }

    private Optional<Target> range(NftExpression step) {
        Match form = unknownMatch(registers.values());
        NftOperand operand = operand(step.number(RANGE_SREG));
        matches.add(operand.test(form, one -> Optional.of(isInRange(step, one))));
        endTest();
        return Optional.empty();
    }

    private static boolean isInRange(NftExpression step, byte[] value) {
        boolean isInside =
                Arrays.compareUnsigned(value, step.bytes(NftExpression.RANGE_FROM)) >= 0
                        && Arrays.compareUnsigned(value, step.bytes(NftExpression.RANGE_TO)) <= 0;
        return isInside == (step.number(RANGE_OP) == NFT_CMP_EQ);
    }

    private void endTest() {
        registers.forEach((word, operand) -> tested.put(word, operand.unclassified()));
        registers.clear();
    }

    private Optional<Target> lookup(NftExpression step) {
        int register = step.number(NFTA_LOOKUP_SREG);
        List<NftOperand> key = List.copyOf(registers.tailMap(word(register), true).values());
        NftOperand first = operand(register);
        String set = step.set();
        endTest();
        int result = step.number(NFTA_LOOKUP_DREG);
        if (result == NFT_REG_VERDICT) {
            Function<byte[], Optional<Target>> verdicts =
                    first.content().andThen(one -> sets.verdictFor(set, one));
            return Optional.of(new Target.VerdictMap(first.origin(), verdicts, mapForm(key, set)));
        }
        int flags = step.numbers().getOrDefault(NFTA_LOOKUP_FLAGS, 0);
        boolean isNegated = (flags & NFT_LOOKUP_F_INV) != 0;
        Function<byte[], Optional<Boolean>> holds =
                one -> sets.find(set, one).map(found -> found.isEmpty() == isNegated);
        if (result != NftExpression.ABSENT) {
            // A map that has no entry for the key ends the rule; one for random numbers has all.
            if (!fields(key).equals(List.of(Field.RANDOM))) {
                matches.add(first.test(unknownMatch(key), holds));
            }
            return load(result, NftOperand.UNKNOWN);
        }
        matches.add(first.test(membership(key, set, isNegated), holds));
        return Optional.empty();
    }

    private static List<Field> fields(List<NftOperand> key) {
        return key.stream().map(one -> one.isWhole() ? one.field() : Field.OTHER).toList();
    }

    private Target mapForm(List<NftOperand> key, String map) {
        List<Field> fields = fields(key);
        if (fields.equals(SERVICE_KEY)) {
            return sets.serviceMap(map);
        }
        if (fields.equals(List.of(Field.RANDOM))) {
            return new Target.RandomMap(sets.verdicts(map));
        }
        if (fields.size() == 1 && BRANCHING.contains(fields.getFirst())) {
            return branchesOf(key.getFirst(), map)
                    .<Target>map(Target.Branches::new)
                    .orElse(Target.Kind.OTHER);
        }
        return fields.equals(PORT_KEY) ? Target.Kind.PORT_MAP : Target.Kind.OTHER;
    }

    private Optional<List<Branch>> branchesOf(NftOperand key, String set) {
        Function<NftElement, Branch> toBranch =
                one ->
                        new Branch(
                                key.compare(true, one.key(), sets.addressLength()),
                                NftSets.verdict(one));
        return sets.keys(set).map(elements -> elements.stream().map(toBranch).toList());
    }

    private Match membership(List<NftOperand> key, String set, boolean isNegated) {
        List<Field> fields = fields(key);
        boolean isSource = fields.equals(List.of(Field.SOURCE));
        if (isSource || fields.equals(List.of(Field.DESTINATION))) {
            Side side = isSource ? Side.SOURCE : Side.DESTINATION;
            boolean isWhole = key.getFirst().mask().length == sets.addressLength();
            return sets.addresses(set)
                    .filter(_ -> isWhole)
                    .<Match>map(spans -> new Match.Address(side, isNegated, spans))
                    .orElse(isSource && !isNegated ? Match.Kind.AFFINITY : Match.Kind.OTHER);
        }
        if (fields.size() == 1 && DEVICES.contains(fields.getFirst())) {
            return devices(branchesOf(key.getFirst(), set).orElse(List.of()), isNegated);
        }
        boolean isPair = fields.size() >= 2 && fields.subList(0, 2).equals(ADDRESS_PAIR);
        return isPair && !isNegated && sets.hasOnlyHairpins(set)
                ? Match.Kind.HAIRPIN
                : unknownMatch(key);
    }

    private static Match devices(List<Branch> elements, boolean isNegated) {
        List<Match.Device> members = new ArrayList<>();
        for (Branch element : elements) {
            if (!(element.matches().getFirst() instanceof Match.Device device)) {
                return Match.Kind.OTHER;
            }
            members.add(device);
        }
        return members.isEmpty()
                ? Match.Kind.OTHER
                : new Match.DeviceSet(members.getFirst().side(), isNegated, members);
    }

    private static Match unknownMatch(Collection<NftOperand> operands) {
        return operands.stream().anyMatch(NftOperand::showsTranslation)
                ? Match.Kind.CONNECTION_TUPLE
                : Match.Kind.OTHER;
    }

    private NftOperand operand(int register) {
        int word = word(register);
        return registers.getOrDefault(word, tested.getOrDefault(word, NftOperand.UNKNOWN));
    }

    /** The same memory is addressed in 128-bit and in 32-bit registers. */
    private static int word(int register) {
        return register < NFT_REG32_00
                ? register * WORDS_PER_REGISTER
                : register - NFT_REG32_00 + WORDS_PER_REGISTER;
    }
}
