package weave.core.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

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

    /**
     * The rule as it is enforced. A cluster's Deny also matches pods that are not known yet. A Deny
     * or Pass by host group denies the addresses whose groups are not known yet.
     */
    Stream<ClusterRule> failingClosed() {
        if (action == Action.ACCEPT) {
            return Stream.of(this);
        }
        List<Peer> undecided = new ArrayList<>();
        boolean deniesPods = false;
        for (Peer peer : connections.peers()) {
            if (peer instanceof Peer.Workloads pods) {
                deniesPods |= action == Action.DENY && pods.isOfCluster();
                if (!pods.selector().hostGroups().isEmpty()) {
                    undecided.add(Peer.UnknownGroups.of(pods));
                }
            }
        }
        if (undecided.isEmpty() && !deniesPods) {
            return Stream.of(this);
        }
        undecided.add(new Peer.UnknownPods());
        if (action == Action.PASS) {
            return Stream.of(this, denying(undecided));
        }
        undecided.addAll(0, connections.peers());
        return Stream.of(denying(undecided));
    }

    private ClusterRule denying(List<Peer> peers) {
        return with(Action.DENY, new PolicyRule(List.copyOf(peers), connections.ports()));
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
