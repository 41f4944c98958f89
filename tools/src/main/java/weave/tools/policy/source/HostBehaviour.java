package weave.tools.policy.source;

import java.util.Optional;

/**
 * How this host treats traffic to and through its own addresses.
 *
 * @param egressToNode {@code --allow-egress-to-node}; empty if it is not set
 * @param keepsClientAddresses {@code --no-masq-local}
 * @param selectsPodsOnly {@code --select-pods-only}
 * @param isInCluster whether a cluster supplies the labels of nodes and namespaces
 */
public record HostBehaviour(
        Optional<Boolean> egressToNode,
        Takeover takeover,
        boolean keepsClientAddresses,
        boolean selectsPodsOnly,
        boolean isInCluster) {
    /** Whether egress-isolated containers may connect to this host, as Weave Net allowed. */
    public boolean isEgressToNodeAllowed() {
        return egressToNode.orElseGet(takeover::isRecorded);
    }
}
