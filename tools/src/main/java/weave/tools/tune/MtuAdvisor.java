package weave.tools.tune;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import weave.core.fastdp.FastMtu;
import weave.core.sleeve.SleeveLayout;
import weave.gossip.mesh.AddressText;
import weave.kernel.uplink.UplinkPath;
import weave.tools.support.ShellWord;

/**
 * Derives advice on the MTUs of the overlay and of the uplinks. A route's MTU is only an upper
 * bound: it may lower the overlay's MTU, but only a measurement raises it.
 */
final class MtuAdvisor {
    private static final int JUMBO_MTU = 9000;

    /** A smaller gain is not worth reattaching all containers. */
    private static final double MTU_GAIN_MIN = 1.04;

    /** The daemon's limit may be this far below the path's, by padding and its search steps. */
    private static final int TOLERANCE = 16;

    /** A route with its measurement. */
    private record Measured(Route route, PathMtu path) {
        /** The path carries no more than this. */
        int upperBound() {
            return path.exact() ? path.mtu() : route.mtu();
        }
    }

    private final HostAccess host;
    private final List<Measured> paths;
    private final List<Nic> nics;
    private final List<SoftwareDevice> devices;
    private final DaemonFacts daemon;
    private final List<Advice> advice = new ArrayList<>();

    private MtuAdvisor(
            HostAccess host, List<Measured> paths, UplinkStack stack, DaemonFacts daemon) {
        this.host = host;
        this.paths = paths;
        nics = stack.nics();
        devices = stack.devices();
        this.daemon = daemon;
    }

    /**
     * @param pathMtus one for each route
     */
    static List<Advice> advise(
            HostAccess host,
            List<Route> routes,
            List<PathMtu> pathMtus,
            UplinkStack stack,
            DaemonFacts daemon) {
        List<Measured> paths =
                IntStream.range(0, routes.size())
                        .mapToObj(i -> new Measured(routes.get(i), pathMtus.get(i)))
                        .toList();
        MtuAdvisor advisor = new MtuAdvisor(host, paths, stack, daemon);
        advisor.blackHoles();
        advisor.overlayMtu();
        advisor.jumboFrames();
        return advisor.advice;
    }

    private void blackHoles() {
        List<Measured> holes =
                paths.stream()
                        .filter(this::isBlackHole)
                        .sorted(Comparator.comparingInt(Measured::upperBound))
                        .toList();
        if (holes.isEmpty()) {
            return;
        }
        Measured narrowest = holes.getFirst();
        Route route = narrowest.route;
        add(
                "%s sends packets of %d bytes, but the path to %s carries only %d"
                        .formatted(
                                route.device(), route.mtu(), route.peer(), narrowest.upperBound()),
                "longer packets are lost without an error, so connections stall. Raise the MTU of"
                        + " the switches and the peer, or else lower it on each host",
                holes.stream().map(this::remedy).distinct().toList());
    }

    /** If a router has answered the probe, the kernel now knows the limit and keeps to it. */
    private boolean isBlackHole(Measured one) {
        return one.upperBound() + TOLERANCE < one.route.mtu()
                && nextHops(one.route).stream()
                        .filter(hop -> hop.link().name().equals(one.route.device()))
                        .allMatch(hop -> one.upperBound() + TOLERANCE < hop.mtu());
    }

    private List<UplinkPath> nextHops(Route route) {
        return host.uplinks().paths(AddressText.literal(route.peer()));
    }

    /** Lowers the interface's MTU, unless its other destinations may carry more. */
    private String remedy(Measured hole) {
        Route route = hole.route;
        String device = ShellWord.of(route.device());
        int mtu = hole.upperBound();
        boolean isWholeLink =
                route.gateway().isEmpty()
                        && mtu >= FastMtu.IPV6_MIN
                        && paths.stream()
                                .filter(other -> other.route.device().equals(route.device()))
                                .allMatch(other -> other.upperBound() == mtu);
        // A route to the peer would replace all of its next hops.
        if (isWholeLink || nextHops(route).size() > 1) {
            return "ip link set dev %s mtu %d".formatted(device, mtu);
        }
        String family = route.gateway().contains(":") && !route.usesIpv6() ? "inet6 " : "";
        String via = route.gateway().isEmpty() ? "" : " via " + family + route.gateway();
        return "ip route replace %s%s dev %s mtu %d".formatted(route.peer(), via, device, mtu);
    }

    private int largestMtu(int pathMtu, String peer) {
        boolean isIpv6 = peer.contains(":");
        if (daemon.datapath().equals("sleeve") || daemon.datapath().equals("xdp")) {
            return SleeveLayout.largestMtu(pathMtu, daemon.encrypted(), isIpv6);
        }
        // Without a daemon it is unknown whether there will be a password.
        return FastMtu.largest(pathMtu, daemon.encrypted() || !daemon.runs(), isIpv6);
    }

    private int largestMtu(PathMtu path) {
        return largestMtu(path.mtu(), path.peer());
    }

    private int largestPossibleMtu(Measured one) {
        return largestMtu(one.upperBound(), one.route.peer());
    }

    private void overlayMtu() {
        Measured narrowest =
                paths.stream().min(Comparator.comparingInt(this::largestPossibleMtu)).orElseThrow();
        if (largestPossibleMtu(narrowest) < daemon.mtu()) {
            Route route = narrowest.route;
            addOverlayMtu(
                    route.peer().isEmpty() ? "of " + route.device() : "to " + route.peer(),
                    (narrowest.path.exact() ? "" : "at most ") + narrowest.upperBound(),
                    "full packets do not fit, so they need sleeve or fragments",
                    largestPossibleMtu(narrowest));
            return;
        }
        // The MTU is the same towards the neighbours that are not inspected.
        PathMtu proven =
                Stream.concat(
                                paths.stream().map(Measured::path),
                                daemon.pathMtus().stream().filter(PathMtu::exact))
                        .min(Comparator.comparingInt(this::largestMtu))
                        .orElseThrow();
        if (largestMtu(proven) >= daemon.mtu() * MTU_GAIN_MIN) {
            addOverlayMtu(
                    "to " + proven.peer(),
                    (proven.exact() ? "" : "at least ") + proven.mtu(),
                    "fewer, longer packets cost less, if all paths in the mesh carry them",
                    largestMtu(proven));
        }
    }

    private void addOverlayMtu(String path, String pathMtu, String reason, int mtu) {
        advice.add(
                Advice.flags(
                        Topic.MTU,
                        "the path MTU %s is %s, and the overlay's MTU is %d"
                                .formatted(path, pathMtu, daemon.mtu()),
                        reason + ". Set it on every host, then reattach the containers",
                        "--mtu=" + mtu));
    }

    /** Whether something beyond the interface sets the limit, so that a larger MTU is useless. */
    private boolean isNarrowerThanLink(Measured one) {
        return one.upperBound() + TOLERANCE
                < Math.max(one.route.mtu(), host.number(Nic.folder(one.route.device()) + "mtu"));
    }

    private void jumboFrames() {
        if (!nics.stream().allMatch(nic -> nic.hardware() && nic.mtuMax() >= JUMBO_MTU)
                || nics.stream().allMatch(nic -> nic.mtu() >= JUMBO_MTU - 100)
                || paths.stream().anyMatch(this::isNarrowerThanLink)) {
            return;
        }
        add(
                nics.getFirst().name() + " supports jumbo frames",
                "they need a sixth of the packets, but only if every switch and host on the path"
                        + " carries them. Then run weave tune again, which measures that"
                        + zeroCopyWarning(),
                // From the bottom, because a VLAN's MTU cannot exceed that of its parent.
                Stream.concat(
                                nics.stream().map(Nic::name),
                                devices.stream().map(SoftwareDevice::name))
                        .distinct()
                        .map(name ->
                                "ip link set dev %s mtu %d"
                                        .formatted(ShellWord.of(name), JUMBO_MTU))
                        .toList());
    }

    private String zeroCopyWarning() {
        for (Nic nic : nics) {
            int limit = ZeroCopyLimit.mtu(host, nic);
            if (nic.mtu() <= limit && limit < JUMBO_MTU) {
                return ". They end AF_XDP zero copy, which %s has only up to an MTU of %d"
                        .formatted(nic.name(), limit);
            }
        }
        return "";
    }

    private void add(String finding, String reason, List<String> commands) {
        advice.add(
                new Advice(Topic.MTU, finding, reason, commands, List.of(), List.of(), false, ""));
    }
}
