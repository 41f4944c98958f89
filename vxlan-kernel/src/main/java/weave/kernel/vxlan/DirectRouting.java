package weave.kernel.vxlan;

import java.net.Inet4Address;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import weave.core.control.ForwardingSnapshot;
import weave.core.fastdp.DirectChannel;
import weave.core.fastdp.DirectStatus;
import weave.core.overlay.OverlayTraffic;
import weave.core.udp.UdpAddress;
import weave.kernel.link.Addresses;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.kernel.link.Links;
import weave.kernel.vxlan.device.VxlanConfig;
import weave.kernel.vxlan.maps.KernelTasks;
import weave.kernel.vxlan.maps.NeighbourLink;
import weave.kernel.vxlan.maps.PeerEntries;
import weave.kernel.vxlan.maps.RoutingMaps;
import weave.linux.Errno;
import weave.linux.LinuxException;

/**
 * Routes containers' packets to on-link neighbours without encapsulation. It keeps the local
 * bindings and runs a {@link RouteSession} for each connection. See docs/protocol/direct.md.
 *
 * <p>Public methods and {@link #status} may be called on any thread; the rest runs on the
 * datapath's.
 */
public final class DirectRouting {
    /** Both are shorter than {@link RoutingMaps#BUSY_LEASE_NANOS}. */
    private static final int BUSY_MILLIS = 150;

    private static final int IDLE_MILLIS = 400;

    private final VxlanConfig config;
    private final RoutingMaps maps;
    private final PeerEntries peers;
    private final Uplinks uplinks;
    private final KernelTasks tasks;
    private final ProbeSocket socket;
    private final Runnable onUpdate;
    private final BindingTable bindings;
    private final Map<Long, RouteSession> sessions = new ConcurrentHashMap<>();
    private final AtomicBoolean isUpdateQueued = new AtomicBoolean();
    private final AtomicBoolean areLocalsStale = new AtomicBoolean(true);

    private volatile Supplier<Map<Integer, Long>> containers = Map::of;
    private RouteOffer local = RouteOffer.NONE;
    private int mtu;
    private boolean isScheduled;

    DirectRouting(
            VxlanConfig config,
            RoutingMaps maps,
            PeerEntries peers,
            Uplinks uplinks,
            KernelTasks tasks,
            ProbeSocket socket,
            Runnable onUpdate) {
        this.config = config;
        this.maps = maps;
        this.peers = peers;
        this.uplinks = uplinks;
        this.tasks = tasks;
        this.socket = socket;
        this.onUpdate = onUpdate;
        bindings = new BindingTable(maps.bindings());
    }

    /** Sets the source of the local containers' MACs by IPv4 address. It must not block. */
    public void follow(Supplier<Map<Integer, Long>> source) {
        containers = source;
        addressesChanged();
    }

    /** To be called when the addresses of the containers or of the host have changed. */
    public void addressesChanged() {
        areLocalsStale.set(true);
        queueUpdate();
    }

    /** The packets that were routed directly since the daemon started. */
    public OverlayTraffic traffic() {
        return peers.counters().traffic(maps.traffic(), 0);
    }

    /** The state of each connection, by peer name. */
    public Map<Long, DirectStatus> statuses() {
        Map<Long, DirectStatus> all = new TreeMap<>();
        sessions.forEach((peer, session) -> all.put(peer, session.status()));
        return all;
    }

    DirectStatus status(long peer) {
        RouteSession session = sessions.get(peer);
        return session == null ? RouteSession.NEGOTIATING : session.status();
    }

    void connect(long peer, DirectChannel channel) {
        RouteSession previous = sessions.put(peer, new RouteSession(peer, channel, maps, bindings));
        if (previous != null) {
            previous.suspend(DirectStatus.OFF, System.nanoTime());
        }
        channel.onChange(this::queueUpdate);
        queueUpdate();
        schedule(BUSY_MILLIS);
    }

    private void queueUpdate() {
        if (tasks.isStarted() && isUpdateQueued.compareAndSet(false, true)) {
            tasks.run(() -> {
                isUpdateQueued.set(false);
                update(System.nanoTime());
            });
        }
    }

    private void schedule(int millis) {
        if (!isScheduled && !sessions.isEmpty()) {
            isScheduled = true;
            tasks.runAfter(this::round, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void round() {
        isScheduled = false;
        try {
            long now = System.nanoTime();
            update(now);
            sessions.forEach((peer, session) -> {
                int limit = peers.entryOf(peer).map(entry -> entry.limit).orElse(0);
                session.probe(limit == 0 ? mtu : limit, this::send, now);
                if (session.isExpired(now)) {
                    bindings.remove(peer);
                    sessions.remove(peer);
                }
            });
            onUpdate.run();
        } finally {
            schedule(
                    sessions.values().stream().anyMatch(RouteSession::isUrgent)
                            ? BUSY_MILLIS
                            : IDLE_MILLIS);
        }
    }

    private void send(int link, byte[] probe) {
        try {
            socket.send(link, probe);
        } catch (LinuxException dropped) {
            // A full queue, a tc filter or a link that is down: the next round counts a lost probe.
        }
    }

    /** What the kernel refuses shows in status, and is retried in the next round. */
    private void update(long nowNanos) {
        Optional<NeighbourLink> failure = Optional.empty();
        try {
            if (areLocalsStale.getAndSet(false)) {
                updateLocals();
            }
        } catch (LinuxException refused) {
            areLocalsStale.set(true);
            local = new RouteOffer(local.version(), 0, RouteOffer.NONE.macs());
            failure = Optional.of(NeighbourLink.none(refused.getMessage()));
        }
        for (Map.Entry<Long, RouteSession> entry : sessions.entrySet()) {
            long peer = entry.getKey();
            try {
                entry.getValue()
                        .update(
                                failure.orElseGet(() -> linkTo(peer)),
                                peers.shortIdOf(peer),
                                local,
                                nowNanos);
            } catch (LinuxException refused) {
                entry.getValue().suspend(DirectStatus.unavailable(refused.getMessage()), nowNanos);
            }
        }
    }

    private NeighbourLink linkTo(long peer) {
        NeighbourLink link = uplinks.linkTo(peer);
        if (!link.isUsable()) {
            return link;
        }
        if (peers.isPlain(peer)) {
            return NeighbourLink.none(
                    DirectStatus.blocked("frames were lost; see weave status dataplane"));
        }
        boolean isCarried =
                peers.probeIdOf(peer) != ForwardingSnapshot.NO_SHORT_ID
                        && peers.entryOf(peer).orElseThrow().isChosen()
                        && peers.snapshot().nextHop(peer) == peer;
        return isCarried ? link : NeighbourLink.none("the fast datapath is not in use");
    }

    /** A container address inside a subnet of the host would divert the host's own traffic. */
    private void updateLocals() {
        NavigableMap<Integer, Long> macs = new TreeMap<>(containers.get());
        macs.values().removeIf(mac -> !RouteOffer.isUnicast(mac));
        try (Links links = new Links();
                Addresses addresses = new Addresses()) {
            Link bridge =
                    links.byName(config.bridge())
                            .orElseThrow(() ->
                                    new LinuxException("look up " + config.bridge(), Errno.ENODEV));
            mtu = bridge.mtu();
            for (LinkAddress own : addresses.all()) {
                if (own.linkIndex() != bridge.index()
                        && own.address() instanceof Inet4Address address) {
                    int mask = (int) (-1L << (Integer.SIZE - own.prefixLength()));
                    int subnet = UdpAddress.ipOf(address) & mask;
                    macs.keySet().removeIf(ip -> (ip & mask) == subnet);
                }
            }
        }
        while (macs.size() > RouteOffer.ADDRESSES_MAX) {
            macs.pollLastEntry();
        }
        bindings.putLocal(config.self(), macs, local.version() + 1);
        if (!macs.equals(local.macs())) {
            local = new RouteOffer(local.version() + 1, 0, macs);
        }
    }
}
