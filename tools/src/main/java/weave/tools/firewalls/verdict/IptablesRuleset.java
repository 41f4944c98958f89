package weave.tools.firewalls.verdict;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.tools.firewalls.verdict.Step.Action;
import weave.tools.host.firewall.IpFamily;
import weave.tools.host.firewall.SavedRules;

/**
 * The filter table of iptables, in which ufw has its rules, and firewalld with its older backend.
 *
 * @param tables returns the table of a family; it is called for each packet
 */
public record IptablesRuleset(Function<IpFamily, SavedRules> tables) implements Ruleset {
    private static final Pattern WORD = Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"|\\S+");
    private static final Pattern PORTS = Pattern.compile("\\d{1,5}([:,]\\d{1,5})*");

    /** These test only what their options say; others, such as rpfilter, need no option. */
    private static final Set<String> PASSIVE_MATCHES =
            Set.of("tcp", "udp", "icmp6", "multiport", "conntrack", "state", "addrtype", "comment");

    @Override
    public Verdict verdict(Packet packet) {
        return verdict(tables.apply(packet.family()), packet.hook(), packet);
    }

    /** For any table, beginning at any chain. */
    public static Verdict verdict(SavedRules table, String first, Packet packet) {
        return new ChainWalk(chain -> steps(table, chain, packet)).from(first, table.drops(first));
    }

    private static List<Step> steps(SavedRules table, String chain, Packet packet) {
        List<Step> steps = new ArrayList<>();
        table.rules(chain).forEach(rule -> step(table, rule, packet).ifPresent(steps::add));
        return steps;
    }

    private static Optional<Step> step(SavedRules table, String rule, Packet packet) {
        List<String> words = WORD.matcher(rule).results().map(MatchResult::group).toList();
        boolean isCertain = true;
        for (int at = 0; at + 1 < words.size(); at++) {
            String option = words.get(at);
            String value = words.get(at + 1);
            if (option.equals("-j") || option.equals("-g")) {
                boolean certain = isCertain;
                return action(table, option, value).map(one -> new Step(one, value, certain));
            }
            if (option.startsWith("-")) {
                boolean isNegated = at > 0 && words.get(at - 1).equals("!");
                Optional<Boolean> holds = test(option, value, packet);
                if (holds.equals(Optional.of(isNegated))) {
                    return Optional.empty();
                }
                isCertain &= holds.isPresent();
            }
        }
        return Optional.empty();
    }

    /** Empty for a target after which the packet continues, such as LOG. */
    private static Optional<Action> action(SavedRules table, String option, String target) {
        return switch (target) {
            case "ACCEPT", "NFQUEUE", "QUEUE" -> Optional.of(Action.ACCEPT);
            case "DROP", "REJECT" -> Optional.of(Action.DROP);
            case "RETURN" -> Optional.of(Action.RETURN);
            default ->
                    Optional.of(option.equals("-g") ? Action.GOTO : Action.JUMP)
                            .filter(_ -> table.chains().contains(target));
        };
    }

    /** Empty if the result is unknown. */
    private static Optional<Boolean> test(String option, String value, Packet packet) {
        return switch (option) {
            case "-m" -> Optional.of(true).filter(_ -> PASSIVE_MATCHES.contains(value));
            case "--comment" -> Optional.of(true);
            case "-i" -> Optional.of(isInterface(value, packet.input()));
            case "-o" -> Optional.of(isInterface(value, packet.output()));
            case "-s" -> contains(value, packet.source());
            case "-d" -> contains(value, packet.destination());
            case "-p" ->
                    Optional.of(
                            value.equals(packet.protocolName())
                                    || value.equals(String.valueOf(packet.protocol())));
            case "--icmpv6-type" ->
                    Optional.of(
                            List.of("any", "" + packet.port(), packet.port() + "/0")
                                    .contains(value));
            case "--dport", "--dports" -> hasPort(value, packet.port());
            case "--ctstate", "--state" ->
                    Optional.of(
                            value.contains(packet.isNeighbourDiscovery() ? "UNTRACKED" : "NEW"));
            case "--dst-type" ->
                    Optional.of(value.contains("LOCAL"))
                            .filter(_ ->
                                    packet.output().isEmpty() && !packet.isNeighbourDiscovery());
            default -> Optional.empty();
        };
    }

    private static boolean isInterface(String pattern, String name) {
        return pattern.endsWith("+")
                ? name.startsWith(pattern.substring(0, pattern.length() - 1))
                : name.equals(pattern);
    }

    private static Optional<Boolean> contains(String network, InetAddress address) {
        return Optional.ofNullable(address)
                .flatMap(known -> AddressPrefix.of(known.getAddress()))
                .flatMap(one -> AddressPrefix.parse(network).map(all -> all.contains(one)));
    }

    private static Optional<Boolean> hasPort(String ranges, int port) {
        if (port == 0 || !PORTS.matcher(ranges).matches()) {
            return Optional.empty();
        }
        return Optional.of(
                Stream.of(ranges.split(",", -1))
                        .map(range -> range.split(":", -1))
                        .anyMatch(ends ->
                                Integer.parseInt(ends[0]) <= port
                                        && port <= Integer.parseInt(ends[ends.length - 1])));
    }
}
