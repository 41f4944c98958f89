package weave.tools.host.firewall.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.tools.host.firewall.rules.Match.Side;

/** Parses one rule as {@code iptables-save} prints it. Stops at the first unknown word. */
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
                    Map.entry("--dports", 1),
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
    private static final int HEXADECIMAL = 16;

    private final List<String> words;
    private final List<Match> matches = new ArrayList<>();
    private String comment = "";
    private int position;

    private IptablesParser(List<String> words) {
        this.words = words;
    }

    /**
     * @param chains of the rule's table
     */
    public static Rule parse(String rule, Set<String> chains) {
        IptablesParser parser = new IptablesParser(split(rule));
        Target target = parser.readRule(chains);
        return new Rule(parser.matches, target, parser.comment, rule);
    }

    private Target readRule(Set<String> chains) {
        while (position < words.size()) {
            String word = next();
            if (word.equals("-j") || word.equals("-g")) {
                return readTarget(word.equals("-j"), chains);
            }
            boolean isNegated = word.equals("!");
            if (!readOption(isNegated ? next() : word, isNegated)) {
                break;
            }
        }
        return Target.Kind.OTHER;
    }

    /** Returns whether the option is known. */
    private boolean readOption(String option, boolean isNegated) {
        switch (option) {
            case "-m" -> {
                return MODULES.contains(next());
            }
            case "--comment" -> comment = next();
            case "-s" -> matches.add(address(Side.SOURCE, isNegated));
            case "-d" -> matches.add(address(Side.DESTINATION, isNegated));
            case "-i" -> matches.add(device(Side.SOURCE, isNegated));
            case "-o" -> matches.add(device(Side.DESTINATION, isNegated));
            case "-p" -> add(!next().isEmpty() && !isNegated, Match.Kind.PROTOCOL);
            case "--dport" -> add(!next().contains(":") && !isNegated, Match.Kind.DESTINATION_PORT);
            case "--src-type" -> add(next().equals("LOCAL") && !isNegated, Match.Kind.LOCAL_SOURCE);
            case "--dst-type" ->
                    add(next().equals("LOCAL") && !isNegated, Match.Kind.LOCAL_DESTINATION);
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
            default -> {
                return skip(option);
            }
        }
        return true;
    }

    private boolean skip(String option) {
        if (NARROWING.containsKey(option)) {
            matches.add(Match.Kind.OTHER);
            position += NARROWING.get(option);
            return true;
        }
        position += PARAMETERS.getOrDefault(option, 0);
        return PARAMETERS.containsKey(option);
    }

    private void add(boolean isOfKind, Match.Kind kind) {
        matches.add(isOfKind ? kind : Match.Kind.OTHER);
    }

    private Match address(Side side, boolean isNegated) {
        return AddressSpan.parse(next())
                .<Match>map(span -> new Match.Address(side, isNegated, List.of(span)))
                .orElse(Match.Kind.OTHER);
    }

    private Match device(Side side, boolean isNegated) {
        String name = next();
        boolean isPrefix = name.endsWith("+");
        return new Match.DeviceName(
                side, isNegated, isPrefix ? name.substring(0, name.length() - 1) : name, isPrefix);
    }

    private static Match state(String states, boolean isNegated) {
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
    private static List<String> split(String rule) {
        List<String> words = new ArrayList<>();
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
            words.add(rule.substring(start, Math.min(end, rule.length())));
            at = end + 1;
        }
        return words;
    }
}
