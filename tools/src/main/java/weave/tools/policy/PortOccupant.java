package weave.tools.policy;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.core.policy.Workload;

/**
 * The container behind a local port. Containers may share a network namespace and thus a port;
 * policies then apply to the first of them.
 *
 * @param workload the container as a source first identified it
 * @param isReported whether this daemon attached it
 * @param sharerIdents the idents of containers that joined the same port later
 */
record PortOccupant(
        Tenant tenant, Optional<Workload> workload, boolean isReported, List<String> sharerIdents) {
    boolean has(String ident) {
        return tenant.ident().equals(ident) || sharerIdents.contains(ident);
    }

    /** A container that another program attached. */
    static PortOccupant discovered(Tenant tenant, Optional<Workload> known) {
        return new PortOccupant(tenant, known, false, List.of());
    }

    PortOccupant with(Tenant changed) {
        return new PortOccupant(changed, workload, isReported, sharerIdents);
    }

    /** A copy that is identified as the given workload. */
    PortOccupant with(Workload found) {
        return new PortOccupant(tenant, Optional.of(found), isReported, sharerIdents);
    }

    /** A copy in which another container shares the port. */
    PortOccupant sharedWith(Tenant other) {
        Set<String> idents = new LinkedHashSet<>(sharerIdents);
        idents.add(other.ident());
        return new PortOccupant(
                tenant.with(other.addresses()), workload, isReported, List.copyOf(idents));
    }

    /** A copy without one of the port's containers; {@code null} if none remains. */
    PortOccupant without(String ident) {
        List<String> remaining = sharerIdents.stream().filter(one -> !one.equals(ident)).toList();
        if (!tenant.ident().equals(ident)) {
            return new PortOccupant(tenant, workload, isReported, remaining);
        }
        return remaining.isEmpty()
                ? null
                : new PortOccupant(
                        new Tenant(
                                tenant.port(),
                                remaining.getFirst(),
                                tenant.who(),
                                tenant.addresses()),
                        Optional.empty(),
                        isReported,
                        remaining.subList(1, remaining.size()));
    }
}
