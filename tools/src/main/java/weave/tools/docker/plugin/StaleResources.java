package weave.tools.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Claims;
import weave.kernel.link.Link;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.namespace.AddressesInUse;
import weave.tools.workload.namespace.HostEnds;

/**
 * Releases the veth pairs and addresses that Docker no longer lists. Docker does not repeat a
 * release that failed because it or weaved was down. Used by one thread.
 */
final class StaleResources {
    private static final Logger LOG = System.getLogger("weaved.plugin");

    /** Docker lists an endpoint after its last driver call, which it retries for 15 s. */
    private static final long GRACE_NANOS = Duration.ofSeconds(20).toNanos();

    private final DockerNetworks networks;
    private final AddressPool pool;
    private final HostState state;
    private final HostEnds host;
    private final RecentRequests requests;

    /** The previous daemon may have granted an address just before this time. */
    private final long startNanos;

    StaleResources(
            DockerNetworks networks,
            AddressPool pool,
            HostState state,
            HostEnds host,
            RecentRequests requests) {
        this.networks = networks;
        this.pool = pool;
        this.state = state;
        this.host = host;
        this.requests = requests;
        this.startNanos = requests.nowNanos();
    }

    /**
     * Compares once.
     *
     * @return whether something unlisted is too recent to release, and should be checked again
     * @throws IOException if Docker does not respond; nothing more is released then
     */
    boolean release() throws IOException {
        long since = requests.nowNanos() - GRACE_NANOS;
        Set<String> ports = unusedPorts();
        Set<String> idents = new HashSet<>(pool.containers());
        idents.removeIf(ident -> !ident.startsWith(AddressPool.DOCKER));
        if (!ports.isEmpty() || !idents.isEmpty()) {
            for (JsonNode endpoint : networks.endpoints()) {
                ports.remove(new Endpoint("", endpoint.path("EndpointID").asText()).port());
                DockerNetworks.addressesOf(endpoint).stream()
                        .map(pool.twins()::inRing)
                        .forEach(address -> idents.remove(IpamDriver.ident(address)));
            }
        }
        boolean isPending = false;
        for (String port : ports) {
            isPending |= !release(port, since, () -> host.unplug(port));
        }
        return releaseAddresses(idents, since) || isPending;
    }

    private boolean releaseAddresses(Set<String> idents, long since) throws IOException {
        List<Cidr> excluded = new ArrayList<>(pool.all(Claims.EXCLUDED));
        if (idents.isEmpty() && excluded.isEmpty()) {
            return false;
        }
        for (DockerNetwork network : networks.list()) {
            for (Cidr reserved : pool.twins().inRing(network.reserved())) {
                idents.remove(IpamDriver.ident(reserved));
                excluded.removeIf(one -> one.address().equals(reserved.address()));
            }
        }
        if (!idents.isEmpty()) {
            Set<InetAddress> used = AddressesInUse.now();
            idents.removeIf(ident -> pool.hasAny(ident, used));
        }
        if (since - startNanos < 0) {
            return !idents.isEmpty() || !excluded.isEmpty();
        }
        boolean isPending = false;
        for (String ident : idents) {
            isPending |= !release(ident, since, () -> pool.destroyed(ident));
        }
        for (Cidr address : excluded) {
            Runnable free = () -> pool.free(Claims.EXCLUDED, address.address());
            isPending |= !release(IpamDriver.exclusion(address), since, free);
        }
        return isPending;
    }

    private boolean release(String resource, long since, Runnable release) {
        boolean isReleased = requests.releaseIfOlder(resource, since, release);
        if (isReleased) {
            LOG.log(Level.INFO, "released {0}, which Docker no longer lists", resource);
        }
        return isReleased;
    }

    /** The ports whose other end is on the host: Docker has not taken it, or has returned it. */
    private Set<String> unusedPorts() {
        return state.snapshot().links().stream()
                .filter(link -> Endpoint.isPort(link) && link.peerNamespaceId() < 0)
                .map(Link::name)
                .collect(Collectors.toCollection(HashSet::new));
    }
}
