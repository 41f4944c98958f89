package weave.core.policy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A container or pod that has addresses of its own. Those that have ended have none any more, and
 * those on the network of their host are that host; neither is a workload.
 *
 * @param ports that have a name
 * @param isOutsider whether it shares the network with a Kubernetes cluster without being its pod
 * @param hostGroups the groups that its host's certificate carries; empty while that is unknown
 */
public record Workload(
        String namespace,
        String name,
        Map<String, String> labels,
        List<AddressPrefix> addresses,
        List<NamedPort> ports,
        boolean isOutsider,
        Optional<Set<String>> hostGroups) {

    private static final Optional<Set<String>> NO_GROUPS = Optional.of(Set.of());

    /** A workload whose host is in no group. */
    public Workload(
            String namespace,
            String name,
            Map<String, String> labels,
            List<AddressPrefix> addresses,
            List<NamedPort> ports,
            boolean isOutsider) {
        this(namespace, name, labels, addresses, ports, isOutsider, NO_GROUPS);
    }

    /** A workload that is no outsider. */
    public Workload(
            String namespace,
            String name,
            Map<String, String> labels,
            List<AddressPrefix> addresses,
            List<NamedPort> ports) {
        this(namespace, name, labels, addresses, ports, false);
    }

    /** Policies say {@code http} and mean the port that each container calls so. */
    public record NamedPort(String name, Protocol protocol, int port) {}

    /** The same with other addresses. */
    public Workload at(List<AddressPrefix> others) {
        return new Workload(namespace, name, labels, others, ports, isOutsider, hostGroups);
    }

    /** The same with another {@link #isOutsider}. */
    public Workload asOutsider(boolean isOne) {
        return isOne == isOutsider
                ? this
                : new Workload(namespace, name, labels, addresses, ports, isOne, hostGroups);
    }

    /** The same with other {@link #hostGroups}. */
    public Workload inGroups(Optional<Set<String>> groups) {
        return groups.equals(hostGroups)
                ? this
                : new Workload(namespace, name, labels, addresses, ports, isOutsider, groups);
    }

    /** What people call it, like {@code default/web-1}. */
    public String fullName() {
        return namespace.isEmpty() ? name : namespace + "/" + name;
    }
}
