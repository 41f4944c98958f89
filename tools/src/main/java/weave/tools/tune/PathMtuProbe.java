package weave.tools.tune;

import java.net.InetAddress;
import java.time.Duration;
import weave.core.fastdp.FastMtu;
import weave.gossip.mesh.AddressText;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.linux.LinuxException;

/** Measures the path MTU to a host with pings, or with UDP where those do not pass. */
final class PathMtuProbe {
    private static final Duration LIMIT = Duration.ofSeconds(3);

    /** Longer than a link lets an MTU be exceeded. */
    private static final int MARGIN = 8;

    private static final Duration CROSS_CHECK_TIMEOUT = Duration.ofMillis(300);

    private PathMtuProbe() {}

    static PathMtu measure(Route route) {
        InetAddress peer = AddressText.literal(route.peer());
        if (peer == null) {
            return PathMtu.probed(route, 0);
        }
        PathMtuSearch.Result result =
                search(new DatagramProbe(peer, index(route.device())), route.mtu());
        PathMtu path = PathMtu.probed(route, result.mtu());
        return result.isExact() ? path : path.orMore();
    }

    static PathMtuSearch.Result search(DatagramProbe probe, int linkMtu) {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        int ceiling = Math.min(linkMtu, FastMtu.MAX);
        PathMtuSearch.Result pings = PathMtuSearch.run(probe::isEchoed, ceiling, deadline);
        if (pings.mtu() == ceiling) {
            return pings;
        }
        // A firewall may drop all pings, or only long ones.
        int proven = pings.mtu() == 0 ? 0 : Math.min(pings.mtu() + MARGIN, ceiling);
        if (proven > 0 && !probe.isRejected(proven, 1, CROSS_CHECK_TIMEOUT)) {
            // Few real paths are too narrow for IPv6, so UDP must agree on such a limit.
            boolean isCredible =
                    pings.mtu() >= FastMtu.IPV6_MIN
                            || probe.isRejected(pings.mtu(), 1, CROSS_CHECK_TIMEOUT);
            return new PathMtuSearch.Result(pings.mtu(), pings.isExact() && isCredible);
        }
        PathMtuSearch.Result udp =
                PathMtuSearch.run(
                        (length, timeout) -> probe.isRejected(length, 1, timeout),
                        ceiling,
                        deadline);
        return udp.mtu() >= proven ? udp : new PathMtuSearch.Result(proven, false);
    }

    /** Returns 0, the kernel's choice, if the interface is gone. */
    private static int index(String device) {
        try (Links links = new Links()) {
            return links.byName(device).map(Link::index).orElse(0);
        } catch (LinuxException _) {
            return 0;
        }
    }
}
