package weave.tools.policy.source;

import java.util.List;
import weave.core.policy.AddressPrefix;
import weave.gossip.ipam.Cidr;
import weave.tools.policy.file.PolicyNamespaces;
import weave.tools.workload.registry.Workload;

/**
 * A local workload at one port of the switch.
 *
 * @param port the port's interface index
 * @param ident the workload's ID in the registry
 * @param name {@code namespace/name} for a pod, otherwise the runtime's name; empty if unknown
 */
public record LocalEndpoint(int port, String ident, String name, List<AddressPrefix> addresses) {
    /** Stands for the namespace of a pod that is not identified. */
    private static final String UNKNOWN_NAMESPACE = "?/";

    /** One for each interface of these workloads. */
    public static List<LocalEndpoint> of(List<Workload> local) {
        return local.stream()
                .flatMap(workload -> workload.interfaces().stream().map(at -> of(workload, at)))
                .toList();
    }

    private static LocalEndpoint of(Workload workload, Workload.Interface at) {
        String name = workload.isPod() ? workload.displayName() : workload.name();
        return new LocalEndpoint(at.port(), workload.id(), name, prefixes(at.addresses()));
    }

    /** The host addresses, without their subnets. */
    public static List<AddressPrefix> prefixes(List<Cidr> addresses) {
        return addresses.stream()
                .flatMap(cidr -> AddressPrefix.of(cidr.address().getAddress()).stream())
                .toList();
    }

    /** The same as a pod whose namespace and name are unknown. */
    public LocalEndpoint asUnidentifiedPod(String portName) {
        return new LocalEndpoint(port, ident, UNKNOWN_NAMESPACE + portName, addresses);
    }

    public boolean isUnidentifiedPod() {
        return name.startsWith(UNKNOWN_NAMESPACE);
    }

    public boolean isPod() {
        return name.indexOf('/') > 0;
    }

    public String namespace() {
        return isPod() ? name.substring(0, name.indexOf('/')) : PolicyNamespaces.DEFAULT;
    }
}
