package weave.tools.docker.plugin;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import weave.gossip.ipam.Cidr;

/**
 * The pools that Docker has requested for networks that it has not created yet. Docker names no
 * network in a request, but it requests the IPv4 pools first. Thread-safe.
 */
final class PendingPools {
    private final RecentRequests requests;
    private final Map<Cidr, PoolId> ipv4 = new HashMap<>();

    /**
     * @param requests expires the pools of other network drivers, whose creation is never reported
     */
    PendingPools(RecentRequests requests) {
        this.requests = requests;
    }

    synchronized void add(PoolId pool) {
        expire();
        requests.add(pool.subnet().toString());
        if (pool.subnet().isIpv4()) {
            ipv4.put(pool.subnet(), pool);
        }
    }

    void remove(Cidr subnet) {
        requests.remove(subnet.toString());
    }

    boolean contains(Cidr subnet) {
        return requests.contains(subnet.toString());
    }

    /**
     * The IPv4 pool of the network whose IPv6 pool Docker requests now; empty if it has none.
     *
     * @throws PluginException if there are several candidates
     */
    synchronized Optional<PoolId> ipv4() {
        expire();
        if (ipv4.size() > 1) {
            throw new PluginException(
                    "cannot choose an IPv6 subnet while Docker creates networks for "
                            + ipv4.keySet()
                            + ": specify one with --subnet");
        }
        return ipv4.values().stream().findFirst();
    }

    private void expire() {
        ipv4.keySet().removeIf(subnet -> !contains(subnet));
    }
}
