package weave.tools.dns;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import weave.gossip.dns.server.ClientView;
import weave.gossip.dns.server.ClientView.Access;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.registry.RuntimeContainer;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadSnapshot;

/**
 * Identifies a DNS client by its source address in the workload registry, and derives the responses
 * it gets. The server's thread reads only immutable snapshots and a concurrent map, without locks.
 */
final class ClientViews {
    /** How long a container may take from joining a network to appearing in the registry. */
    private static final long STARTING_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Predicate<InetAddress> admitted;
    private final Supplier<WorkloadSnapshot> workloads;

    /** When each endpoint joined that is not in the registry yet, by its id. */
    private final Map<String, Long> starting = new ConcurrentHashMap<>();

    ClientViews(Predicate<InetAddress> admitted, Supplier<WorkloadSnapshot> workloads) {
        this.admitted = admitted;
        this.workloads = workloads;
    }

    /** Until {@link #settled}, an unknown client may be the container of this endpoint. */
    void starting(String endpointId) {
        long now = System.nanoTime();
        starting.values().removeIf(since -> now - since >= STARTING_MAX_NANOS);
        starting.put(endpointId, now);
    }

    /** The endpoint is in the registry, or deleted. */
    void settled(String endpointId) {
        starting.remove(endpointId);
    }

    /** For a query to the server's address on the host. */
    ClientView onHost(InetAddress client) {
        if (!admitted.test(client)) {
            return ClientView.REFUSED;
        }
        return client.isLoopbackAddress()
                ? ClientView.UNRESTRICTED
                : view(client, Access.RECURSIVE);
    }

    /** For a query to an {@link InternalListener}, whatever source address it has. */
    ClientView inContainer(InetAddress client) {
        return view(client, Access.LOCAL);
    }

    private ClientView view(InetAddress client, Access access) {
        // Read before the snapshot: an endpoint is settled after the registry has published it.
        boolean isAnyStarting = isAnyStarting();
        WorkloadSnapshot snapshot = workloads.get();
        Optional<Workload> found =
                snapshot.localByAddress(client).or(() -> snapshot.byAddress(client));
        if (found.isEmpty() || found.get().isStarting()) {
            return new ClientView(access, _ -> false, false, isAnyStarting);
        }
        List<Cidr> own =
                found.get().addresses().stream()
                        .filter(ClientViews::hasSubnet)
                        .map(Cidr::network)
                        .toList();
        return new ClientView(
                isConfined(found.get()) ? Access.LOCAL : access,
                address -> own.stream().anyMatch(subnet -> isIn(subnet, address, snapshot)),
                own.stream().anyMatch(Cidr::isIpv4) && !own.stream().allMatch(Cidr::isIpv4),
                false);
    }

    private boolean isAnyStarting() {
        for (long since : starting.values()) {
            if (System.nanoTime() - since < STARTING_MAX_NANOS) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether an address is in a subnet and, as far as is known, configured with its prefix length.
     * By default the network {@code weave} spans the subnets of all other networks, and its
     * containers may even have addresses within them.
     */
    private static boolean isIn(Cidr subnet, InetAddress address, WorkloadSnapshot snapshot) {
        return Cidr.ofOne(address).isWithin(subnet)
                && snapshot.byAddress(address).stream()
                        .flatMap(owner -> owner.addresses().stream())
                        .filter(cidr -> cidr.address().equals(address) && hasSubnet(cidr))
                        .allMatch(cidr -> cidr.prefixLength() == subnet.prefixLength());
    }

    /** Peers of the previous release announce addresses without their prefix length. */
    private static boolean hasSubnet(Cidr cidr) {
        return !cidr.equals(Cidr.ofOne(cidr.address()));
    }

    /** Whether a container of our network driver is on internal networks only. */
    private static boolean isConfined(Workload workload) {
        List<RuntimeContainer.Endpoint> endpoints = driverEndpoints(workload);
        return !endpoints.isEmpty()
                && endpoints.stream().allMatch(RuntimeContainer.Endpoint::isInternal);
    }

    /** All Docker endpoints of a container; none unless it is on a network of our driver. */
    static List<RuntimeContainer.Endpoint> driverEndpoints(Workload workload) {
        boolean usesDriver =
                workload.interfaces().stream()
                        .anyMatch(one -> one.source() == Workload.Source.DOCKER_NETWORK);
        return usesDriver
                ? workload.container().map(RuntimeContainer::endpoints).orElse(List.of())
                : List.of();
    }
}
