package weave.core.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A rule of a ClusterNetworkPolicy: those are tried in order, before or after the policies of
 * namespaces.
 *
 * @param policy the name of the policy that it is of
 * @param name the rule's own, or else its position, such as {@code egress[2]}
 * @param selector of the containers that it is for
 * @param namespaces in which they are; empty for all
 */
public record ClusterRule(
        String policy,
        String name,
        Selector selector,
        Optional<Selector> namespaces,
        Direction direction,
        Action action,
        PolicyRule connections) {

    /** What becomes of a connection. */
    public enum Action {
        ACCEPT,
        DENY,

        /** The next list decides. */
        PASS
    }

    /** The rule as it is enforced: a cluster's Deny also matches pods that are not known yet. */
    ClusterRule failingClosed() {
        boolean deniesPods =
                action == Action.DENY
                        && connections.peers().stream()
                                .anyMatch(peer ->
                                        peer instanceof Peer.Workloads pods && pods.isOfCluster());
        if (!deniesPods) {
            return this;
        }
        List<Peer> peers = new ArrayList<>(connections.peers());
        peers.add(new Peer.UnknownPods());
        return with(action, new PolicyRule(List.copyOf(peers), connections.ports()));
    }

    /** A rule of the same policy and name, for the same containers and direction. */
    public ClusterRule with(Action otherAction, PolicyRule otherConnections) {
        return new ClusterRule(
                policy, name, selector, namespaces, direction, otherAction, otherConnections);
    }

    /** Whether it may select a container of a namespace, whatever the container's labels. */
    public boolean maySelect(String namespace, Map<String, Map<String, String>> namespaceLabels) {
        Map<String, String> labels = namespaceLabels.get(namespace);
        return labels == null || namespaces.map(space -> space.selects(labels)).orElse(true);
    }

    boolean isFor(
            Workload workload, Direction wanted, Map<String, Map<String, String>> namespaceLabels) {
        return direction == wanted
                && selector.selects(workload)
                && namespaces
                        .map(space ->
                                space.selects(
                                        namespaceLabels.getOrDefault(
                                                workload.namespace(), Map.of())))
                        .orElse(true);
    }
}
