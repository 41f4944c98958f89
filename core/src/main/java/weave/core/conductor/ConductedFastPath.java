package weave.core.conductor;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import weave.core.bulk.FlowMover;
import weave.core.engine.Engine;
import weave.core.engine.EngineQueue;
import weave.core.engine.FastPath;
import weave.core.fastdp.DirectChannel;
import weave.core.fastdp.DirectStatus;
import weave.core.fastdp.FastLink;
import weave.core.fastdp.FastLinkActions;
import weave.core.fastdp.FastMtu;
import weave.core.fastdp.FastPace;
import weave.core.fastdp.FrameCounts;
import weave.core.fastdp.ProbeListener;
import weave.core.frame.Ethernet;
import weave.core.overlay.OverlayRequest;
import weave.core.overlay.OverlayStatus;
import weave.core.sleeve.link.Deadline;
import weave.core.udp.UdpAddress;
import weave.linux.call.CallState;

/**
 * Keeps the fast datapath of one connection alive. It tells the state machine, {@link FastLink},
 * what happens, and passes on what that wants done: to egress, to the carrier of the frames, and to
 * the mesh. After construction it is used on the conductor's thread only, but for {@link
 * #isEstablished}.
 */
final class ConductedFastPath implements Conducted, FastLinkActions {
    private static final Logger LOG = System.getLogger("weaved.fastdp");
    private static final byte[] NOTHING = {};

    /**
     * How long the kernel may go on carrying frames as it did for the previous connection to this
     * neighbour. If this overlay has not been chosen by then, frames go another way.
     */
    private static final long INHERITED_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The least time between two readings of the kernel's path MTU, which heartbeats trigger. */
    private static final long STACK_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final FastPath path;
    private final Engine engine;
    private final EngineQueue queue;
    private final FastCarrier carrier;
    private final ControlMessenger messenger;
    private final FastLink link;
    private final CallState state = new CallState();
    private final Deadline inherited = new Deadline();
    private final long connectionUid;
    private final NeighbourMtu neighbourMtu;
    private final FastPathLimit limit;
    private final String logName;
    private boolean stopped;
    private volatile boolean established;
    private volatile boolean heard;
    private volatile boolean losesLongFrames;

    /** What encrypts the frames; {@code null} if they go in clear. */
    private EspTunnel tunnel;

    /** {@code null} unless both ends have probes. */
    private ProbeListener probes;

    /** {@code null} unless both ends count frames. */
    private FastCountWatch counts;

    /** {@code null} unless this host has direct routing enabled. */
    private DirectChannel direct;

    /** {@code null} unless bulk flows may move from ESP to sleeve. */
    private FlowMover mover;

    /** Whether the kernel's path MTU for the neighbour is too small for full frames. */
    private boolean isStackNarrow;

    /** The kernel's path MTU at the last reading, and whether the limit is yet to be verified. */
    private int lastReported;

    private boolean hasReportedChanged;

    /** Whether the kernel still carries, although the overlay switch has chosen sleeve. */
    private boolean isStandByDeferred;

    private long nextStackCheckNanos = Long.MIN_VALUE;
    private long heartbeatsSent;
    private long heartbeatsReceived;

    /**
     * @param path already has the address to begin with
     * @param pace of the heartbeats that both sides know
     */
    ConductedFastPath(
            FastPath path,
            OverlayRequest request,
            FastPace pace,
            int timeScale,
            Engine engine,
            FastCarrier carrier,
            ControlMessenger messenger) {
        this.path = path;
        this.engine = engine;
        queue = engine.queueOf(path.remotePeer());
        this.carrier = carrier;
        this.messenger = messenger;
        int mtu = engine.localMtu();
        int frameLengthMax = mtu + Ethernet.HEADER_LENGTH;
        connectionUid = request.connectionUid();
        logName = "fastdp ->[" + request.remotePeer() + "(" + request.nickName() + ")]: ";
        link =
                new FastLink(
                        this, connectionUid, path.remoteAddress(), frameLengthMax, pace, timeScale);
        neighbourMtu = new NeighbourMtu(request);
        limit = new FastPathLimit(path, link, this, carrier, messenger, neighbourMtu, mtu);
    }

    FastPathLimit limit() {
        return limit;
    }

    NeighbourMtu neighbourMtu() {
        return neighbourMtu;
    }

    /** Sets the tunnel that encrypts the frames. To be called before anything else. */
    void encryptBy(EspTunnel chosen) {
        tunnel = chosen;
    }

    /** Has the carrier probe the neighbour. To be called before {@link #confirm}. */
    void probeWith(ProbeListener listener) {
        probes = listener;
    }

    /** Compares the frame counts with the neighbour's. To be called before {@link #confirm}. */
    void compareCounts(PathLadder ladder, BooleanSupplier hasSleeve) {
        counts = new FastCountWatch(this, carrier, messenger, ladder, hasSleeve);
    }

    /** Has the carrier negotiate direct routing. To be called before {@link #confirm}. */
    void routeDirectly(boolean isPeerEnabled) {
        direct = new DirectChannel(isPeerEnabled, messenger::sendControl);
    }

    /** To be called before {@link #confirm}. */
    void moveBulkBy(FlowMover chosen) {
        mover = chosen;
    }

    /** See {@link FlowMover#status}. May be called on any thread. */
    String bulkStatus() {
        return mover == null ? "" : mover.status();
    }

    /** A neighbour without probes is no candidate. May be called on any thread. */
    DirectStatus directStatus() {
        return direct == null && probes == null
                ? DirectStatus.OFF
                : carrier.directStatus(path.remotePeer());
    }

    /** See {@link LossAverage#perMille}. May be called on any thread. */
    int lossPerMille(long nowNanos) {
        return counts == null ? OverlayStatus.LOSS_UNKNOWN : counts.lossPerMille(nowNanos);
    }

    CountExchange.Counts withHeartbeats(FrameCounts frames) {
        return new CountExchange.Counts(frames, heartbeatsSent, heartbeatsReceived);
    }

    String logName() {
        return logName;
    }

    /** What encrypts the frames; {@code null} if they go in clear. May be called on any thread. */
    EspTunnel tunnel() {
        return tunnel;
    }

    @Override
    public int id() {
        return path.id();
    }

    FastPath path() {
        return path;
    }

    long connectionUid() {
        return connectionUid;
    }

    /** May be called on any thread. */
    boolean isEstablished() {
        return established;
    }

    /** Whether a heartbeat has ever arrived. May be called on any thread. */
    boolean hasHeard() {
        return heard;
    }

    // --- Events from the mesh, ingress and the clock.

    void confirm(long nowNanos) {
        inherited.set(nowNanos + INHERITED_NANOS);
        if (tunnel == null) {
            begin(nowNanos);
        } else {
            tunnel.confirm();
        }
    }

    /** The tunnel encrypts now: nothing leaves in clear any more, so heartbeats may begin. */
    void encrypted(long nowNanos) {
        if (!stopped) {
            begin(nowNanos);
        }
    }

    /**
     * Tells the carrier the neighbour's address and starts the heartbeats. An encrypted connection
     * does so only when the tunnel works, because frames that the kernel still carries for the
     * previous connection follow to the new address at once.
     */
    private void begin(long nowNanos) {
        carrier.neighbour(
                path.remotePeer(), path.remoteAddress(), path.localAddress(), tunnel != null);
        if (probes != null) {
            carrier.probe(path.remotePeer(), probes);
        } else {
            carrier.stopProbing(path.remotePeer());
        }
        if (direct != null) {
            carrier.routeDirectly(path.remotePeer(), direct);
        }
        limit.begin(engine.localMtu(), nowNanos);
        link.confirm(nowNanos);
    }

    void probesLost(boolean areLost, long nowNanos) {
        link.probesLost(areLost, nowNanos);
        standByIfDue();
    }

    void mismatch(String reason, long nowNanos) {
        link.mismatch(reason, nowNanos);
    }

    void control(int tag, byte[] payload, long nowNanos) {
        boolean wasEstablished = link.isEstablished();
        link.control(tag, nowNanos);
        if (!wasEstablished && link.isEstablished()) {
            limit.linkEstablished(nowNanos);
        }
        if (!stopped) {
            limit.control(tag, payload, nowNanos);
        }
        if (counts != null) {
            counts.control(tag, payload, nowNanos);
        }
        if (direct != null) {
            direct.received(tag, payload);
        }
        standByIfDue();
    }

    void heartbeat(int length, UdpAddress from, long nowNanos) {
        if (from.isIpv6() != path.remoteAddress().isIpv6()) {
            return; // A connection keeps its IP version.
        }
        if (tunnel != null && !from.inet().equals(tunnel.remoteIp())) {
            return; // Only what comes from that address is encrypted.
        }
        if (tunnel != null && tunnel.lacksRules()) {
            return; // Both ends then move to sleeve, until heartbeats count again.
        }
        heard = true;
        heartbeatsReceived++;
        if (!limit.heartbeat(length, nowNanos)) {
            return;
        }
        link.heartbeatReceived(connectionUid, length, from, nowNanos);
    }

    void carry(boolean carries) {
        isStandByDeferred = !carries && kernelCarries() && mayDeferStandBy();
        path.publishCarries(carries);
        if (isStandByDeferred) {
            return;
        }
        if (carries && isStackNarrow) {
            carrier.carryPastIpStack(path.remotePeer());
        } else if (carries || !established) {
            carrier.carry(path.remotePeer(), carries);
        } else {
            carrier.standBy(path.remotePeer());
        }
    }

    private boolean kernelCarries() {
        return path.carries() || isStandByDeferred;
    }

    /**
     * Sleeve needs the neighbour's daemon, and the kernel path does not. Lost probes end the delay
     * if the silence has another cause.
     */
    private boolean mayDeferStandBy() {
        return probes != null
                && link.suspectsStalledDaemon()
                && (tunnel == null || !tunnel.lacksRules());
    }

    /** A link that has recovered is about to be chosen again. */
    private void standByIfDue() {
        if (isStandByDeferred && !link.isHealthy()) {
            carry(false);
        }
    }

    @Override
    public long deadlineNanos() {
        if (counts != null && counts.isAsked()) {
            return Long.MIN_VALUE;
        }
        long own = Math.min(inherited.atNanos(), limit.deadlineNanos());
        own = Math.min(own, mover == null ? Deadline.NEVER : mover.deadlineNanos());
        return Math.min(link.nextDeadlineNanos(), own);
    }

    @Override
    public void onTimer(long nowNanos) {
        if (inherited.fires(nowNanos) && !path.carries()) {
            carry(false);
        }
        if (counts != null) {
            counts.poll(nowNanos);
        }
        link.onTimer(nowNanos);
        if (hasReportedChanged) {
            hasReportedChanged = false;
            limit.verify(nowNanos);
        }
        limit.onTimer(nowNanos);
        if (mover != null) {
            mover.onTimer(nowNanos);
        }
        standByIfDue();
    }

    /**
     * The VXLAN device obeys the kernel's cached path MTU, which may describe another path, and
     * heartbeats do not. So they would not notice that it drops full frames.
     */
    private void checkIpStack(long nowNanos) {
        if (nowNanos < nextStackCheckNanos) {
            return;
        }
        nextStackCheckNanos = nowNanos + STACK_CHECK_NANOS;
        UdpAddress remote = path.remoteAddress();
        int reported = PathMtu.reported(state, remote);
        hasReportedChanged |= lastReported != 0 && reported != lastReported;
        lastReported = reported;
        int needed = FastMtu.underlay(limit.mtu(), tunnel != null, remote.isIpv6());
        boolean isNarrow = reported < needed && limit.isKnown();
        if (reported <= 0 || isNarrow == isStackNarrow) {
            return;
        }
        isStackNarrow = isNarrow;
        String effect =
                isNarrow
                        ? "; frames that cannot bypass the IP stack go through user space"
                        : ", which is enough again";
        LOG.log(Level.INFO, logName + "the kernel's path MTU is " + reported + effect);
        if (path.carries()) {
            carry(true);
        }
    }

    /**
     * @param succeeded whether another connection to the same neighbour has taken its place
     */
    void close(boolean succeeded) {
        if (!stopped) {
            stopped = true;
            link.stop();
            inherited.clear();
            if (mover != null) {
                mover.endSplit();
            }
            if (kernelCarries() && isStackNarrow && !succeeded) {
                // User space no longer sends to this neighbour.
                carrier.carry(path.remotePeer(), true);
            }
            isStandByDeferred = false;
            path.publishCarries(false);
            path.counters().close();
            if (direct != null) {
                direct.close();
            }
            if (!succeeded) {
                carrier.forget(path.remotePeer());
            }
            if (tunnel != null) {
                tunnel.close();
            }
        }
    }

    // --- What the link wants done.

    @Override
    public void sendHeartbeat(int length) {
        heartbeatsSent++;
        if (!carrier.isUserSpace()) {
            engine.sendHeartbeat(path, length, connectionUid);
            checkIpStack(System.nanoTime());
            return;
        }
        // Egress sends it as it does the frames. If the ring is full, egress is far behind, and the
        // link's timers ask again.
        queue.specials().offerFastHeartbeat(path.id(), length, connectionUid);
        queue.egressDoorbell().ring(state);
    }

    @Override
    public boolean isUsed() {
        return carrier.isUsed(path.remotePeer());
    }

    @Override
    public void sendControl(int tag) {
        messenger.sendControl(tag, NOTHING);
    }

    @Override
    public void established() {
        established = true;
    }

    /** Whether the path last became unhealthy because only its short heartbeats arrived. */
    boolean losesLongFrames() {
        return losesLongFrames;
    }

    @Override
    public void unhealthy(String reason) {
        losesLongFrames = link.missesOnlyFullHeartbeats();
        LOG.log(Level.INFO, logName + reason);
        messenger.unhealthy(reason);
    }

    @Override
    public void recovered() {
        LOG.log(Level.INFO, logName + "heartbeats resumed");
        messenger.recovered();
    }

    @Override
    public void remoteIp(UdpAddress ip) {
        UdpAddress address = ip.withPort(path.remoteAddress().port());
        LOG.log(Level.INFO, logName + "peer VXLAN address changed to " + address);
        path.publishRemoteAddress(address);
        carrier.neighbour(path.remotePeer(), address, path.localAddress(), tunnel != null);
    }
}
