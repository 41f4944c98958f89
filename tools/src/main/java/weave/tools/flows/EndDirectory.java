package weave.tools.flows;

import java.util.Map;
import java.util.Optional;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Protocol;
import weave.core.policy.Service;
import weave.tools.flows.model.FlowEnd;
import weave.tools.workload.registry.Workload;

/**
 * Describes the ends of flows as they are now. Methods are called for each flow, on any thread, and
 * do not block.
 */
public interface EndDirectory {
    /** A workload of any host, with its owner and details. */
    FlowEnd describe(Workload workload);

    /** The nickname of the host that has this bridge or node address. */
    Optional<String> hostAt(AddressPrefix address);

    /** The Kubernetes service with this ClusterIP, external IP or NodePort. */
    Optional<Service> serviceAt(AddressPrefix address, Protocol protocol, int port);

    /** The labels of each namespace, as policies see them. */
    Map<String, Map<String, String>> namespaces();
}
