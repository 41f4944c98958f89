package weave.kernel.uplink;

import static weave.linux.netlink.RtnetlinkConstants.RTM_DELRULE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWROUTE;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWRULE;
import static weave.linux.route.FibRuleConstants.FRA_DPORT_RANGE;
import static weave.linux.route.FibRuleConstants.FRA_DSCP;
import static weave.linux.route.FibRuleConstants.FRA_IP_PROTO;
import static weave.linux.route.FibRuleConstants.FRA_SPORT_RANGE;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.route.Fib;
import weave.kernel.route.FibEntry;
import weave.linux.LinuxException;
import weave.linux.netlink.Rtmsg;

/**
 * Finds the destinations to which the kernel chooses a route for each flow, so that only the IP
 * stack can send to them. A dump may have a million routes, so it finds routes with {@code tos} by
 * looking up each DSCP. It caches the rules, and the destinations without such a route.
 * Thread-safe.
 */
public final class FlowRoutes {
    private static final int DSCP_COUNT = 64;

    /** Roaming neighbours leave their former addresses behind. */
    private static final int CACHED_MAX = 16_384;

    /** The rule attributes that differ between the sender's packets to one destination. */
    private final Set<Integer> selectors;

    private volatile Cache cache = new Cache();

    private static final class Cache {
        final Map<Integer, Boolean> hasRulesByFamily = new ConcurrentHashMap<>();
        final Set<InetAddress> withoutTos = ConcurrentHashMap.newKeySet();
    }

    private FlowRoutes(Set<Integer> selectors) {
        this.selectors = selectors;
    }

    /** For a sender whose route lookups include its one UDP destination port. */
    public static FlowRoutes toOnePort() {
        return new FlowRoutes(Set.of(FRA_SPORT_RANGE, FRA_DSCP));
    }

    static FlowRoutes toSeveralPorts() {
        return new FlowRoutes(Set.of(FRA_SPORT_RANGE, FRA_DPORT_RANGE, FRA_IP_PROTO, FRA_DSCP));
    }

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
        cache = new Cache();
    }

    /**
     * Why flows to this destination take different routes, for status; empty if they do not.
     *
     * @param isMultipath whether the destination's route has several live next hops
     */
    public Optional<String> cause(
            InetAddress destination,
            Optional<InetAddress> source,
            boolean isMultipath,
            UplinkResolver resolver) {
        if (isMultipath) {
            return Optional.of("the route has several next hops (ECMP)");
        }
        if (cache.hasRulesByFamily.computeIfAbsent(
                Fib.family(destination), family -> resolver.hasRules(family, selectors))) {
            return Optional.of("an ip rule selects by source port or DSCP");
        }
        return hasTosRoute(destination, source, resolver)
                ? Optional.of("a route with tos selects by DSCP")
                : Optional.empty();
    }

    private boolean hasTosRoute(
            InetAddress destination, Optional<InetAddress> source, UplinkResolver resolver) {
        Set<InetAddress> withoutTos = cache.withoutTos;
        if (!(destination instanceof Inet4Address) || withoutTos.contains(destination)) {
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
        if (withoutTos.size() >= CACHED_MAX) {
            withoutTos.clear();
        }
        withoutTos.add(destination);
        return false;
    }
}
