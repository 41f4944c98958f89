package weave.kernel.vxlan;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import weave.core.udp.UdpAddress;
import weave.kernel.link.Link;
import weave.kernel.uplink.DeviceGraph;
import weave.kernel.uplink.FlowRoutes;
import weave.kernel.uplink.UplinkPath;
import weave.kernel.uplink.UplinkResolver;
import weave.kernel.vxlan.device.Devices;
import weave.kernel.vxlan.device.Refusals;
import weave.kernel.vxlan.device.VxlanConfig;
import weave.kernel.vxlan.maps.DirectWay;
import weave.kernel.vxlan.maps.NeighbourLink;
import weave.kernel.vxlan.maps.PeerEntries;
import weave.kernel.vxlan.maps.SettingsEntry;
import weave.linux.Errno;
import weave.linux.LinuxException;

/**
 * The links by which VXLAN from and to the neighbours travels. Each of them gets a {@code
 * SteeringProgram}, which steers packets to the plain VXLAN device. Frames for a neighbour leave
 * directly by its link, where that is allowed. All this only makes things faster: without it,
 * everything goes by the other VXLAN device. Used by one thread.
 */
final class Uplinks implements AutoCloseable {
    private static final int NO_PORT = 0;
    private static final String LOOK_UP = "look up routes to neighbours";

    private final VxlanConfig config;
    private final Devices devices;
    private final SettingsEntry settings;
    private final PeerEntries peers;
    private final Refusals refusals;
    private final UplinkResolver resolver = new UplinkResolver();
    private final FlowRoutes flowRoutes = FlowRoutes.toOnePort();

    /** A neighbour as the router has told it to us. */
    private record Target(InetAddress ip, InetAddress localIp, int udpPort, boolean encrypted) {}

    private final Map<Long, Target> targets = new HashMap<>();

    /** The names of the links that have the program, by index. */
    private final Map<Integer, String> served = new ConcurrentHashMap<>();

    /** The names of the links by which frames leave directly, by neighbour. */
    private final Map<Long, String> leading = new ConcurrentHashMap<>();

    /** The indexes of the links on the routes to unencrypted neighbours. */
    private final Map<Long, Integer> routedLinks = new HashMap<>();

    /** The links for direct routing, by neighbour. */
    private final Map<Long, NeighbourLink> onLink = new ConcurrentHashMap<>();

    /** A status line for each neighbour to which the IP stack chooses a route for each flow. */
    private final Map<Long, String> routedByFlow = new ConcurrentHashMap<>();

    /** Whether the kernel has taken the program and there is a plain device to steer to. */
    private boolean isPrepared;

    /** Whether frames may bypass the host's packet filter on their way out. */
    private volatile boolean directAllowed;

    Uplinks(
            VxlanConfig config,
            Devices devices,
            SettingsEntry settings,
            PeerEntries peers,
            Refusals refusals) {
        this.config = config;
        this.devices = devices;
        this.settings = settings;
        this.peers = peers;
        this.refusals = refusals;
    }

    /** Makes the plain device that packets are steered to, or takes over a predecessor's. */
    void prepare() {
        refusals.attempt(
                "receive VXLAN by a plain device",
                () -> {
                    devices.prepareSteering();
                    devices.plain()
                            .filter(device -> settings.plainPort() != NO_PORT)
                            .ifPresentOrElse(devices::attachPlain, this::makePlain);
                    isPrepared = true;
                });
    }

    private void makePlain() {
        settings.plainPort(NO_PORT);
        int port = freePort();
        devices.makePlain(port, config.self());
        settings.plainPort(port);
    }

    /**
     * Finds a UDP port that nobody uses. The kernel gives it to nobody else while the device has
     * it.
     */
    private static int freePort() {
        try (DatagramSocket socket = new DatagramSocket(0)) {
            return socket.getLocalPort();
        } catch (IOException none) {
            throw new LinuxException("find a free UDP port", Errno.EADDRINUSE, none.getMessage());
        }
    }

    /**
     * Sets whether frames may leave directly. It takes effect at the next look. May be called on
     * any thread.
     */
    void direct(boolean allowed) {
        directAllowed = allowed;
    }

    /** Adds or changes a neighbour. */
    void neighbour(long peer, InetAddress ip, InetAddress localIp, int udpPort, boolean encrypted) {
        Target target = new Target(ip, localIp, udpPort, encrypted);
        Target before = targets.put(peer, target);
        if (isEncrypted(target) || isEncrypted(before)) {
            // Other neighbours at the same address may not, or may again, be sent to directly.
            lookAtRoutes();
        } else {
            serve(peer);
        }
    }

    void forget(long peer) {
        Target before = targets.remove(peer);
        onLink.remove(peer);
        routedByFlow.remove(peer);
        routedLinks.remove(peer);
        lead(peer, DirectWay.NONE, "");
        if (isEncrypted(before)) {
            lookAtRoutes();
        }
    }

    private static boolean isEncrypted(Target target) {
        return target != null && target.encrypted;
    }

    /**
     * Looks at everything again: links and routes may have changed, somebody may have removed a
     * device.
     */
    void look() {
        if (devices.plain().isEmpty()) {
            prepare();
        }
        served.keySet().removeIf(index -> !isServed(index));
        lookAtRoutes();
    }

    /** Looks up the routes to all neighbours again. */
    void lookAtRoutes() {
        targets.keySet().forEach(this::serve);
    }

    /** Invalidates the cached {@link FlowRoutes}. May be called on any thread. */
    void flowRoutesChanged() {
        flowRoutes.invalidate();
    }

    private boolean isServed(int index) {
        return devices.links().byIndex(index).filter(devices::isUplink).isPresent();
    }

    private void serve(long peer) {
        Target target = targets.get(peer);
        if (!mayLead(target)) {
            lead(peer, DirectWay.NONE, "");
        }
        routedLinks.remove(peer);
        routedByFlow.remove(peer);
        if (target.encrypted) {
            onLink.put(peer, NeighbourLink.none("the connection is encrypted"));
        } else if (target.ip instanceof Inet6Address) {
            // BPF cannot request outer UDP checksums for the segments of a packet that it
            // encapsulates.
            lead(peer, DirectWay.NONE, "");
            onLink.put(peer, NeighbourLink.none("the connection uses IPv6"));
            refusals.attempt(LOOK_UP, () -> findPaths(peer, target));
        } else {
            refusals.attempt(LOOK_UP, () -> serve(peer, target));
        }
    }

    private List<UplinkPath> findPaths(long peer, Target target) {
        List<UplinkPath> paths =
                resolver.paths(
                        target.ip, source(target), target.udpPort, DeviceGraph.of(devices.links()));
        paths.stream().findFirst().ifPresent(one -> routedLinks.put(peer, one.link().index()));
        return paths;
    }

    /** The index of the link that leads to an unencrypted neighbour; 0 if there is none. */
    int routedLink(long peer) {
        return routedLinks.getOrDefault(peer, 0);
    }

    private void serve(long peer, Target target) {
        List<UplinkPath> paths = findPaths(peer, target);
        // The entry has one next hop, so only the IP stack can choose one for each flow.
        Optional<String> byFlow =
                flowRoutes.cause(target.ip, source(target), paths.size() > 1, resolver);
        Optional<UplinkPath> path =
                paths.stream()
                        .findFirst()
                        .filter(found -> byFlow.isEmpty() && isEthernet(found.link()))
                        .filter(found -> leads(found, target));
        if (path.isPresent() && mayLead(target)) {
            lead(peer, way(target, path.get()), path.get().link().name());
        } else {
            lead(peer, DirectWay.NONE, "");
        }
        paths.stream().map(UplinkPath::link).filter(Uplinks::isEthernet).forEach(this::steer);
        if (byFlow.isPresent()) {
            routedByFlow.put(
                    peer, "by the IP stack to " + target.ip.getHostAddress() + ": " + byFlow.get());
            onLink.put(peer, NeighbourLink.none(byFlow.get()));
        } else {
            onLink.put(peer, path.map(one -> qualify(target, one)).orElse(NeighbourLink.NO_ROUTE));
        }
    }

    /** Direct routing skips the IP stack as {@code DirectSending} does, and has no outer header. */
    private NeighbourLink qualify(Target target, UplinkPath path) {
        NeighbourLink candidate = NeighbourLink.of(path, number(target.ip));
        if (!candidate.isUsable()) {
            return candidate;
        }
        if (!mayLead(target)) {
            return NeighbourLink.none(
                    "this host has output rules or IPsec policies; see weave status dataplane");
        }
        if (!config.dscp().inheritsInClear()) {
            return NeighbourLink.none("--dscp=" + config.dscp() + " needs an outer header");
        }
        return served.containsKey(path.link().index())
                ? candidate
                : NeighbourLink.none("cannot attach a BPF program to " + path.link().name());
    }

    /** The link for direct routing to a neighbour. May be called on any thread. */
    NeighbourLink linkTo(long peer) {
        return onLink.getOrDefault(peer, NeighbourLink.NO_ROUTE);
    }

    /** Our address on the connection, by which some hosts choose the route; empty for any. */
    private static Optional<InetAddress> source(Target target) {
        return Optional.of(target.localIp).filter(ip -> !ip.isAnyLocalAddress());
    }

    private void steer(Link link) {
        if (isPrepared && !served.containsKey(link.index())) {
            refusals.attempt(
                    "steer VXLAN to a plain device",
                    () -> {
                        devices.attachUplink(link);
                        served.put(link.index(), link.name());
                    });
        }
    }

    private boolean mayLead(Target target) {
        return directAllowed
                && targets.values().stream()
                        .noneMatch(other -> other.encrypted && other.ip.equals(target.ip));
    }

    /**
     * Tells whether a route only leads to a link, and packets are not changed on the way. The
     * kernel names no source address when it was asked for the route of one.
     */
    private static boolean leads(UplinkPath path, Target target) {
        return path.isPlain() && (path.source().isPresent() || source(target).isPresent());
    }

    private static DirectWay way(Target target, UplinkPath path) {
        InetAddress nextHop = path.nextHop(target.ip);
        return DirectWay.by(
                path.link().index(),
                // The route's may describe another path. Heartbeats verify this one.
                path.link().mtu(),
                target.udpPort,
                number(source(target).or(path::source).orElseThrow()),
                number(nextHop));
    }

    private static int number(InetAddress ip) {
        return UdpAddress.ipOf((Inet4Address) ip);
    }

    private void lead(long peer, DirectWay way, String linkName) {
        peers.way(peer, way);
        if (way.equals(DirectWay.NONE)) {
            leading.remove(peer);
        } else {
            leading.put(peer, linkName);
        }
    }

    /** Links that are no Ethernet have no header, or another one, before the IP header. */
    private static boolean isEthernet(Link link) {
        return link.mac() != 0;
    }

    /** Lists what goes directly, one line each. May be called on any thread. */
    List<String> list() {
        Stream<String> from =
                served.values().stream()
                        .sorted()
                        .map(name -> "from " + name + " straight to containers");
        Stream<String> to =
                leading.values().stream()
                        .distinct()
                        .sorted()
                        .map(name -> "from containers straight to " + name);
        Stream<String> byFlow = routedByFlow.values().stream().sorted();
        return Stream.of(from, to, byFlow).flatMap(lines -> lines).toList();
    }

    /**
     * Has all frames go by the VXLAN device again, as nobody checks any more whether they may leave
     * directly.
     */
    @Override
    public void close() {
        targets.keySet().forEach(peer -> lead(peer, DirectWay.NONE, ""));
        resolver.close();
    }
}
