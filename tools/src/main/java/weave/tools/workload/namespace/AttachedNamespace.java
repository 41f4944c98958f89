package weave.tools.workload.namespace;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Namespace;

/** Finds the network namespace of a container on this host. */
public final class AttachedNamespace {
    private AttachedNamespace() {}

    /** Searches all namespaces that have a name or a process. Blocks. The caller closes it. */
    public static Optional<Namespace> withAddress(String bridge, InetAddress address) {
        return new AttachedContainers(bridge)
                .list().stream()
                        .filter(one ->
                                one.addresses().stream()
                                        .map(Cidr::address)
                                        .anyMatch(address::equals))
                        .findFirst()
                        .flatMap(AttachedNamespace::open);
    }

    private static Optional<Namespace> open(AttachedContainers.Attached found) {
        try (Namespace host = Namespace.current()) {
            var ways = AttachedContainers.entrances(host).getOrDefault(found.inode(), List.of());
            return Optional.ofNullable(AttachedContainers.open(ways, found.inode()));
        }
    }
}
