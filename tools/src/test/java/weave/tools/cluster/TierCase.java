package weave.tools.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * ClusterNetworkPolicies for one pod, and the connections that they block. The pod's peers are the
 * pods {@code friend} and {@code stranger} in another namespace, the pod {@code neighbour} in its
 * own, {@code node2}, {@code node3} and {@code outside}. On node2 runs a host-network pod with the
 * labels of {@code friend}.
 *
 * @param specs in YAML, without the subject
 * @param isIsolated whether a NetworkPolicy allows the pod only {@code friend}, in both directions
 * @param blocked matches the names of the blocked connections, such as {@code to friend TCP/8001}
 */
record TierCase(String name, List<String> specs, boolean isIsolated, String blocked) {
    /** The subject declares the first as TCP port {@code web}, and {@code friend} the second. */
    static final List<Integer> PORTS = List.of(8001, 8002, 8003);

    private static final String FRIEND =
            "{pods: {namespaceSelector: {}, podSelector: {matchLabels: {app: friend}}}}";
    private static final String OTHER_NAMESPACE = "{namespaces: {matchLabels: {side: other}}}";
    private static final String EVERY_POD = "{namespaces: {}}";
    private static final String EVERY_NETWORK = "{networks: [0.0.0.0/0, '::/0']}";
    private static final String NODE_2 = "{nodes: {matchLabels: {kubernetes.io/hostname: node2}}}";
    private static final String ONE_PORT_EACH =
            "{tcp: {destinationPort: {number: 8001}}}, {udp: {destinationPort: {number: 8002}}},"
                    + " {sctp: {destinationPort: {number: 8003}}}";
    private static final String THOSE_PORTS = "(TCP/8001|UDP/8002|SCTP/8003)";
    private static final String ADMIN = "Admin";
    private static final String BASELINE = "Baseline";

    private record Rule(String action, String peer, String protocols) {
        Rule on(String list) {
            return new Rule(action, peer, ", protocols: [" + list + "]");
        }
    }

    /**
     * @param friend the addresses of that pod, as a list of CIDRs
     */
    static List<TierCase> all(String friend) {
        List<TierCase> all = new ArrayList<>();
        for (String tier : List.of(ADMIN, BASELINE)) {
            all.addAll(podCases(tier));
            all.addAll(addressCases(tier, friend));
        }
        all.addAll(acrossTiers());
        return all;
    }

    private static List<TierCase> podCases(String tier) {
        return List.of(
                open(
                        "an earlier Accept overrides Deny",
                        ".* stranger .*",
                        both(tier, 5, accept(FRIEND), deny(OTHER_NAMESPACE))),
                open(
                        "an earlier Deny overrides Accept, and matches no host-network pod",
                        ".* (friend|stranger) .*",
                        both(tier, 5, deny(OTHER_NAMESPACE), accept(FRIEND))),
                open(
                        "Pass skips its policy and the rest of its tier",
                        ".* (stranger|neighbour) .*",
                        both(tier, 5, pass(FRIEND), deny(OTHER_NAMESPACE)),
                        both(tier, 6, deny(EVERY_POD))),
                open(
                        "the lower priority number decides, whatever the names",
                        ".* stranger .*",
                        both(tier, 1000, deny(OTHER_NAMESPACE)),
                        both(tier, 0, accept(FRIEND))),
                open(
                        "Deny is limited to its ports and its direction",
                        "from friend " + THOSE_PORTS,
                        spec(tier, 5) + rules("ingress", "from", deny(FRIEND).on(ONE_PORT_EACH))),
                open(
                        "Accept and Pass are limited to their ports",
                        ".* (friend|stranger) (?!" + THOSE_PORTS + ").*",
                        both(
                                tier,
                                5,
                                accept(FRIEND).on(ONE_PORT_EACH),
                                pass(OTHER_NAMESPACE).on(ONE_PORT_EACH),
                                deny(OTHER_NAMESPACE))),
                open(
                        "a range includes both ends",
                        ".* friend UDP/800[23]",
                        both(
                                tier,
                                5,
                                deny(FRIEND)
                                        .on(
                                                "{udp: {destinationPort: {range: {start: 8002, end:"
                                                        + " 8003}}}}"))),
                open(
                        "a named port is the destination's",
                        "(from friend (?!TCP/8001)|to friend (?!TCP/8002)).*",
                        both(
                                tier,
                                5,
                                accept(FRIEND).on("{destinationNamedPort: web}"),
                                deny(FRIEND))));
    }

    private static List<TierCase> addressCases(String tier, String friend) {
        return List.of(
                open(
                        "networks match pods and hosts",
                        "to (?!friend).*",
                        egress(tier, accept("{networks: [" + friend + "]}"), deny(EVERY_NETWORK))),
                open(
                        "nodes are selected by their labels",
                        "to (node2 (?!" + THOSE_PORTS + ")|node3 ).*",
                        egress(tier, accept(NODE_2).on(ONE_PORT_EACH), deny("{nodes: {}}"))),
                open(
                        "Pass applies to nodes",
                        "to (?!node2).*",
                        egress(tier, pass(NODE_2), deny(EVERY_NETWORK))));
    }

    private static List<TierCase> acrossTiers() {
        String baseline = both(BASELINE, 0, deny(EVERY_POD));
        return List.of(
                open(
                        "Admin's Pass leads to Baseline, and its Accept does not",
                        ".* (friend|neighbour) .*",
                        both(ADMIN, 9, pass(FRIEND), accept(OTHER_NAMESPACE)),
                        baseline),
                isolated(
                        "Admin overrides NetworkPolicy both ways",
                        ".* (?!stranger)\\w+ \\S+",
                        both(ADMIN, 9, deny(FRIEND), accept(OTHER_NAMESPACE))),
                isolated(
                        "Admin's Pass leads to NetworkPolicy, which hides Baseline",
                        ".* (?!friend)\\w+ \\S+",
                        both(ADMIN, 9, pass(OTHER_NAMESPACE), deny(EVERY_POD)),
                        both(BASELINE, 0, deny(FRIEND), accept(EVERY_POD))));
    }

    private static TierCase open(String name, String blocked, String... specs) {
        return new TierCase(name, List.of(specs), false, blocked);
    }

    private static TierCase isolated(String name, String blocked, String... specs) {
        return new TierCase(name, List.of(specs), true, blocked);
    }

    private static Rule accept(String peer) {
        return new Rule("Accept", peer, "");
    }

    private static Rule deny(String peer) {
        return new Rule("Deny", peer, "");
    }

    private static Rule pass(String peer) {
        return new Rule("Pass", peer, "");
    }

    static String spec(String tier, int priority) {
        return "tier: " + tier + "\npriority: " + priority + "\n";
    }

    private static String both(String tier, int priority, Rule... rules) {
        return spec(tier, priority)
                + rules("ingress", "from", rules)
                + rules("egress", "to", rules);
    }

    private static String egress(String tier, Rule... rules) {
        return spec(tier, 5) + rules("egress", "to", rules);
    }

    private static String rules(String direction, String peers, Rule... rules) {
        return Stream.of(rules)
                .map(one ->
                        "- {action: %s, %s: [%s]%s}\n"
                                .formatted(one.action, peers, one.peer, one.protocols))
                .collect(Collectors.joining("", direction + ":\n", ""));
    }
}
