package weave.core.conductor;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import weave.core.engine.Engine;
import weave.core.engine.EngineQueue;
import weave.core.engine.Lane;
import weave.core.engine.SleeveConnection;
import weave.core.frame.FlowHash;
import weave.core.sleeve.LaneNames;
import weave.core.sleeve.SleeveLayout;
import weave.core.sleeve.link.Deadline;
import weave.core.sleeve.link.LaneControl;
import weave.core.sleeve.link.LaneDemand;
import weave.core.sleeve.link.LaneFailover;
import weave.core.sleeve.link.LaneWatch;
import weave.core.udp.LaneSocket;
import weave.core.udp.LaneSockets;
import weave.core.udp.UdpAddress;
import weave.linux.call.CallState;

/**
 * The further lanes of one sleeve connection. It creates them when either end first needs them,
 * gives them sockets while {@link LaneDemand} wants them, and publishes those that {@link
 * LaneWatch} has proved. It ends them when they compete with their connection for a firewall's
 * states. Used on the conductor's thread, but for {@link #status}.
 */
final class ConductedLanes implements LaneWatch.Actions {
    /** How long the neighbour is taken to have lanes after they were last heard. */
    private static final long NEIGHBOUR_LANES_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final SleeveConnection main;
    private final int count;
    private final Engine engine;
    private final ControlMessenger messenger;
    private final LaneFactory factory;
    private final ConductedConnection connection;
    private final LaneLimits limits;
    private final ConductedFailover failover;
    private final LaneWatch watch;
    private final LaneDemand demand = new LaneDemand(System.nanoTime());
    private final Deadline sample = new Deadline();
    private final CallState state = new CallState();

    /** From lane 1; empty until they are created. */
    private List<SleeveConnection> lanes = List.of();

    private boolean isCreating;
    private boolean isAllowed;

    /** Whether a lane has ever worked towards the neighbour's present IP address. */
    private boolean hasWorked;

    /** Whether the main flow has been in doubt since the last report, which delays TCP too. */
    private boolean wasPathDown;

    private long neighbourLanesUntil = Long.MIN_VALUE;
    private int publishedLanes;
    private int publishedClasses;

    /** The lanes on which the neighbour has received something under their present key. */
    private int heard;

    private int keysDue;
    private volatile String status = "";

    ConductedLanes(LaneFactory factory, ConductedConnection connection, LaneLimits limits) {
        this.factory = factory;
        main = factory.main();
        count = factory.count();
        engine = factory.engine();
        messenger = factory.messenger();
        this.connection = connection;
        this.limits = limits;
        failover = new ConductedFailover(connection, this, engine);
        watch = new LaneWatch(this, count);
    }

    ConductedFailover failover() {
        return failover;
    }

    /**
     * The lanes in use, such as {@code 15/16}, and why there are no more; empty while none is
     * wanted and the path is not limited. For any thread.
     */
    String status() {
        return status;
    }

    /** Sets whether sleeve carries the frames over UDP. */
    void allow(boolean allowed, long nowNanos) {
        isAllowed = allowed;
        update(nowNanos);
    }

    /** Takes the source of the neighbour's last heartbeat. */
    void remoteAddress(UdpAddress address) {
        if (!failover.isOnUsualHost(address)) {
            hasWorked = false;
            neighbourLanesUntil = Long.MIN_VALUE;
        }
        failover.remoteAddress(address);
        watch.restart();
        update(System.nanoTime());
    }

    /** Bulk traffic may have begun, so the next sample is taken soon. */
    void longDatagramSent(long nowNanos) {
        update(nowNanos);
        if (publishedClasses == 0) {
            sample.set(nowNanos + LaneDemand.SAMPLE_NANOS);
        }
    }

    void control(int tag, byte[] payload, long nowNanos) {
        if (tag == LaneControl.REQUEST) {
            messenger.sendControl(LaneControl.REPORT, respond(payload, nowNanos));
            update(nowNanos);
        } else if (tag == LaneControl.REPORT) {
            watch.report(payload, nowNanos);
            heard |= watch.usable();
            wasPathDown = false;
            if (watch.usable() != 0) {
                hasWorked = true;
                failover.confirmAddress();
            }
            update(nowNanos);
        }
    }

    private byte[] respond(byte[] request, long nowNanos) {
        if (limit().isPresent() || failover.machine().isBorrowing()) {
            return LaneControl.refusal();
        }
        if (!Arrays.equals(request, LaneControl.request(failover.ofHeartbeats(), own()))) {
            return new byte[0];
        }
        failover.confirmAddress();
        create();
        int[] longest = new int[count];
        for (int lane = 1; lane <= lanes.size(); lane++) {
            longest[lane] = lane(lane).takeLongestReceived();
        }
        if (factory.hasFailover() && Arrays.stream(longest).anyMatch(length -> length > 0)) {
            neighbourLanesUntil = nowNanos + NEIGHBOUR_LANES_NANOS;
        }
        return LaneControl.report(longest);
    }

    private UdpAddress own() {
        return main.localAddress().withPort(engine.port());
    }

    private void create() {
        if (!isCreating) {
            isCreating = true;
            factory.create(created -> {
                lanes = created;
                lanes.forEach(engine::add);
            });
        }
    }

    private Lane lane(int number) {
        return lanes.get(number - 1).lane();
    }

    /** A receiver cannot skip a key, so a lane that has not been heard keeps its own. */
    void renewKeys() {
        keysDue |= heard;
        heard = 0;
    }

    long deadlineNanos() {
        long own = Math.min(watch.deadlineNanos(), sample.atNanos());
        return Math.min(own, failover.machine().deadlineNanos());
    }

    /** Also called for the connection's other timers, at least once a second while it carries. */
    void onTimer(long nowNanos) {
        var _ = sample.fires(nowNanos);
        for (int left = keysDue; left != 0; left &= left - 1) {
            SleeveConnection lane = lanes.get(Integer.numberOfTrailingZeros(left) - 1);
            EngineQueue queue = engine.queueOf(lane.key());
            if (queue.specials().offerNewKey(lane.id())) {
                keysDue &= ~Integer.lowestOneBit(left);
            }
            queue.egressDoorbell().ring(state);
        }
        update(nowNanos);
        watch.onTimer(nowNanos);
        failover.machine().onTimer(nowNanos);
        update(nowNanos);
    }

    /** Follows the demand, the proofs and the path's MTU. */
    void update(long nowNanos) {
        if (isAllowed && demand.isDue(nowNanos)) {
            if (engine.queues().size() > 1) {
                demand.sampleSmall(
                        sum(lane -> lane.sent().small()),
                        sum(lane -> lane.sent().backlogged()),
                        nowNanos);
            }
            demand.sample(traffic(), nowNanos);
        }
        int classes = isAllowed ? demand.classes(nowNanos) : 0;
        boolean isWanted = classes != 0;
        LaneFailover mainFlow = failover.machine();
        wasPathDown |= mainFlow.isActive();
        Optional<LaneLimits.Cause> limit = limit();
        if (limit.isPresent() || mainFlow.isActive()) {
            classes = 0;
        }
        boolean hasLanes = (classes != 0 && hasWorked) || nowNanos < neighbourLanesUntil;
        mainFlow.watch(hasLanes, nowNanos);
        watch.want(classes != 0, main.path().maxPayload(), nowNanos);
        if (classes != publishedClasses || watch.usable() != publishedLanes) {
            publishedClasses = classes;
            publishedLanes = watch.usable();
            main.path().publishLaneKeys(publishedLanes == 0 ? null : keys());
            if (classes == 0) {
                releaseSockets();
            }
        }
        String reason =
                limit.map(cause -> " (reduced: " + cause.text() + ")").orElseGet(this::obstacle);
        boolean isShown = isWanted || limit.isPresent();
        status = isShown ? 1 + Integer.bitCount(publishedLanes) + "/" + count + reason : "";
    }

    private String obstacle() {
        if (watch.isRefused() || failover.isNeighbourBorrowing()) {
            return " (reduced: the peer suspects that a firewall limits states)";
        }
        if (watch.hasLostAll()) {
            return " (reduced: other source ports fail; does a firewall filter or limit them?)";
        }
        return watch.isBehindNat() ? " (NAT)" : "";
    }

    private Optional<LaneLimits.Cause> limit() {
        return limits.of(main.localAddress(), main.path().remoteAddress());
    }

    void reduce(LaneLimits.Cause cause) {
        if (limits.add(main.localAddress(), main.path().remoteAddress(), cause)) {
            connection.warn("using one lane from now on: " + cause.text());
        }
    }

    /** Stops the lanes, and hands their sockets over. */
    List<LaneSocket> takeSockets() {
        main.path().publishLaneKeys(null);
        List<LaneSocket> sockets =
                lanes.stream().map(one -> one.lane().socket()).filter(Objects::nonNull).toList();
        lanes.forEach(one -> one.lane().publishSocket(null));
        return sockets;
    }

    /** An older neighbour would not read there, and replies only make its states last longer. */
    int[] neighbourPorts() {
        return lanes.stream()
                .filter(_ -> factory.hasFailover())
                .mapToInt(one -> one.lane().remotePort())
                .filter(port -> port != 0)
                .toArray();
    }

    /** On all lanes but the first. */
    long datagramsReceived() {
        long sum = 0;
        for (SleeveConnection lane : lanes) {
            sum += lane.datagramsReceived();
        }
        return sum;
    }

    private long sum(ToLongFunction<SleeveConnection> counter) {
        return counter.applyAsLong(main) + lanes.stream().mapToLong(counter).sum();
    }

    private LaneDemand.Traffic traffic() {
        long tcp = sum(lane -> lane.sent().bulkBytes(FlowHash.TCP));
        long other = sum(lane -> lane.sent().bulkBytes(FlowHash.OTHER));
        long received = lanes.stream().mapToLong(SleeveConnection::bytesReceived).sum();
        return new LaneDemand.Traffic(tcp, other, main.counters().bytesSent(), received);
    }

    /** A bucket keeps its lane while that is usable; the others share the usable ones. */
    private long[] keys() {
        int usable = publishedLanes | 1;
        int[] numbers = BitSet.valueOf(new long[] {usable}).stream().toArray();
        long[] keys = new long[FlowHash.CLASSES * FlowHash.BUCKETS];
        for (int i = 0; i < keys.length; i++) {
            int bucket = i % FlowHash.BUCKETS;
            int own = bucket * count / FlowHash.BUCKETS;
            int lane = (usable & 1 << own) != 0 ? own : numbers[bucket % numbers.length];
            boolean isSpread = (publishedClasses & 1 << i / FlowHash.BUCKETS) != 0;
            keys[i] = LaneNames.of(main.remotePeer(), isSpread ? lane : 0);
        }
        return keys;
    }

    private void releaseSockets() {
        lanes.forEach(one -> replaceSocket(one.lane(), null));
    }

    private void replaceSocket(Lane lane, LaneSocket next) {
        LaneSocket old = lane.socket();
        lane.publishSocket(next);
        if (old != null) {
            engine.laneSockets().give(old);
        }
    }

    void close() {
        failover.machine().reset();
        main.path().publishLaneKeys(null);
        releaseSockets();
        lanes.forEach(engine::remove);
    }

    // --- What the watch wants done.

    @Override
    public void request() {
        messenger.sendControl(
                LaneControl.REQUEST, LaneControl.request(own(), main.path().remoteAddress()));
    }

    @Override
    public int probe(int wanted) {
        create();
        int probed = 0;
        for (int number = 1; number <= lanes.size(); number++) {
            if ((wanted & 1 << number) != 0 && sendProbe(lanes.get(number - 1))) {
                probed |= 1 << number;
            }
        }
        return probed;
    }

    private boolean sendProbe(SleeveConnection further) {
        Lane lane = further.lane();
        if (lane.socket() == null) {
            lane.publishSocket(engine.laneSockets().take());
        }
        if (lane.socket() == null) {
            return false;
        }
        EngineQueue queue = engine.queueOf(further.key());
        boolean isOffered =
                queue.specials().offer(further.id(), SleeveLayout.DF, main.fullFrameLength(), 0);
        queue.egressDoorbell().ring(state);
        return isOffered;
    }

    @Override
    public int[] takeLongestSent() {
        int[] longest = new int[count];
        for (int lane = 1; lane <= lanes.size(); lane++) {
            longest[lane] = lane(lane).takeLongestSent();
        }
        return longest;
    }

    /**
     * The new socket is taken first, so that it is another one. While other lanes work it is not
     * from the pool, whose ports may be those that have just failed.
     */
    @Override
    public void failed(int failed) {
        for (int left = failed; left != 0; left &= left - 1) {
            LaneSockets pool = engine.laneSockets();
            LaneSocket next = watch.usable() == 0 ? pool.take() : pool.takeUnused();
            replaceSocket(lane(Integer.numberOfTrailingZeros(left)), next);
        }
    }

    @Override
    public void reportsStalled() {
        if (hasWorked && !wasPathDown) {
            reduce(LaneLimits.Cause.CONTROL);
        }
    }

    @Override
    public void newPortsRefused() {
        reduce(LaneLimits.Cause.REFUSED_PORTS);
    }

    @Override
    public long trafficSent() {
        return connection.trafficSent();
    }
}
