package weave.tools.cli.check;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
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
import weave.tools.host.monitor.HostState;
import weave.tools.mesh.diagnosis.MtuAdvice;

/**
 * Whether the underlay's interfaces carry the containers' full packets on the fast datapath.
 *
 * @param neighbours the addresses of the connected peers
 * @param isEncrypted true also if that is unknown
 * @param needsIpv6 whether containers get IPv6 addresses
 */
record MtuChecks(List<InetAddress> neighbours, boolean isEncrypted, boolean needsIpv6) {
    /** What is assumed while no daemon answers. */
    static final MtuChecks UNKNOWN = new MtuChecks(List.of(), true, false);

    private static final String SUBJECT = "MTU";

    record Uplink(String name, int mtu, boolean isIpv6) {}

    /** Of the interfaces that lead to neighbours; without any, of all that could. */
    List<CheckLine> of(String bridge) {
        try {
            HostSnapshot host = HostState.KERNEL.snapshot();
            List<Uplink> used = toNeighbours(host);
            int containerMtu = host.link(bridge).map(Link::mtu).orElse(FastMtu.DEFAULT);
            return lines(used.isEmpty() ? candidates(host, bridge) : used, containerMtu);
        } catch (LinuxException refused) {
            return List.of(CheckLine.warn(SUBJECT, refused.getMessage(), "run weave as root"));
        }
    }

    private List<Uplink> toNeighbours(HostSnapshot host) {
        DeviceGraph devices = DeviceGraph.of(host.links());
        try (UplinkResolver resolver = new UplinkResolver()) {
            return neighbours.stream()
                    .flatMap(address -> uplink(resolver, devices, address).stream())
                    .distinct()
                    .toList();
        }
    }

    private static Optional<Uplink> uplink(
            UplinkResolver resolver, DeviceGraph devices, InetAddress address) {
        return resolver.path(address, Optional.empty(), devices)
                .map(UplinkPath::link)
                .map(link -> new Uplink(link.name(), link.mtu(), address instanceof Inet6Address));
    }

    private static List<Uplink> candidates(HostSnapshot host, String bridge) {
        return host.links().stream()
                .filter(link -> link.isUp() && link.hasCarrier() && !link.name().equals(bridge))
                .filter(link -> !link.name().matches("lo|weave.*|veth.*|docker.*|br-.*|vxlan.*"))
                .filter(link -> addresses(host, link).findAny().isPresent())
                .map(link ->
                        new Uplink(
                                link.name(),
                                link.mtu(),
                                addresses(host, link).allMatch(Inet6Address.class::isInstance)))
                .toList();
    }

    private static Stream<InetAddress> addresses(HostSnapshot host, Link link) {
        return host.addressesOf(link).stream()
                .map(LinkAddress::address)
                .filter(address -> !UnderlayRoutes.needsScope(address));
    }

    /** All lines have the same advice, which suits the narrowest interface. */
    List<CheckLine> lines(List<Uplink> uplinks, int containerMtu) {
        if (uplinks.isEmpty()) {
            String text = "no interface with an IP address is up";
            return List.of(CheckLine.warn(SUBJECT, text, "bring one up"));
        }
        int fitting =
                uplinks.stream()
                        .mapToInt(one -> FastMtu.advised(one.mtu, isEncrypted, one.isIpv6))
                        .min()
                        .orElseThrow();
        return uplinks.stream().map(one -> line(one, containerMtu, fitting)).toList();
    }

    private CheckLine line(Uplink uplink, int containerMtu, int fitting) {
        String text = uplink.name + " " + uplink.mtu;
        int needed = FastMtu.underlay(containerMtu, isEncrypted, uplink.isIpv6);
        return uplink.mtu >= needed
                ? CheckLine.ok(SUBJECT, text)
                : CheckLine.warn(
                        SUBJECT,
                        text
                                + " is too small: full packets of "
                                + containerMtu
                                + " bytes need the slower sleeve datapath",
                        MtuAdvice.remedy(fitting, needed, needsIpv6));
    }
}
