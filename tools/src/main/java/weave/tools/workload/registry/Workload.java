package weave.tools.workload.registry;

import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.namespace.Identity;

/**
 * A container, pod or network namespace on the weave network, on any host.
 *
 * @param id the ident of its addresses and DNS names: a container id, the name of a network
 *     namespace, or {@code cni:<container>:<interface>}
 * @param host empty for a pod that only the API server reports
 * @param namespace the Kubernetes namespace of a pod; empty for other workloads
 * @param name the runtime's current name for it; may be empty
 * @param container Docker's record of a local container
 */
public record Workload(
        String id,
        Optional<PeerName> host,
        String namespace,
        String name,
        Map<String, String> labels,
        List<Interface> interfaces,
        Optional<RuntimeContainer> container) {
    private static final String CNI_PREFIX = "cni:";

    public Workload {
        labels = Map.copyOf(labels);
        interfaces = List.copyOf(interfaces);
    }

    /** How the registry learned of an interface. */
    public enum Source {
        /** {@code weave attach}, the Docker proxy, or a container's label. */
        ATTACH,
        CNI,
        /** An endpoint in a Docker network of our driver. */
        DOCKER_NETWORK,
        /** Such an endpoint from the driver's {@code Join} until Docker's record lists it. */
        DOCKER_JOIN,
        /** Found on the bridge, and reported by no service. */
        DISCOVERED,
        GOSSIP,
        KUBERNETES
    }

    /**
     * An interface on the weave network.
     *
     * @param port the index of the veth's host end; 0 on another host
     * @param mac of the container's end, 48 bits; 0 if unknown
     * @param addresses with the prefix lengths of their subnets, where those are known
     * @param named the addresses that get DNS names
     * @param aliases DNS names besides the host name; the domain is appended if there is no dot
     */
    public record Interface(
            Source source,
            int port,
            long mac,
            List<Cidr> addresses,
            List<Cidr> named,
            Set<String> aliases) {
        public Interface {
            addresses = List.copyOf(addresses);
            named = List.copyOf(named);
            aliases = Set.copyOf(aliases);
        }

        /** An interface without DNS names. */
        public Interface(Source source, int port, long mac, List<Cidr> addresses) {
            this(source, port, mac, addresses, List.of(), Set.of());
        }

        /** Whether it was discovered before it had an address. */
        boolean isUnconfigured() {
            return source == Source.DISCOVERED && addresses.isEmpty();
        }

        boolean isDiscovered() {
            return source == Source.DISCOVERED;
        }

        boolean isOfDockerNetwork() {
            return source == Source.DOCKER_NETWORK || source == Source.DOCKER_JOIN;
        }

        /** This report of a port, with the MAC and the addresses of an earlier one. */
        Interface addedTo(Interface earlier) {
            return new Interface(
                    source,
                    port,
                    earlier.mac,
                    Stream.concat(earlier.addresses.stream(), addresses.stream())
                            .distinct()
                            .toList(),
                    Stream.concat(earlier.named.stream(), named.stream()).distinct().toList(),
                    aliases);
        }

        Interface withMac(long other) {
            return new Interface(source, port, other, addresses, named, aliases);
        }

        Interface without(Collection<Cidr> removed) {
            return with(cidr -> !removed.contains(cidr));
        }

        Interface with(Predicate<Cidr> kept) {
            return new Interface(
                    source,
                    port,
                    mac,
                    addresses.stream().filter(kept).toList(),
                    named.stream().filter(kept).toList(),
                    aliases);
        }
    }

    public boolean isPod() {
        return !namespace.isEmpty();
    }

    /** Whether only the network driver has reported it, so that its other networks are unknown. */
    public boolean isStarting() {
        return container.isEmpty()
                && interfaces.stream().anyMatch(own -> own.source == Source.DOCKER_JOIN);
    }

    /** The runtime's id of the container, also where the ident is that of a CNI attachment. */
    public String containerId() {
        int end = id.lastIndexOf(':');
        return id.startsWith(CNI_PREFIX) && end > CNI_PREFIX.length()
                ? id.substring(CNI_PREFIX.length(), end)
                : id;
    }

    /** {@code default/web-1} for a pod; otherwise the name, or the short id if there is none. */
    public String displayName() {
        if (isPod()) {
            return namespace + "/" + name;
        }
        return name.isEmpty() ? Identity.shown(containerId()) : name;
    }

    /** Its addresses on the weave network. */
    public List<Cidr> addresses() {
        return interfaces.stream().flatMap(one -> one.addresses.stream()).distinct().toList();
    }

    /** The addresses of a local Docker container on other networks, such as {@code docker0}. */
    public List<InetAddress> otherAddresses() {
        List<InetAddress> own = addresses().stream().map(Cidr::address).toList();
        return container.stream()
                .flatMap(known -> known.addresses().stream())
                .filter(address -> !own.contains(address))
                .toList();
    }

    Workload with(List<Interface> others) {
        return new Workload(id, host, namespace, name, labels, others, container);
    }

    /** The workload with a change to its interface at a port. */
    Workload at(int port, UnaryOperator<Interface> change) {
        return with(
                interfaces.stream()
                        .map(own -> own.port == port ? change.apply(own) : own)
                        .toList());
    }

    Workload with(RuntimeContainer known) {
        return new Workload(
                id, host, namespace, known.name(), known.labels(), interfaces, Optional.of(known));
    }

    Workload called(String newNamespace, String newName, Map<String, String> newLabels) {
        return new Workload(id, host, newNamespace, newName, newLabels, interfaces, container);
    }
}
