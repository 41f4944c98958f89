package weave.kernel.uplink;

import static weave.linux.netlink.RtnetlinkConstants.RTM_DELRULE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWRULE;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.route.FibEntry;
import weave.linux.LinuxException;
import weave.linux.netlink.Rtmsg;

/**
 * Finds the destinations whose route depends on the DSCP, as after {@code ip route add ... tos}. A
 * dump may have a million routes, so it looks up each DSCP, and caches the destinations without
 * such a route. Thread-safe.
 */
public final class DscpRoutes {
    private static final int DSCP_COUNT = 64;

    /** Roaming neighbours leave their former addresses behind. */
    private static final int CACHED_MAX = 16_384;

    private volatile Set<InetAddress> uniform = ConcurrentHashMap.newKeySet();

    /** Whether a notification calls for {@link #invalidate}. */
    public static boolean mayChangeBy(NetlinkMessage message) {
        return switch (message.type()) {
            case RTM_NEWROUTE -> Rtmsg.rtm_tos(message.memory(), message.body(Rtmsg.SIZE)) != 0;
            case RTM_NEWRULE, RTM_DELRULE -> true;
            default -> false;
        };
    }

    /** Replaces the cache, so that a lookup in progress cannot add an outdated result. */
    public void invalidate() {
        uniform = ConcurrentHashMap.newKeySet();
    }

    /** Whether packets to this destination take different routes by their DSCP. */
    public boolean leadTo(
            InetAddress destination, Optional<InetAddress> source, UplinkResolver resolver) {
        Set<InetAddress> cache = uniform;
        if (!(destination instanceof Inet4Address) || cache.contains(destination)) {
            return false;
        }
        try {
            Optional<FibEntry> usual = resolver.entry(destination, source, 0);
            if (IntStream.range(1, DSCP_COUNT)
                    .anyMatch(dscp -> !resolver.entry(destination, source, dscp).equals(usual))) {
                return true;
            }
        } catch (LinuxException _) {
            // A blackhole or prohibit route, which only the IP stack enforces.
            return true;
        }
        if (cache.size() >= CACHED_MAX) {
            cache.clear();
        }
        cache.add(destination);
        return false;
    }
}
