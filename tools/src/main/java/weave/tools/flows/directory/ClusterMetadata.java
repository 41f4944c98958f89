package weave.tools.flows.directory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.policy.Service;
import weave.core.policy.Workload;

/** Cached objects of the Kubernetes cluster. Thread-safe; no method waits for the API server. */
public interface ClusterMetadata {
    /** The top-level controller of a pod, or the pod itself. */
    record Owner(String kind, String name) {
        public static Owner ofBarePod(String name) {
            return new Owner("Pod", name);
        }
    }

    /**
     * A pod as the API server lists it.
     *
     * @param node empty until it is scheduled
     */
    record Pod(Workload workload, Owner owner, String node) {}

    /** A current or recently ended pod. */
    Optional<Pod> pod(String namespace, String name);

    /** The labels of each namespace. */
    Map<String, Map<String, String>> namespaces();

    /** All frontends; the same list until one changes. */
    List<Service> services();
}
