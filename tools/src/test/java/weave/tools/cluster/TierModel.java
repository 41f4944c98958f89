package weave.tools.cluster;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import weave.tools.cluster.PolicyModel.AllPorts;
import weave.tools.cluster.PolicyModel.Destination;
import weave.tools.cluster.PolicyModel.Direction;
import weave.tools.cluster.PolicyModel.IpBlock;
import weave.tools.cluster.PolicyModel.NamedPort;
import weave.tools.cluster.PolicyModel.Nodes;
import weave.tools.cluster.PolicyModel.Peer;
import weave.tools.cluster.PolicyModel.Pods;
import weave.tools.cluster.PolicyModel.PortRange;
import weave.tools.cluster.PolicyModel.Ports;
import weave.tools.cluster.PolicyModel.Remote;
import weave.tools.cluster.PolicyModel.Rule;
import weave.tools.cluster.Scenario.Pod;
import weave.tools.cluster.Scenario.Transport;

/**
 * ClusterNetworkPolicy objects, their JSON and their meaning as the API specifies it. It shares no
 * code with the product.
 *
 * @param nodeLabels by node name
 */
record TierModel(List<Policy> policies, Map<String, Map<String, String>> nodeLabels) {
    static final TierModel NONE = new TierModel(List.of(), Map.of());

    enum Tier {
        ADMIN,
        BASELINE
    }

    enum Action {
        ACCEPT,
        DENY,
        PASS
    }

    /** Its pod peers all have a namespace selector, and its blocks have no exceptions. */
    record ActionRule(Action action, Rule match) {
        Object json(Direction direction) {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("action", capitalized(action));
            json.put(direction.peersKey(), match.peers().stream().map(TierModel::json).toList());
            if (!match.ports().isEmpty()) {
                json.put("protocols", match.ports().stream().map(TierModel::json).toList());
            }
            return json;
        }
    }

    /** No two policies of a tier have the same priority: the API leaves their order open. */
    record Policy(
            String name,
            Tier tier,
            int priority,
            Pods subject,
            Map<Direction, List<ActionRule>> rules) {
        Object spec() {
            Map<String, Object> spec = new LinkedHashMap<>();
            spec.put("tier", capitalized(tier));
            spec.put("priority", priority);
            spec.put("subject", json(subject));
            rules.forEach((direction, list) ->
                    spec.put(
                            direction.rulesKey(),
                            list.stream().map(rule -> rule.json(direction)).toList()));
            return spec;
        }
    }

    /** The action of a tier's first matching rule; empty if none matches. */
    Optional<Action> action(
            Tier tier,
            Scenario scenario,
            Pod subject,
            Direction direction,
            Remote remote,
            Destination to) {
        return policies.stream()
                .filter(policy -> policy.tier() == tier)
                .filter(policy -> policy.subject().matches(Remote.of(subject), "", scenario))
                .sorted(Comparator.comparingInt(Policy::priority))
                .flatMap(policy -> policy.rules().getOrDefault(direction, List.of()).stream())
                .filter(rule -> rule.match().matches(remote, to, "", scenario))
                .map(ActionRule::action)
                .findFirst();
    }

    private static String capitalized(Enum<?> value) {
        return value.name().charAt(0) + value.name().substring(1).toLowerCase(Locale.ROOT);
    }

    private static Object json(Peer peer) {
        return switch (peer) {
            case Pods pods when pods.pods().isPresent() -> Map.of("pods", pods.json());
            case Pods pods -> Map.of("namespaces", pods.namespaces().orElseThrow().json());
            case IpBlock block -> Map.of("networks", List.of(block.cidr()));
            case Nodes nodes -> nodes.json();
        };
    }

    private static Object json(Ports ports) {
        return switch (ports) {
            case NamedPort named -> Map.of("destinationNamedPort", named.transport().portName());
            case AllPorts all -> json(all.transport(), 1, 65_535);
            case PortRange range -> json(range.transport(), range.first(), range.last());
        };
    }

    private static Object json(Transport transport, int first, int last) {
        Object port =
                first == last
                        ? Map.of("number", first)
                        : Map.of("range", Map.of("start", first, "end", last));
        return Map.of(transport.name().toLowerCase(Locale.ROOT), Map.of("destinationPort", port));
    }
}
