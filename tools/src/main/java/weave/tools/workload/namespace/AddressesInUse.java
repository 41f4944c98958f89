package weave.tools.workload.namespace;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import weave.kernel.link.Addresses;
import weave.kernel.link.LinkAddress;
import weave.kernel.link.Namespace;
import weave.linux.LinuxException;

/** Which addresses containers have, whoever plugged them in, and into what. */
public final class AddressesInUse {
    private AddressesInUse() {}

    /** Those of all interfaces in all namespaces that have a name or a process, but the host's. */
    public static Set<InetAddress> now() {
        Set<InetAddress> all = new HashSet<>();
        try (Namespace host = Namespace.current()) {
            AttachedContainers.entrances(host)
                    .forEach((inode, ways) -> all.addAll(in(AttachedContainers.open(ways, inode))));
        }
        return all;
    }

    /**
     * The addresses from which a container's process can send to the host.
     *
     * @return none if the process has ended, or is in the host's namespace
     */
    public static List<InetAddress> ofProcess(long pid) {
        try {
            Namespace namespace = Namespace.ofProcess(pid);
            if (namespace.isOwn()) {
                namespace.close();
                return List.of();
            }
            return in(namespace).stream().filter(one -> !one.isLoopbackAddress()).toList();
        } catch (LinuxException gone) {
            return List.of();
        }
    }

    private static List<InetAddress> in(Namespace namespace) {
        if (namespace == null) {
            return List.of();
        }
        try (namespace) {
            return namespace.call(() -> {
                try (Addresses addresses = new Addresses()) {
                    return addresses.all().stream().map(LinkAddress::address).toList();
                }
            });
        } catch (LinuxException gone) {
            return List.of();
        }
    }
}
