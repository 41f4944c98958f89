package weave.tools.policy;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import weave.core.policy.Workload;
import weave.tools.policy.source.LocalEndpoint;

/**
 * The workload to which policies apply at a port.
 *
 * @param workload the result of identification; empty while no source knows its labels
 */
record PortOccupant(LocalEndpoint endpoint, Optional<Workload> workload) {
    /**
     * Chooses the subject of a port. Containers may share a network namespace and thus a port;
     * policies then apply to the pod or else the first container, with the addresses of all.
     *
     * @param sharers the registry's workloads at the port; not empty
     * @param previous the subject so far
     */
    static LocalEndpoint select(List<LocalEndpoint> sharers, Optional<LocalEndpoint> previous) {
        String previousIdent = previous.map(LocalEndpoint::ident).orElse("");
        LocalEndpoint first =
                sharers.stream()
                        .min(
                                Comparator.comparing((LocalEndpoint one) -> !one.isPod())
                                        .thenComparing(one -> !one.ident().equals(previousIdent)))
                        .orElseThrow();
        // A pod remains a pod when an operator attaches another address to it.
        LocalEndpoint named =
                first.isPod() ? first : previous.filter(LocalEndpoint::isPod).orElse(first);
        return new LocalEndpoint(
                first.port(),
                first.ident(),
                named.name(),
                sharers.stream().flatMap(one -> one.addresses().stream()).distinct().toList());
    }

    /** Whether it is the same workload, whatever its addresses. */
    boolean is(LocalEndpoint other) {
        return endpoint.ident().equals(other.ident()) && endpoint.name().equals(other.name());
    }
}
