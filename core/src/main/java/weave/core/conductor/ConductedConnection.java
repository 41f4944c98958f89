package weave.core.conductor;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import weave.core.engine.EngineQueue;
import weave.core.engine.SleeveConnection;
import weave.core.engine.TcpTunnels;
import weave.core.fastdp.FrameCounts;
import weave.core.overlay.FrameCipher;
import weave.core.overlay.OverlayRequest;
import weave.core.overlay.OverlayStatus;
import weave.core.overlay.Reachability;
import weave.core.sleeve.SleeveLayout;
import weave.core.sleeve.SpecialFrame;
import weave.core.sleeve.link.DeliveryWatch;
import weave.core.sleeve.link.SleeveLink;
import weave.core.sleeve.link.SleeveLinkActions;
import weave.core.udp.UdpAddress;
import weave.linux.call.CallState;

/**
 * Keeps one sleeve connection alive. It tells the state machine, {@link SleeveLink}, what happens,
 * and passes on what that wants done: to egress, to the connection that the agents see, and to the
 * mesh. After construction it is used on the conductor's thread only, but for {@link
 * #isEstablished}.
 */
final class ConductedConnection
        implements Conducted, SleeveLinkActions, DeliveryWatch.Actions, CountExchange.Actions {
    private static final Logger LOG = System.getLogger("weaved.sleeve");

    /** Five minutes before the hour at which a new key is wanted, in case the timer is late. */
    private static final long KEY_RENEWAL_NANOS = TimeUnit.MINUTES.toNanos(55);

    private static final long NEVER = Long.MAX_VALUE;
    private static final long KEY_RENEWAL_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The least time between two readings of the kernel's path MTU while traffic flows. */
    private static final long MTU_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final SleeveConnection sleeve;
    private final EngineQueue queue;
    private final ControlMessenger messenger;
    private final SleeveLink link;
    private final CallState state = new CallState();
    private final long connectionUid;
    private final String logName;
    private final NeighbourMtu neighbourMtu;
    private final long keyRenewalNanos;
    private long renewKeyAtNanos = NEVER;
    private volatile int ownMtu = SleeveLayout.MTU_INITIAL;
    private int loggedMtu;
    private long specialsSent;
    private long nextMtuCheckNanos = Long.MIN_VALUE;
    private long sentAtMtuCheck;

    /** {@code null} unless the neighbour responds to echoes. */
    private DeliveryWatch delivery;

    /** Checks on the control thread whether the open tunnel has ended; {@code null} without one. */
    private Runnable tunnelCheck;

    /** {@code null} unless the neighbour exchanges counts. */
    private CountExchange counts;

    /** Receives the echo replies while bulk flows use sleeve; otherwise {@code null}. */
    private Runnable bulkEcho;

    private Optional<ConductedLanes> lanes = Optional.empty();
    private long specialsReceived;
    private boolean isCarrying;

    private boolean tooBig;
    private boolean stopped;
    private volatile boolean established;
    private volatile boolean heard;

    /**
     * Called on the control thread.
     *
     * @param cipher {@code null} if frames go in clear
     * @param queue the one to which the connection belongs
     */
    ConductedConnection(
            SleeveConnection sleeve,
            OverlayRequest request,
            FrameCipher cipher,
            int timeScale,
            EngineQueue queue,
            ControlMessenger messenger) {
        this.sleeve = sleeve;
        this.queue = queue;
        this.messenger = messenger;
        connectionUid = request.connectionUid();
        logName = "sleeve ->[" + request.remotePeer() + "(" + request.nickName() + ")]: ";
        InetSocketAddress remote = request.sleeveAddress();
        sleeve.path().publishRemoteAddress(UdpAddress.of(remote));
        int tagLength = cipher == null ? 0 : cipher.sealer().tagLength();
        link = new SleeveLink(this, connectionUid, remote, sleeve.isIpv6(), tagLength, timeScale);
        neighbourMtu = new NeighbourMtu(request);
        boolean renews = cipher != null && cipher.renewsKeys();
        keyRenewalNanos = renews ? KEY_RENEWAL_NANOS / timeScale : NEVER;
    }

    /** To be called before anything else, for a neighbour that responds to echoes. */
    void watchDelivery() {
        delivery = new DeliveryWatch(this);
    }

    /** To be called before anything else, for a neighbour that exchanges counts. */
    void measureLoss() {
        counts = new CountExchange(this);
    }

    /** To be called before anything else, for a neighbour that has lanes. */
    void useLanes(LaneFactory factory, LaneLimits limits) {
        lanes = Optional.of(new ConductedLanes(factory, this, limits));
    }

    /** See {@link ConductedLanes#status}. May be called on any thread. */
    String laneStatus() {
        return lanes.map(ConductedLanes::status).orElse("");
    }

    /** See {@link LossAverage#perMille}. May be called on any thread. */
    int lossPerMille(long nowNanos) {
        return counts == null ? OverlayStatus.LOSS_UNKNOWN : counts.lossPerMille(nowNanos);
    }

    /** Without special frames, because MTU probes are meant to be lost. */
    @Override
    public Optional<CountExchange.Counts> counts() {
        long received = Math.max(0, sleeve.counters().datagramsReceived() - specialsReceived);
        FrameCounts datagrams =
                new FrameCounts(trafficSent(), received, sleeve.counters().bytesReceived());
        return Optional.of(new CountExchange.Counts(datagrams, 0, 0));
    }

    @Override
    public int id() {
        return sleeve.id();
    }

    SleeveConnection sleeve() {
        return sleeve;
    }

    long connectionUid() {
        return connectionUid;
    }

    NeighbourMtu neighbourMtu() {
        return neighbourMtu;
    }

    /** May be called on any thread. */
    MtuLimit limitCause() {
        return MtuLimit.of(sleeve.path().limit(), ownMtu, neighbourMtu.bytes());
    }

    /** May be called on any thread. */
    TcpTunnels tunnels() {
        return queue.tunnels();
    }

    /** May be called on any thread. */
    boolean isEstablished() {
        return established;
    }

    /** Whether a heartbeat has ever arrived. May be called on any thread. */
    boolean hasHeard() {
        return heard;
    }

    // --- Events from the mesh, the agents and the clock.

    void confirm(long nowNanos) {
        if (keyRenewalNanos != NEVER) {
            renewKeyAtNanos = nowNanos + keyRenewalNanos;
        }
        link.confirm(nowNanos);
    }

    /** Also called before {@link #confirm}: the MTU may have changed since the handshake. */
    void ownMtuChanged(int mtu) {
        ownMtu = mtu;
        if (neighbourMtu.hasPathLimits()) {
            messenger.sendControl(NeighbourMtu.MESSAGE, NeighbourMtu.encode(mtu));
        }
        publishBounds();
    }

    /** An equal MTU is no limit, so that containers with a larger one of their own can use it. */
    private void publishBounds() {
        int smaller = neighbourMtu.atMost(ownMtu);
        sleeve.path()
                .publishBounds(
                        link.provenMtu(), smaller < ownMtu ? smaller : SleeveLayout.MTU_INITIAL);
    }

    void repeatHeartbeat() {
        if (!established && !stopped && !sleeve.path().remoteAddress().isNone()) {
            sendHeartbeat();
        }
    }

    void control(int tag, byte[] payload, long nowNanos) {
        link.control(tag, payload, nowNanos);
        var _ = neighbourMtu.control(tag, payload);
        publishBounds();
        if (delivery != null) {
            delivery.control(tag, payload);
        }
        if (counts != null) {
            counts.control(tag, payload, nowNanos);
        }
        lanes.ifPresent(own -> own.control(tag, payload, nowNanos));
    }

    void carry(boolean carries, long nowNanos) {
        isCarrying = carries;
        if (delivery != null) {
            delivery.carry(carries, nowNanos);
        }
        updateLanes();
    }

    boolean hasEchoes() {
        return delivery != null;
    }

    boolean usesTunnel() {
        return tunnelCheck != null;
    }

    /** Carries bulk flows beside the fast datapath; {@code null} ends that. */
    void carryBulk(Runnable onEcho) {
        bulkEcho = onEcho;
        updateLanes();
    }

    void updateLanes() {
        boolean isAllowed = (isCarrying || bulkEcho != null) && tunnelCheck == null;
        lanes.filter(_ -> !stopped).ifPresent(own -> own.allow(isAllowed, System.nanoTime()));
    }

    void checkDelivery(long nowNanos) {
        if (delivery != null) {
            delivery.check(nowNanos);
        }
    }

    void tunnelOpened(Runnable check) {
        tunnelCheck = check;
        link.persist(true);
        updateLanes();
        tunnelEnded();
    }

    void tunnelEnded() {
        if (tunnelCheck != null) {
            messenger.tell(tunnelCheck);
        }
    }

    void tunnelClosed() {
        tunnelCheck = null;
        link.persist(false);
        updateLanes();
    }

    void heartbeat(long uid, UdpAddress from, int localPort, long nowNanos) {
        heard = true;
        specialsReceived++;
        link.heartbeatReceived(uid, from.toSocketAddress(), nowNanos);
        if (uid == connectionUid) {
            lanes.ifPresent(own -> own.failover().arrived(from, localPort, false, nowNanos));
        }
    }

    void fragmentationTestArrived() {
        specialsReceived++;
        link.fragmentationTestReceived();
    }

    void probeArrived(int frameLength, UdpAddress from, int localPort) {
        specialsReceived++;
        if (delivery == null || !delivery.takes(frameLength)) {
            link.probeReceived(frameLength);
            return;
        }
        boolean isReply = frameLength == DeliveryWatch.ECHO_REPLY_LENGTH;
        lanes.ifPresent(own -> own.failover().arrived(from, localPort, isReply, System.nanoTime()));
        if (isReply && bulkEcho != null) {
            bulkEcho.run();
        }
    }

    /**
     * Ends the connection before its last key is in use. The mesh makes a new one, with new keys.
     */
    void keysSpent() {
        link.sendFailed("the encryption keys of this connection are exhausted");
    }

    void longDatagramSent() {
        link.longDatagramSent(System.nanoTime());
        lanes.ifPresent(own -> own.longDatagramSent(System.nanoTime()));
    }

    /**
     * Notes that a datagram was too big for the link. The kernel is asked for its MTU once per duty
     * cycle, however many were.
     */
    void tooBig() {
        tooBig = true;
    }

    @Override
    public long deadlineNanos() {
        long own = Math.min(renewKeyAtNanos, delivery == null ? NEVER : delivery.deadlineNanos());
        own = Math.min(own, lanes.isPresent() ? lanes.get().deadlineNanos() : NEVER);
        boolean isDue = tooBig || counts != null && counts.isAsked();
        return isDue ? Long.MIN_VALUE : Math.min(link.nextDeadlineNanos(), own);
    }

    @Override
    public void onTimer(long nowNanos) {
        if (counts != null) {
            counts.poll(isCarrying, nowNanos);
        }
        if (tooBig) {
            tooBig = false;
            askPathMtu(nowNanos);
        }
        if (nextMtuCheckNanos <= nowNanos && trafficSent() > sentAtMtuCheck) {
            nextMtuCheckNanos = nowNanos + MTU_CHECK_NANOS;
            sentAtMtuCheck = trafficSent();
            link.checkReportedMtu(nowNanos);
        }
        if (renewKeyAtNanos <= nowNanos) {
            renewKey(nowNanos);
        }
        link.onTimer(nowNanos);
        publishBounds();
        if (delivery != null) {
            delivery.onTimer(nowNanos);
        }
        lanes.ifPresent(own -> own.onTimer(nowNanos));
    }

    private void renewKey(long nowNanos) {
        boolean asked = queue.specials().offerNewKey(sleeve.id());
        queue.egressDoorbell().ring(state);
        lanes.filter(_ -> asked).ifPresent(ConductedLanes::renewKeys);
        renewKeyAtNanos = nowNanos + (asked ? keyRenewalNanos : KEY_RENEWAL_AGAIN_NANOS);
    }

    private void askPathMtu(long nowNanos) {
        int pathMtu = PathMtu.ofLink(state, sleeve.path().remoteAddress());
        if (pathMtu > 0) {
            link.pathMtu(pathMtu, nowNanos);
        } else {
            LOG.log(Level.DEBUG, logName + "cannot read the path MTU, errno " + -pathMtu);
        }
    }

    void close() {
        if (!stopped) {
            stopped = true;
            link.stop();
            lanes.ifPresent(ConductedLanes::close);
            sleeve.counters().close();
        }
    }

    // --- What the link wants done.

    @Override
    public void sendHeartbeat() {
        special(SleeveLayout.DF, SpecialFrame.HEARTBEAT_LENGTH);
    }

    /** Leaves from the main port, although lane 0 may be using another. */
    void sendMainHeartbeat() {
        specialsSent++;
        int length = SpecialFrame.HEARTBEAT_LENGTH;
        queue.specials().offerFromMainPort(sleeve.id(), SleeveLayout.DF, length, connectionUid);
        queue.egressDoorbell().ring(state);
    }

    @Override
    public void sendFragmentationTest() {
        special(SleeveLayout.NON_DF, SpecialFrame.FRAGMENTATION_TEST_LENGTH);
    }

    @Override
    public void sendProbe(int frameLength) {
        special(SleeveLayout.DF, frameLength);
    }

    @Override
    public int reportedPathMtu() {
        return PathMtu.reported(state, sleeve.path().remoteAddress());
    }

    @Override
    public void awaitLongDatagram() {
        sleeve.path().awaitLongDatagram();
    }

    @Override
    public void sendSpecial(int frameLength) {
        special(SleeveLayout.DF, frameLength);
    }

    @Override
    public long trafficSent() {
        return sleeve.counters().datagramsSent() - specialsSent;
    }

    /** Of lane 0, which the echoes test: other lanes must not vouch for it. */
    @Override
    public long datagramsReceived() {
        return sleeve.datagramsReceived();
    }

    @Override
    public void reachability(Reachability reached) {
        messenger.reachability(reached);
    }

    private void special(int path, int frameLength) {
        specialsSent++;
        // If the ring is full, egress is far behind, and the link's timers ask again.
        queue.specials().offer(sleeve.id(), path, frameLength, connectionUid);
        queue.egressDoorbell().ring(state);
    }

    @Override
    public void sendControl(int tag, byte[] payload) {
        messenger.sendControl(tag, payload);
    }

    @Override
    public void established() {
        established = true;
        messenger.established();
    }

    @Override
    public void failed(String reason) {
        messenger.failed(reason);
    }

    @Override
    public void remoteAddress(InetSocketAddress address) {
        UdpAddress next = UdpAddress.of(address);
        if (!sleeve.path().remoteAddress().isNone()) {
            // A neighbour whose main flow fails tries many ports.
            boolean isLane = lanes.filter(own -> own.failover().isOnUsualHost(next)).isPresent();
            LOG.log(
                    isLane ? Level.DEBUG : Level.INFO,
                    logName + "peer UDP address changed to " + next);
        }
        lanes.ifPresentOrElse(
                own -> own.remoteAddress(next), () -> sleeve.path().publishRemoteAddress(next));
    }

    @Override
    public void mtuChanged(int innerMtu, int maxPayload) {
        if (innerMtu != loggedMtu) {
            loggedMtu = innerMtu;
            LOG.log(Level.INFO, logName + "effective MTU is " + innerMtu);
        }
        sleeve.path().publishLimits(innerMtu, maxPayload);
        lanes.ifPresent(own -> own.update(System.nanoTime()));
    }

    @Override
    public void fragmentationWorks(boolean works) {
        lanes.ifPresentOrElse(
                own -> own.failover().fragmentationWorks(works),
                () -> sleeve.path().publishFragments(works));
    }

    void warn(String message) {
        LOG.log(Level.WARNING, logName + message);
    }
}
