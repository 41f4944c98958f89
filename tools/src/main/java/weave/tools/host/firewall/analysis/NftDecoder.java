package weave.tools.host.firewall.analysis;

import static weave.linux.netlink.NetfilterConstants.NFTA_BITWISE_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_BITWISE_MASK;
import static weave.linux.netlink.NetfilterConstants.NFTA_BITWISE_SREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_BITWISE_XOR;
import static weave.linux.netlink.NetfilterConstants.NFTA_CMP_DATA;
import static weave.linux.netlink.NetfilterConstants.NFTA_CMP_OP;
import static weave.linux.netlink.NetfilterConstants.NFTA_CMP_SREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_CT_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_FIB_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_IMMEDIATE_DATA;
import static weave.linux.netlink.NetfilterConstants.NFTA_IMMEDIATE_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_LOOKUP_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_LOOKUP_FLAGS;
import static weave.linux.netlink.NetfilterConstants.NFTA_LOOKUP_SREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_META_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_META_KEY;
import static weave.linux.netlink.NetfilterConstants.NFTA_NAT_TYPE;
import static weave.linux.netlink.NetfilterConstants.NFTA_NG_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_PAYLOAD_DREG;
import static weave.linux.netlink.NetfilterConstants.NFT_CMP_EQ;
import static weave.linux.netlink.NetfilterConstants.NFT_CMP_NEQ;
import static weave.linux.netlink.NetfilterConstants.NFT_LOOKUP_F_INV;
import static weave.linux.netlink.NetfilterConstants.NFT_META_MARK;
import static weave.linux.netlink.NetfilterConstants.NFT_NAT_DNAT;
import static weave.linux.netlink.NetfilterConstants.NFT_REG32_00;
import static weave.linux.netlink.NetfilterConstants.NFT_REG_VERDICT;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import weave.kernel.netfilter.NftExpression;
import weave.kernel.netfilter.NftRule;
import weave.tools.host.firewall.analysis.Match.Side;
import weave.tools.host.firewall.analysis.NftOperand.Field;

/**
 * Translates the instructions of one nftables rule to matches and a target, by tracking what the
 * registers hold. Stops at the first instruction that has an effect or is unknown.
 */
final class NftDecoder {
    private static final int WORDS_PER_REGISTER = 4;
    private static final List<Field> PORT_KEY = List.of(Field.PROTOCOL, Field.DESTINATION_PORT);
    private static final List<Field> SERVICE_KEY =
            List.of(Field.DESTINATION, Field.PROTOCOL, Field.DESTINATION_PORT);
    private static final List<Field> ADDRESS_PAIR = List.of(Field.SOURCE, Field.DESTINATION);

    private final NftSets sets;
    private final List<Match> matches = new ArrayList<>();

    /** Loaded since the last test, by their first 32-bit word. */
    private final NavigableMap<Integer, NftOperand> registers = new TreeMap<>();

    private Optional<AddressSpan> constantAddress = Optional.empty();

    private NftDecoder(NftSets sets) {
        this.sets = sets;
    }

    static Rule decode(NftRule rule, NftSets sets) {
        NftDecoder decoder = new NftDecoder(sets);
        List<NftExpression> expressions = rule.expressions();
        for (int i = 0; i < expressions.size(); i++) {
            Optional<Target> target = decoder.run(expressions.get(i));
            if (target.isPresent()) {
                boolean isLast = i == expressions.size() - 1;
                return new Rule(decoder.matches, isLast ? target.get() : Target.Kind.OTHER, "");
            }
        }
        return new Rule(decoder.matches, Target.Kind.OTHER, "");
    }

    /** Returns the instruction's effect; empty for a load or a test. */
    private Optional<Target> run(NftExpression step) {
        return switch (step.name()) {
            case "payload" ->
                    load(step.number(NFTA_PAYLOAD_DREG), NftOperand.ofPayload(step, sets));
            case "meta" -> meta(step);
            case "ct" -> load(step.number(NFTA_CT_DREG), NftOperand.ofConntrack(step));
            case "fib" -> load(step.number(NFTA_FIB_DREG), NftOperand.ofRoute(step));
            case "numgen" ->
                    load(step.number(NFTA_NG_DREG), NftOperand.of(Field.RANDOM, Integer.BYTES));
            case "bitwise" -> bitwise(step);
            case "immediate" -> immediate(step);
            case "cmp" -> compare(step);
            case "lookup" -> lookup(step);
            case "reject" -> Optional.of(Target.Kind.DROP);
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
        registers.put(word(register), operand);
        return Optional.empty();
    }

    private Optional<Target> meta(NftExpression step) {
        int register = step.number(NFTA_META_DREG);
        return register == NftExpression.ABSENT && step.number(NFTA_META_KEY) == NFT_META_MARK
                ? Optional.of(new Target.SetMark(""))
                : load(register, NftOperand.ofMeta(step));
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
        return load(register, NftOperand.UNKNOWN);
    }

    private Optional<Target> compare(NftExpression step) {
        int operator = step.number(NFTA_CMP_OP);
        NftOperand operand = operand(step.number(NFTA_CMP_SREG));
        if (operator == NFT_CMP_EQ || operator == NFT_CMP_NEQ) {
            byte[] value = step.bytes(NFTA_CMP_DATA);
            matches.addAll(operand.compare(operator == NFT_CMP_EQ, value, sets.addressLength()));
        } else {
            matches.add(unknownTest(List.of(operand.field())));
        }
        registers.clear();
        return Optional.empty();
    }

    private Optional<Target> lookup(NftExpression step) {
        List<Field> key =
                registers.tailMap(word(step.number(NFTA_LOOKUP_SREG)), true).values().stream()
                        .map(operand -> operand.isWhole() ? operand.field() : Field.OTHER)
                        .toList();
        registers.clear();
        int result = step.number(NFTA_LOOKUP_DREG);
        if (result == NFT_REG_VERDICT) {
            return Optional.of(verdictMap(key, step.set()));
        }
        if (result != NftExpression.ABSENT) {
            // A map that has no entry for the key ends the rule; one for random numbers has all.
            if (!key.equals(List.of(Field.RANDOM))) {
                matches.add(unknownTest(key));
            }
            return load(result, NftOperand.UNKNOWN);
        }
        int flags = step.numbers().getOrDefault(NFTA_LOOKUP_FLAGS, 0);
        matches.add(membership(key, step.set(), (flags & NFT_LOOKUP_F_INV) != 0));
        return Optional.empty();
    }

    private Target verdictMap(List<Field> key, String map) {
        if (key.equals(SERVICE_KEY)) {
            return sets.serviceMap(map);
        }
        if (key.equals(List.of(Field.RANDOM))) {
            return sets.randomMap(map);
        }
        return key.equals(PORT_KEY) ? Target.Kind.PORT_MAP : Target.Kind.OTHER;
    }

    private Match membership(List<Field> key, String set, boolean isNegated) {
        boolean isSource = key.equals(List.of(Field.SOURCE));
        if (isSource && !isNegated) {
            return Match.Kind.AFFINITY;
        }
        if (isSource || key.equals(List.of(Field.DESTINATION))) {
            Side side = isSource ? Side.SOURCE : Side.DESTINATION;
            return sets.addresses(set)
                    .<Match>map(spans -> new Match.Address(side, isNegated, spans))
                    .orElse(Match.Kind.OTHER);
        }
        boolean isPair = key.size() >= 2 && key.subList(0, 2).equals(ADDRESS_PAIR);
        return isPair && !isNegated && sets.hasOnlyHairpins(set)
                ? Match.Kind.HAIRPIN
                : unknownTest(key);
    }

    private static Match unknownTest(List<Field> fields) {
        return fields.contains(Field.CONNECTION_TUPLE)
                ? Match.Kind.CONNECTION_TUPLE
                : Match.Kind.OTHER;
    }

    private NftOperand operand(int register) {
        return registers.getOrDefault(word(register), NftOperand.UNKNOWN);
    }

    /** The same memory is addressed in 128-bit and in 32-bit registers. */
    private static int word(int register) {
        return register < NFT_REG32_00
                ? register * WORDS_PER_REGISTER
                : register - NFT_REG32_00 + WORDS_PER_REGISTER;
    }
}
