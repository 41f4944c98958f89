package weave.tools.policy.report;

import java.util.Optional;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Node;
import weave.core.policy.PolicyTables.Sides;
import weave.core.policy.Workload;

/**
 * One end of a connection that is explained.
 *
 * @param address for a domain name, a range of outside addresses
 * @param label its name in the output
 * @param workload empty for hosts and for containers that are not identified yet
 * @param sides for a container on this host, its entry in the kernel's tables
 * @param node the host that has the address
 */
record ConnectionEnd(
        AddressPrefix address,
        String label,
        Optional<Workload> workload,
        Optional<Sides> sides,
        Optional<Node> node) {
    /** Whether the label is a domain name. */
    boolean isDomain() {
        return !address.isSingle();
    }

    boolean isLocalContainer() {
        return sides.isPresent();
    }

    boolean isContainer() {
        return sides.isPresent() || workload.isPresent();
    }

    boolean isLocalNode() {
        return node.filter(Node::isLocal).isPresent();
    }
}
