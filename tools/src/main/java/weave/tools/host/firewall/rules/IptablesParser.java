package weave.tools.host.firewall.rules;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.tools.host.firewall.rules.Match.Side;

/** Parses one rule as {@code iptables-save} prints it. */
public final class IptablesParser {
    /** Modules that have no side effect, or whose options below account for it. */
    private static final Set<String> MODULES =
            Set.of(
                    "tcp",
                    "udp",
                    "sctp",
                    "multiport",
                    "comment",
                    "conntrack",
                    "state",
                    "mark",
                    "addrtype",
                    "physdev",
                    "set",
                    "policy",
                    "owner",
                    "statistic",
                    "recent",
                    "nfacct");

    /** Options that only narrow a rule, with the number of their arguments. */
    private static final Map<String, Integer> NARROWING =
            Map.ofEntries(
                    Map.entry("--sport", 1),
                    Map.entry("--sports", 1),
                    Map.entry("--tcp-flags", 2),
                    Map.entry("--match-set", 2),
                    Map.entry("--dir", 1),
                    Map.entry("--pol", 1),
                    Map.entry("--physdev-in", 1),
                    Map.entry("--physdev-out", 1),
                    Map.entry("--physdev-is-in", 0),
                    Map.entry("--physdev-is-out", 0),
                    Map.entry("--physdev-is-bridged", 0));

    /** Parameters of the modules statistic and recent, with the number of their arguments. */
    private static final Map<String, Integer> PARAMETERS =
            Map.of(
                    "--probability",
                    1,
                    "--seconds",
                    1,
                    "--name",
                    1,
                    "--mask",
                    1,
                    "--reap",
                    0,
                    "--rsource",
                    0);

    private static final Pattern MARK =
            Pattern.compile("0x(\\p{XDigit}{1,8})(?:/0x(\\p{XDigit}{1,8}))?");
    private static final Pattern MARK_COPY =
            Pattern.compile("--(save|restore)-mark( --(nf|ct)?mask \\S+)*");
    private static final Pattern PORTS = Pattern.compile("\\d{1,5}([:,]\\d{1,5})*");
    private static final Map<String, String> PROTOCOLS =
            Map.of("tcp", "6", "udp", "17", "ipv6-icmp", "58");
    private static final int HEXADECIMAL = 16;

    private final List<String> words = new ArrayList<>();

    /** The positions of the words in quotes, which are never options. */
    private final BitSet quoted = new BitSet();

    private final List<Match> matches = new ArrayList<>();
    private String comment = "";
    private int position;

    private IptablesParser(String rule) {
        split(rule);
    }

    /**
     * @param table the rules of each chain, without {@code -A CHAIN}
     */
    public static List<Rule> parse(Map<String, List<String>> table, String chain) {
        return table.getOrDefault(chain, List.of()).stream()
                .map(rule -> parse(rule, table.keySet()))
                .toList();
    }

    private static Rule parse(String rule, Set<String> chains) {
        IptablesParser parser = new IptablesParser(rule);
        Target target = parser.readRule(chains);
        return new Rule(parser.matches, target, parser.comment, rule);
    }

    private Target readRule(Set<String> chains) {
        while (position < words.size()) {
            String word = next();
            if (quoted.get(position - 1)) {
                matches.add(Match.Kind.UNKNOWN);
            } else if (word.equals("-j") || word.equals("-g")) {
                return readTarget(word.equals("-j"), chains);
            } else {
                boolean isNegated = word.equals("!");
                readOption(isNegated ? next() : word, isNegated);
            }
        }
        return Target.Kind.OTHER;
    }

    private void readOption(String option, boolean isNegated) {
        switch (option) {
            case "-m" -> readModule(next());
            case "--comment" -> comment = next();
            case "-s" -> matches.add(address(Side.SOURCE, isNegated));
            case "-d" -> matches.add(address(Side.DESTINATION, isNegated));
            case "-i" -> matches.add(device(Side.SOURCE, isNegated));
            case "-o" -> matches.add(device(Side.DESTINATION, isNegated));
            case "-p" -> matches.add(protocol(next(), isNegated));
            case "--dport" -> matches.add(ports(next(), isNegated, true));
            case "--dports" -> matches.add(ports(next(), isNegated, false));
            case "--icmpv6-type" -> matches.add(icmpType(next(), isNegated));
            case "--src-type" -> add(next().equals("LOCAL") && !isNegated, Match.Kind.LOCAL_SOURCE);
            case "--dst-type" -> matches.add(destinationType(next(), isNegated));
            case "--ctstate", "--state" -> matches.add(state(next(), isNegated));
            case "--ctorigdst", "--ctorigdstport", "--ctreplsrc", "--ctreplsrcport" ->
                    add(!next().isEmpty(), Match.Kind.CONNECTION_TUPLE);
            case "--mark" -> matches.add(mark(next(), isNegated));
            case "--socket-exists" -> add(!isNegated, Match.Kind.LOCAL_SOCKET);
            case "--uid-owner", "--gid-owner" ->
                    add(!next().isEmpty() && !isNegated, Match.Kind.LOCAL_SOCKET);
            case "--mode" -> add(next().equals("random"), Match.Kind.RANDOM);
            case "--rcheck", "--set" -> matches.add(Match.Kind.AFFINITY);
            case "--nfacct-name" -> {
                next();
                matches.add(Match.Kind.COUNTER);
            }
            default -> skip(option);
        }
    }

    private void readModule(String name) {
        if (!MODULES.contains(name)) {
            // icmp6 tests only what its options say; others, such as rpfilter, need no option.
            matches.add(name.equals("icmp6") ? Match.Kind.STATEMENT : Match.Kind.UNKNOWN);
        }
    }

    private void skip(String option) {
        if (!PARAMETERS.containsKey(option)) {
            matches.add(NARROWING.containsKey(option) ? Match.Kind.OTHER : Match.Kind.UNKNOWN);
        }
        position += NARROWING.getOrDefault(option, PARAMETERS.getOrDefault(option, 0));
    }

    private void add(boolean isOfKind, Match.Kind kind) {
        matches.add(kind.orOther(isOfKind));
    }

    private static Match compare(
            Field field, boolean isNegated, Match form, Predicate<byte[]> test) {
        return new Match.Comparison(field, one -> Optional.of(test.test(one) != isNegated), form);
    }

    private static Match protocol(String name, boolean isNegated) {
        String number = PROTOCOLS.getOrDefault(name, name);
        Match form = Match.Kind.PROTOCOL.orOther(!name.isEmpty() && !isNegated);
        return compare(Field.PROTOCOL, isNegated, form, one -> number.equals("" + unsigned(one)));
    }

    private static Match ports(String ranges, boolean isNegated, boolean isOne) {
        Match form =
                Match.Kind.DESTINATION_PORT.orOther(isOne && !ranges.contains(":") && !isNegated);
        return PORTS.matcher(ranges).matches()
                ? compare(Field.DESTINATION_PORT, isNegated, form, one -> has(ranges, one))
                : form;
    }

    private static boolean has(String ranges, byte[] port) {
        return Stream.of(ranges.split(",", -1))
                .map(range -> Stream.of(range.split(":", -1)).map(Integer::valueOf).toList())
                .anyMatch(ends ->
                        ends.getFirst() <= unsigned(port) && unsigned(port) <= ends.getLast());
    }

    private static int unsigned(byte[] value) {
        return new BigInteger(1, value).intValue();
    }

    private static Match icmpType(String name, boolean isNegated) {
        Predicate<byte[]> test =
                header -> {
                    int type = Byte.toUnsignedInt(header[0]);
                    return List.of("any", "" + type, type + "/" + header[1]).contains(name);
                };
        return compare(Field.ICMP_HEADER, isNegated, Match.Kind.UNKNOWN, test);
    }

    private static Match destinationType(String types, boolean isNegated) {
        Match form = Match.Kind.LOCAL_DESTINATION.orOther(types.equals("LOCAL") && !isNegated);
        Predicate<byte[]> test =
                type -> NftOperand.is(type, Field.RTN_LOCAL) && types.contains("LOCAL");
        return compare(Field.DESTINATION_TYPE, isNegated, form, test);
    }

    private Match address(Side side, boolean isNegated) {
        String network = next();
        Optional<AddressSpan> span = AddressSpan.parse(network);
        if (span.isPresent()) {
            return new Match.Address(side, isNegated, List.of(span.get()));
        }
        // No packet has an IPv4-mapped address.
        Field field = side == Side.SOURCE ? Field.SOURCE : Field.DESTINATION;
        return network.startsWith("::ffff:") && AddressPrefix.parse(network).isPresent()
                ? compare(field, isNegated, Match.Kind.OTHER, _ -> false)
                : Match.Kind.OTHER;
    }

    private Match device(Side side, boolean isNegated) {
        String name = next();
        boolean isPrefix = name.endsWith("+");
        return new Match.DeviceName(
                side, isNegated, isPrefix ? name.substring(0, name.length() - 1) : name, isPrefix);
    }

    private static Match state(String states, boolean isNegated) {
        Predicate<byte[]> test =
                state ->
                        (NftOperand.is(state, Field.STATE_NEW) && states.contains("NEW"))
                                || (NftOperand.is(state, Field.STATE_UNTRACKED)
                                        && states.contains("UNTRACKED"));
        return compare(Field.STATE, isNegated, stateForm(states, isNegated), test);
    }

    private static Match stateForm(String states, boolean isNegated) {
        if (states.contains("DNAT")) {
            boolean isRequired = !isNegated && states.equals("DNAT");
            return isRequired ? Match.Kind.TRANSLATED : Match.Kind.CONNECTION_TUPLE;
        }
        return !isNegated && states.equals("INVALID") ? Match.Kind.INVALID : Match.Kind.OTHER;
    }

    private static Match mark(String operand, boolean isNegated) {
        Matcher parts = MARK.matcher(operand);
        if (!parts.matches()) {
            return Match.Kind.OTHER;
        }
        String mask = parts.group(2);
        return new Match.Mark(
                isNegated,
                Integer.parseUnsignedInt(parts.group(1), HEXADECIMAL),
                mask == null ? -1 : Integer.parseUnsignedInt(mask, HEXADECIMAL));
    }

    private Target readTarget(boolean returns, Set<String> chains) {
        String name = next();
        if (position == words.size() && chains.contains(name)) {
            return new Target.Jump(name, returns);
        }
        return switch (name) {
            case "ACCEPT" -> Target.Kind.ACCEPT;
            case "RETURN" -> Target.Kind.RETURN;
            case "DROP", "REJECT" -> Target.Kind.DROP;
            case "NFQUEUE", "QUEUE" -> Target.Kind.DIVERT;
            case "MASQUERADE", "SNAT" -> Target.Kind.SNAT;
            case "MARK" -> new Target.SetMark(words.getLast());
            case "CONNMARK" ->
                    MARK_COPY
                                    .matcher(
                                            String.join(" ", words.subList(position, words.size())))
                                    .matches()
                            ? Target.Kind.COPY_MARK
                            : Target.Kind.OTHER;
            case "DNAT" -> new Target.Dnat(dnatAddress());
            default -> Target.Kind.OTHER;
        };
    }

    /** The operand is {@code 10.32.0.2:80} or {@code [fd00::2]:80}. */
    private Optional<AddressSpan> dnatAddress() {
        if (!next().equals("--to-destination")) {
            return Optional.empty();
        }
        String operand = next();
        return AddressSpan.parse(
                operand.startsWith("[")
                        ? operand.substring(1).split("]", 2)[0]
                        : operand.split(":", 2)[0]);
    }

    /** Empty after the last word. */
    private String next() {
        return position < words.size() ? words.get(position++) : "";
    }

    /** A word that begins with a double quote extends to the next unescaped one. */
    private void split(String rule) {
        int at = 0;
        while (at < rule.length()) {
            char first = rule.charAt(at);
            if (first == ' ') {
                at++;
                continue;
            }
            boolean isQuoted = first == '"';
            int start = isQuoted ? at + 1 : at;
            int end = start;
            while (end < rule.length() && rule.charAt(end) != (isQuoted ? '"' : ' ')) {
                end += isQuoted && rule.charAt(end) == '\\' ? 2 : 1;
            }
            quoted.set(words.size(), isQuoted);
            words.add(rule.substring(start, Math.min(end, rule.length())));
            at = end + 1;
        }
    }
}
