package weave.kernel.uplink;

import static weave.linux.netlink.RtnetlinkConstants.RTN_UNICAST;
import static weave.linux.netlink.RtnetlinkConstants.RT_TABLE_MAIN;
import static weave.linux.socket.SocketConstants.AF_INET;
import static weave.linux.socket.SocketConstants.AF_INET6;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.core.frame.Ipv4;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.route.Fib;
import weave.kernel.route.FibEntry;
import weave.kernel.route.FibHop;
import weave.kernel.route.RouteLookup;
import weave.linux.LinuxException;
import weave.linux.netlink.Rtmsg;

/**
 * Finds the paths by which packets leave the opening thread's network namespace. Each method takes
 * the links from a {@link DeviceGraph}, and omits a path whose link is not in it. A refusal by the
 * kernel, also for a blackhole or prohibit route, is a {@link LinuxException}.
 */
public final class UplinkResolver implements AutoCloseable {
    private final Fib fib = new Fib();

    /**
     * The path that the kernel selects for a packet without ports. It costs one route lookup.
     *
     * @param source of the destination's family; empty if the kernel may choose it
     * @return empty if there is no route
     */
    public Optional<UplinkPath> path(
            InetAddress destination, Optional<InetAddress> source, DeviceGraph devices) {
        return fib.lookUp(new RouteLookup(destination, source))
                .flatMap(route -> path(route, route.hop(), devices));
    }

    /**
     * All paths over which the kernel may spread flows to a destination: first {@link #path}, then
     * the other live next hops of a multipath route or a next hop group. It costs no dump.
     */
    public List<UplinkPath> paths(
            InetAddress destination, Optional<InetAddress> source, DeviceGraph devices) {
        return paths(() -> new RouteLookup(destination, source), devices);
    }

    /** The same for the tunnel's UDP packets to a port, by which a routing rule may select. */
    public List<UplinkPath> paths(
            InetAddress destination,
            Optional<InetAddress> source,
            int udpPort,
            DeviceGraph devices) {
        return paths(
                () ->
                        new RouteLookup(destination, source)
                                .withFlow(0, Ipv4.PROTOCOL_UDP, 0, udpPort),
                devices);
    }

    /** Whether the route to a destination has several live next hops. */
    boolean isMultipath(InetAddress destination) {
        return entry(destination, Optional.empty(), 0).stream()
                        .flatMap(route -> fib.nextHops(route).stream())
                        .filter(hop -> !hop.isDead())
                        .count()
                > 1;
    }

    /** The table's entry for a packet with this DSCP. */
    Optional<FibEntry> entry(InetAddress destination, Optional<InetAddress> source, int dscp) {
        return fib.lookUp(new RouteLookup(destination, source).withDscp(dscp).forEntry());
    }

    /** Whether a routing rule has one of these attributes, or a {@code tos}. It costs a dump. */
    boolean hasRules(int family, Set<Integer> selectors) {
        return fib.rules(family).anyMatch(rule -> selectsBy(rule, selectors));
    }

    private static boolean selectsBy(NetlinkMessage rule, Set<Integer> selectors) {
        AttributeReader attributes = rule.attributes(Rtmsg.SIZE);
        while (attributes.next()) {
            if (selectors.contains(attributes.type())) {
                return true;
            }
        }
        return Rtmsg.rtm_tos(rule.memory(), rule.body(Rtmsg.SIZE)) != 0;
    }

    private List<UplinkPath> paths(Supplier<RouteLookup> lookups, DeviceGraph devices) {
        Optional<FibEntry> selected = fib.lookUp(lookups.get());
        if (selected.isEmpty()) {
            return List.of();
        }
        FibHop first = selected.get().hop();
        List<UplinkPath> paths = new ArrayList<>();
        path(selected.get(), first, devices).ifPresent(paths::add);
        Optional<FibEntry> entry = fib.lookUp(lookups.get().forEntry());
        List<FibHop> hops = entry.map(fib::nextHops).orElse(List.of());
        // A single next hop differs from the selected one after a redirect, or if it is local.
        if (hops.size() > 1) {
            for (FibHop hop : hops) {
                if (!hop.isDead() && !isSame(hop, first)) {
                    alternative(lookups.get(), entry.get(), hop, devices).ifPresent(paths::add);
                }
            }
        }
        return paths;
    }

    /**
     * Only a lookup reports a next hop's source address and learned MTU. It can select the link,
     * except in an IPv6 next hop group, but not one of several gateways there. Such next hops get
     * the route's configured values.
     */
    private Optional<UplinkPath> alternative(
            RouteLookup lookup, FibEntry entry, FibHop hop, DeviceGraph devices) {
        FibEntry onLink =
                fib.lookUp(lookup.leavingBy(hop.link()))
                        .filter(found -> found.hop().link() == hop.link())
                        .orElse(entry);
        int mtu = isSame(onLink.hop(), hop) ? onLink.mtu() : entry.mtu();
        return devices.link(hop.link())
                .map(link ->
                        new UplinkPath(
                                link, hop.router(), onLink.source(), mtu, entry.isPlainBy(hop)));
    }

    private static boolean isSame(FibHop one, FibHop other) {
        return one.link() == other.link() && one.router().equals(other.router());
    }

    /**
     * For each unicast default route of the main table its configured next hops, live or not. IPv4
     * precedes IPv6. It costs a dump of each family's routes.
     */
    public List<List<UplinkPath>> defaultRoutes(DeviceGraph devices) {
        return Stream.concat(fib.routes(AF_INET), fib.routes(AF_INET6))
                .filter(route -> route.table() == RT_TABLE_MAIN && route.prefixLength() == 0)
                .filter(route -> route.type() == RTN_UNICAST)
                .map(route -> configuredPaths(route, devices))
                .toList();
    }

    private List<UplinkPath> configuredPaths(FibEntry route, DeviceGraph devices) {
        return fib.nextHops(route).stream()
                .flatMap(hop -> path(route, hop, devices).stream())
                .toList();
    }

    private static Optional<UplinkPath> path(FibEntry route, FibHop hop, DeviceGraph devices) {
        boolean isPlain = route.isPlainBy(hop);
        return devices.link(hop.link())
                .map(link ->
                        new UplinkPath(link, hop.router(), route.source(), route.mtu(), isPlain));
    }

    @Override
    public void close() {
        fib.close();
    }
}
