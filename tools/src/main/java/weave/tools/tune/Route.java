package weave.tools.tune;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.gossip.mesh.AddressText;
import weave.kernel.uplink.UplinkPath;

/**
 * One next hop of the route to a peer, or of a default route.
 *
 * @param peer its IP address; empty for a default route
 * @param gateway empty if the peer is on the same link
 * @param mtu the path MTU as far as the kernel knows it
 */
public record Route(String peer, String device, String gateway, int mtu) {
    /** One for each next hop, the kernel's choice first. */
    static List<Route> to(HostAccess host, String peer) {
        return Stream.ofNullable(AddressText.literal(peer))
                .flatMap(address -> host.uplinks().paths(address).stream())
                .flatMap(path -> of(peer, path).stream())
                .distinct()
                .toList();
    }

    static List<Route> defaults(HostAccess host) {
        return host.uplinks().defaultPaths().stream()
                .flatMap(path -> of("", path).stream())
                .toList();
    }

    private static Optional<Route> of(String peer, UplinkPath path) {
        String gateway = path.gateway().map(AddressText::of).orElse("");
        return Optional.of(new Route(peer, path.link().name(), gateway, path.mtu()))
                .filter(route -> !route.device.equals("lo"));
    }

    boolean usesIpv6() {
        return peer.contains(":");
    }
}
