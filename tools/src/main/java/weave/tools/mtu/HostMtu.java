package weave.tools.mtu;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import weave.core.conductor.FixedMtus;
import weave.core.conductor.SleeveOverlay;
import weave.core.fastdp.FastMtu;
import weave.core.overlay.Overlay;
import weave.core.overlay.OverlayConnection;
import weave.core.overlay.OverlayException;
import weave.core.overlay.OverlayListener;
import weave.core.overlay.OverlayRequest;
import weave.core.peer.PeerName;
import weave.gossip.mesh.AddressText;
import weave.gossip.store.StateStore;
import weave.kernel.link.Link;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.support.ForwardingOverlay;

/**
 * Chooses the MTU of this host's containers. With {@code --mtu=auto}, the first that applies:
 *
 * <pre>
 *   a neighbour needs one MTU in the whole mesh, or did until lately   that MTU
 *   the neighbours, or the peers on the command line, have a route     from their widest uplink
 *   an earlier run had neighbours, and they have no route yet          that run's
 *   otherwise                                                          from the default route
 * </pre>
 *
 * Thread-safe; {@link #choose} may block.
 */
public final class HostMtu {
    /** An old peer that is down for maintenance must not change every container's MTU twice. */
    private static final Duration MESH_MTU_HOLD = Duration.ofMinutes(10);

    /** Enough to find the uplinks, and bounds the route lookups in a large mesh. */
    private static final int NEIGHBOURS_MAX = 64;

    private final NodeConfig config;
    private final StateStore store;
    private final Optional<InetAddress> earlierNeighbour;
    private final Map<PeerName, InetAddress> neighbours = new ConcurrentHashMap<>();
    private volatile boolean hasMetPathLimits;
    private volatile Runnable onNeighbour = () -> {};
    private volatile MtuReport current;
    private volatile MtuRecord record;

    // Used by one thread at a time: the starting one, then the service's task.
    private long meshSeenNanos = System.nanoTime();

    /** Chooses the MTU to start with. Call it before the bridge is changed. */
    public HostMtu(NodeConfig config, StateStore store, HostState state) {
        this.config = config;
        this.store = store;
        record = MtuRecord.read(store);
        earlierNeighbour = record.neighbour();
        MtuReport first = choose(state, Map.of(), meshSeenNanos);
        if (record.applied() == 0) {
            record = record.applying(leftByEarlierRelease(state.snapshot(), first.bytes()));
        }
        adopt(first);
    }

    /** A bridge takes the MTU of its smallest port, so it may show a container's own. */
    private int leftByEarlierRelease(HostSnapshot host, int wanted) {
        List<Link> links = host.bridgeAndPorts(config.bridge());
        boolean isUnchanged = links.isEmpty() || links.stream().anyMatch(it -> it.mtu() == wanted);
        return isUnchanged ? wanted : links.getFirst().mtu();
    }

    public int bytes() {
        return current.bytes();
    }

    MtuReport report() {
        return current;
    }

    /** The same overlay, which also tells this class the neighbours' addresses. */
    public Overlay observing(Overlay overlay) {
        return new ForwardingOverlay(overlay) {
            @Override
            public OverlayConnection prepare(OverlayRequest request, OverlayListener listener)
                    throws OverlayException {
                connected(
                        request.remotePeer(),
                        request.remote().getAddress(),
                        SleeveOverlay.hasPathLimits(request));
                return super.prepare(request, listener);
            }
        };
    }

    void connected(PeerName peer, InetAddress address, boolean hasPathLimits) {
        hasMetPathLimits |= hasPathLimits;
        if (neighbours.size() < NEIGHBOURS_MAX || neighbours.containsKey(peer)) {
            neighbours.put(peer, address);
        }
        onNeighbour.run();
    }

    void onNeighbour(Runnable listener) {
        onNeighbour = listener;
    }

    /**
     * The MTU that the host should have now.
     *
     * @param fixed as {@link FixedMtus#current}
     */
    MtuReport choose(HostState state, Map<PeerName, Integer> fixed, long nowNanos) {
        if (!config.isMtuAutomatic()) {
            record = record.with(0, Optional.empty());
            return new MtuReport(config.mtu(), false, "fixed");
        }
        HostSnapshot host = state.snapshot();
        record = record.with(meshMtu(fixed, nowNanos), widestNeighbour(host));
        if (record.mesh() != 0) {
            return automatic(record.mesh(), meshReason(fixed));
        }
        Optional<UplinkMtu> uplink =
                UplinkMtu.widest(UplinkMtu.towards(knownHosts(), host, config.bridge()).values());
        if (uplink.isEmpty() && record.neighbour().isEmpty()) {
            uplink = UplinkMtu.ofDefaultRoute(host, config.bridge());
        }
        int unchanged = record.applied() == 0 ? FastMtu.DEFAULT : record.applied();
        return uplink.map(one ->
                        automatic(one.containerMtu(), "from " + one.name() + " " + one.mtu()))
                .orElseGet(() -> automatic(unchanged, "no uplink found"));
    }

    private String meshReason(Map<PeerName, Integer> fixed) {
        return fixed.entrySet().stream()
                .min(
                        Comparator.comparing((Map.Entry<PeerName, Integer> one) ->
                                        one.getValue() != record.mesh())
                                .thenComparing(one -> one.getKey().toString()))
                .map(Map.Entry::getKey)
                .map(peer -> "as on peer " + peer + ", which runs Weave Net or an older weaved")
                .orElse(
                        "as on a former peer with Weave Net or an older weaved, kept for "
                                + MESH_MTU_HOLD.toMinutes()
                                + " minutes after it left");
    }

    private static MtuReport automatic(int bytes, String reason) {
        return new MtuReport(Math.max(FastMtu.IPV6_MIN, bytes), true, "auto, " + reason);
    }

    private int meshMtu(Map<PeerName, Integer> fixed, long nowNanos) {
        if (fixed.isEmpty()) {
            boolean isOver = nowNanos - meshSeenNanos >= hold().toNanos() && hasMetPathLimits;
            return isOver ? 0 : record.mesh();
        }
        meshSeenNanos = nowNanos;
        return fixed.values().stream()
                .filter(mtu -> mtu != FixedMtus.UNKNOWN)
                .map(mtu -> Math.min(mtu, FastMtu.JUMBO_MAX))
                .min(Integer::compare)
                .orElse(record.mesh() == 0 ? FastMtu.DEFAULT : record.mesh());
    }

    /** How soon to choose again without a change; empty for never. */
    Optional<Duration> recheck() {
        return Optional.of(hold().dividedBy(10)).filter(_ -> record.mesh() != 0);
    }

    private Duration hold() {
        return MESH_MTU_HOLD.dividedBy(config.timeScale());
    }

    /** The next start uses it until its own neighbours have connected. */
    private Optional<InetAddress> widestNeighbour(HostSnapshot host) {
        Map<InetAddress, UplinkMtu> uplinks =
                UplinkMtu.towards(neighbours.values(), host, config.bridge());
        return uplinks.keySet().stream()
                .max(
                        Comparator.<InetAddress>comparingInt(one -> uplinks.get(one).containerMtu())
                                .thenComparing(one -> record.neighbour().equals(Optional.of(one))))
                .or(record::neighbour);
    }

    private List<InetAddress> knownHosts() {
        List<InetAddress> known =
                Stream.concat(record.neighbour().stream(), earlierNeighbour.stream()).toList();
        return known.isEmpty()
                ? config.peers().stream()
                        .map(peer -> AddressText.withoutBrackets(AddressText.hostOf(peer)))
                        .flatMap(peer -> Stream.ofNullable(AddressText.literal(peer)))
                        .toList()
                : known;
    }

    /** Makes a result of {@link #choose} the MTU for new containers, and records it. */
    void adopt(MtuReport chosen) {
        record = record.applying(chosen.bytes());
        record.write(store);
        current = chosen;
    }

    /** Earlier MTUs that running containers may still have. */
    public Set<Integer> former() {
        return record.former();
    }

    /** Notes that all containers have followed. */
    void settle() {
        record = record.settled();
        record.write(store);
    }
}
