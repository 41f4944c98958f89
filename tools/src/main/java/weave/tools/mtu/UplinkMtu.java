package weave.tools.mtu;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import weave.core.fastdp.FastMtu;
import weave.gossip.mesh.UnderlayRoutes;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.kernel.uplink.DeviceGraph;
import weave.kernel.uplink.UplinkPath;
import weave.kernel.uplink.UplinkResolver;
import weave.linux.LinuxException;
import weave.tools.host.monitor.HostSnapshot;

/**
 * The interface from which {@code --mtu=auto} derives the containers' MTU.
 *
 * @param isIpv6 whether the tunnels on it have IPv6 headers
 */
public record UplinkMtu(String name, int mtu, boolean isIpv6) {
    private static final Comparator<UplinkMtu> BY_MTU =
            Comparator.comparingInt(UplinkMtu::containerMtu).thenComparing(UplinkMtu::name);

    public int containerMtu() {
        return FastMtu.automatic(mtu, isIpv6);
    }

    /** The uplink to each host that has one. Of several next hops, the narrowest counts. */
    public static Map<InetAddress, UplinkMtu> towards(
            Collection<InetAddress> hosts, HostSnapshot host, String bridge) {
        DeviceGraph devices = DeviceGraph.of(host.links());
        Map<InetAddress, UplinkMtu> uplinks = new LinkedHashMap<>();
        try (UplinkResolver resolver = new UplinkResolver()) {
            for (InetAddress address : hosts) {
                pathsTo(address, resolver, devices).stream()
                        .map(UplinkPath::link)
                        .filter(link -> mayBeUplink(link, bridge))
                        .map(link -> of(link, address instanceof Inet6Address))
                        .min(BY_MTU)
                        .ifPresent(uplink -> uplinks.put(address, uplink));
            }
        }
        return uplinks;
    }

    /** The one that decides, because the narrower paths get limits of their own. */
    public static Optional<UplinkMtu> widest(Collection<UplinkMtu> uplinks) {
        return uplinks.stream().max(BY_MTU);
    }

    private static List<UplinkPath> pathsTo(
            InetAddress address, UplinkResolver resolver, DeviceGraph devices) {
        try {
            return resolver.paths(address, Optional.empty(), devices);
        } catch (LinuxException _) {
            // A blackhole or prohibit route.
            return List.of();
        }
    }

    /** For a host without neighbours: that of its default route, or its narrowest candidate. */
    public static Optional<UplinkMtu> ofDefaultRoute(HostSnapshot host, String bridge) {
        // Documentation addresses: only a default route leads there, and a lookup needs no dump.
        return Stream.of("198.51.100.255", "2001:db8:ffff:ffff::")
                .map(far -> towards(List.of(InetAddress.ofLiteral(far)), host, bridge))
                .flatMap(found -> found.values().stream())
                .findFirst()
                .or(() -> candidates(host, bridge).stream().min(BY_MTU));
    }

    /** The interfaces that could lead to other hosts. */
    public static List<UplinkMtu> candidates(HostSnapshot host, String bridge) {
        return host.links().stream()
                .filter(link -> link.isUp() && link.hasCarrier() && mayBeUplink(link, bridge))
                .filter(link -> !link.name().matches("weave.*|veth.*|docker.*|br-.*|vxlan.*"))
                .filter(link -> addresses(host, link).findAny().isPresent())
                .map(link ->
                        of(link, addresses(host, link).allMatch(Inet6Address.class::isInstance)))
                .toList();
    }

    private static boolean mayBeUplink(Link link, String bridge) {
        return !link.name().equals(bridge) && !link.name().equals("lo");
    }

    private static Stream<InetAddress> addresses(HostSnapshot host, Link link) {
        return host.addressesOf(link).stream()
                .map(LinkAddress::address)
                .filter(address -> !UnderlayRoutes.needsScope(address));
    }

    private static UplinkMtu of(Link link, boolean isIpv6) {
        return new UplinkMtu(link.name(), link.mtu(), isIpv6);
    }
}
