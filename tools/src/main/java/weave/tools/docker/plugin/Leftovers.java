package weave.tools.docker.plugin;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.AddressPool;
import weave.tools.workload.AddressesInUse;

/**
 * Takes addresses back that Docker would have given back if it, or this daemon, had not been down
 * when a container ended.
 */
final class Leftovers {
    private static final Logger LOG = System.getLogger("weaved.plugin");

    /** Who has just been given an address has not put it on an interface yet. */
    private static final long UNUSED_NANOS = Duration.ofMinutes(3).toNanos();

    private final AddressPool pool;
    private final DockerNetworks networks;
    private final LongSupplier clockNanos;

    /** Since when an ident's address was seen nowhere. */
    private final Map<String, Long> unusedSince = new HashMap<>();

    Leftovers(AddressPool pool, DockerNetworks networks, LongSupplier clockNanos) {
        this.pool = pool;
        this.networks = networks;
        this.clockNanos = clockNanos;
    }

    /**
     * Looks once.
     *
     * @throws IOException if Docker does not say what its networks keep
     */
    void look() throws IOException {
        List<String> all =
                pool.containers().stream()
                        .filter(ident -> ident.startsWith(AddressPool.DOCKER))
                        .toList();
        unusedSince.keySet().retainAll(all);
        if (all.isEmpty()) {
            return;
        }
        Set<InetAddress> used = AddressesInUse.now();
        long now = clockNanos.getAsLong();
        for (String ident : all) {
            if (pool.all(ident).stream().map(Cidr::address).anyMatch(used::contains)) {
                unusedSince.remove(ident);
            } else {
                unusedSince.putIfAbsent(ident, now);
            }
        }
        List<String> left =
                unusedSince.entrySet().stream()
                        .filter(one -> now - one.getValue() >= UNUSED_NANOS)
                        .map(Map.Entry::getKey)
                        .toList();
        if (!left.isEmpty()) {
            Set<String> kept = networks.keptAddresses();
            left.stream()
                    .filter(ident -> !kept.contains(ident.substring(AddressPool.DOCKER.length())))
                    .forEach(this::free);
        }
    }

    private void free(String ident) {
        LOG.log(Level.INFO, "nobody has the address of {0} any more: it is free", ident);
        pool.destroyed(ident);
        unusedSince.remove(ident);
    }
}
