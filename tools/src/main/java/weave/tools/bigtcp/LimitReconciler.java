package weave.tools.bigtcp;

import static weave.kernel.uplink.OffloadLimits.LEGACY;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import weave.gossip.store.StateStore;
import weave.kernel.link.Link;
import weave.kernel.uplink.LinkOffloads;
import weave.kernel.uplink.OffloadLimits;
import weave.kernel.vxlan.BigTcpSupport;
import weave.kernel.vxlan.NeighbourPath;
import weave.kernel.vxlan.NeighbourPath.Kind;
import weave.tools.bigtcp.BigTcpOptions.Mode;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.host.monitor.HostSnapshot;

/**
 * Brings the limits of uplinks, the datapath's links and containers in line with the neighbours'
 * paths. It changes nothing on a host whose uplinks have the default limits. Used by one thread.
 */
final class LimitReconciler implements AutoCloseable {
    /** A new connection starts on sleeve, which must not lower every container's limit. */
    private static final Duration CONNECTION_GRACE = Duration.ofSeconds(3);

    /** The kernel does not announce an operator's change of a limit. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    /**
     * The result of a run.
     *
     * @param sizes the containers' limits
     * @param isUplinkRaised whether any uplink has a limit above the default
     * @param isComplete whether every container was found
     * @param next when to run again, even without a change; empty for never
     */
    record Outcome(
            GsoSizes sizes,
            Allowance allowance,
            boolean isUplinkRaised,
            boolean isComplete,
            Optional<Duration> next) {
        /** Whether the limits are about to be raised, or may be once a neighbour connects. */
        boolean isPending() {
            return !sizes.isRaised() && (allowance.sizes().isRaised() || allowance.isUnknown());
        }
    }

    private final Mode mode;
    private final NodeConfig node;
    private final Optional<BigTcpSupport> vxlan;
    private final LinkOffloads kernel = new LinkOffloads();
    private final InsideLimits inside = new InsideLimits();
    private final RaisedLimits raised;
    private final Hysteresis hysteresis;

    /** For each neighbour, until when its path in user space is not held against it. */
    private final Map<Long, Long> graceEnds = new HashMap<>();

    LimitReconciler(Mode mode, NodeConfig node, Optional<BigTcpSupport> vxlan, StateStore store) {
        this.mode = mode;
        this.node = node;
        this.vxlan = vxlan;
        raised = new RaisedLimits(store);
        hysteresis = new Hysteresis(raised.containers());
    }

    Outcome run(HostSnapshot host, long nowNanos) throws IOException {
        if (mode != Mode.ON && raised.restoreUplinks(kernel, host)) {
            raised.save();
        }
        if (mode == Mode.OFF || vxlan.isEmpty()) {
            Allowance none =
                    Allowance.none(
                            mode == Mode.OFF ? "--big-tcp=off" : "it needs the VXLAN datapath");
            boolean isComplete = apply(host, GsoSizes.DEFAULT, LEGACY);
            return new Outcome(GsoSizes.DEFAULT, none, false, isComplete, Optional.empty());
        }
        List<NeighbourPath> all = vxlan.get().neighbourPaths().current();
        List<NeighbourPath> paths = settled(all, nowNanos);
        Optional<Duration> graceEnd =
                Optional.of(Duration.ofSeconds(1)).filter(_ -> paths.size() < all.size());
        if (paths.isEmpty()) {
            // As after a restart: the containers keep their limits until a neighbour decides.
            GsoSizes kept = hysteresis.current();
            boolean isComplete = apply(host, kept, raised.host());
            return new Outcome(kept, Allowance.NO_NEIGHBOUR, false, isComplete, graceEnd);
        }
        return follow(host, paths, graceEnd, nowNanos);
    }

    private Outcome follow(
            HostSnapshot host, List<NeighbourPath> paths, Optional<Duration> due, long nowNanos)
            throws IOException {
        int vxlanMax = vxlan.orElseThrow().gsoSizeMax();
        Map<Integer, List<UplinkOffloads>> uplinks = new HashMap<>();
        for (NeighbourPath path : paths) {
            if (path.link() != 0 && !uplinks.containsKey(path.link())) {
                boolean mayRaise =
                        mode == Mode.ON && (vxlanMax > LEGACY || hasDirect(paths, path.link()));
                uplinks.put(path.link(), uplink(host, path.link(), mayRaise));
            }
        }
        Allowance allowance =
                Allowance.of(
                        paths,
                        path -> uplinks.getOrDefault(path.link(), List.of()),
                        vxlanMax,
                        host.link(node.bridge()).map(Link::mtu).orElse(node.mtu()));
        GsoSizes sizes = hysteresis.follow(allowance.sizes(), nowNanos);
        // Received packets need a wide path too, whatever the containers may send.
        int largest =
                uplinks.values().stream()
                        .flatMap(List::stream)
                        .mapToInt(device -> device.state().limits().max())
                        .reduce(LEGACY, Math::max);
        boolean isComplete = apply(host, sizes, largest);
        Optional<Duration> next =
                Stream.of(
                                due,
                                Optional.of(POLL_INTERVAL).filter(_ -> !uplinks.isEmpty()),
                                Optional.of(hysteresis.remaining(nowNanos))
                                        .filter(Duration::isPositive))
                        .flatMap(Optional::stream)
                        .min(Duration::compareTo);
        return new Outcome(sizes, allowance, largest > LEGACY, isComplete, next);
    }

    private static boolean hasDirect(List<NeighbourPath> paths, int link) {
        return paths.stream().anyMatch(path -> path.link() == link && path.kind() == Kind.DIRECT);
    }

    private List<NeighbourPath> settled(List<NeighbourPath> paths, long nowNanos) {
        graceEnds.keySet().retainAll(paths.stream().map(NeighbourPath::peer).toList());
        for (NeighbourPath path : paths) {
            if (path.kind() == Kind.USER_SPACE) {
                graceEnds.putIfAbsent(path.peer(), nowNanos + CONNECTION_GRACE.toNanos());
            } else {
                graceEnds.put(path.peer(), nowNanos);
            }
        }
        return paths.stream().filter(path -> nowNanos - graceEnds.get(path.peer()) >= 0).toList();
    }

    /** Raises all devices of an uplink or none: a raised link above a lower one is slower. */
    private List<UplinkOffloads> uplink(HostSnapshot host, int index, boolean mayRaise)
            throws IOException {
        List<UplinkOffloads> devices = UplinkOffloads.stack(host, kernel, index);
        if (!mayRaise || !devices.stream().allMatch(UplinkOffloads::isCapable)) {
            return devices;
        }
        int size =
                devices.stream()
                        .mapToInt(device -> device.state().sizeMax())
                        .reduce(OffloadLimits.RAISED, Math::min);
        boolean hasChanged = false;
        for (UplinkOffloads device : devices) {
            hasChanged |= raised.raise(kernel, device, size);
        }
        return hasChanged ? UplinkOffloads.stack(host, kernel, index) : devices;
    }

    /** The record covers a link before it is raised, and until it is lowered. */
    private boolean apply(HostSnapshot host, GsoSizes sizes, int hostSize) {
        boolean touchesContainers = sizes.isRaised() || raised.containers().isRaised();
        if (!raised.isRaisedInside() && !touchesContainers && hostSize <= LEGACY) {
            return true;
        }
        raised.recordInside(
                sizes.isRaised() ? sizes : raised.containers(), Math.max(hostSize, raised.host()));
        List<Link> ports =
                host.bridgeAndPorts(node.bridge()).stream()
                        .filter(link -> link.kind().equals("veth"))
                        .toList();
        Stream<Link> devices =
                vxlan.stream()
                        .flatMap(own -> own.deviceNames().stream())
                        .flatMap(name -> host.link(name).stream());
        inside.applyToHost(kernel, Stream.concat(devices, ports.stream()).toList(), hostSize);
        boolean isComplete =
                !touchesContainers
                        || inside.applyToContainers(
                                ports.stream().filter(Link::leadsToNamespace).toList(), sizes);
        raised.recordInside(isComplete ? sizes : raised.containers(), hostSize);
        return isComplete;
    }

    @Override
    public void close() {
        kernel.close();
    }
}
