package weave.core.conductor;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongSupplier;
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
import weave.core.sleeve.link.LaneWatch;
import weave.core.udp.LaneSocket;
import weave.core.udp.UdpAddress;
import weave.linux.call.CallState;

/**
 * The further lanes of one sleeve connection. It creates them when either end first needs them,
 * gives them sockets while {@link LaneDemand} wants them, and publishes those that {@link
 * LaneWatch} has proved. Used on the conductor's thread, but for {@link #status}.
 */
final class ConductedLanes implements LaneWatch.Actions {
    private final SleeveConnection main;
    private final int count;
    private final Engine engine;
    private final ControlMessenger messenger;
    private final LaneFactory factory;
    private final LongSupplier trafficSent;
    private final LaneWatch watch;
    private final LaneDemand demand = new LaneDemand(System.nanoTime());
    private final Deadline sample = new Deadline();
    private final CallState state = new CallState();

    /** From lane 1; empty until they are created. */
    private List<SleeveConnection> lanes = List.of();

    private boolean isCreating;
    private boolean isAllowed;
    private int publishedLanes;
    private int publishedClasses;

    /** The lanes on which the neighbour has received something under their present key. */
    private int heard;

    private int keysDue;
    private volatile String status = "";

    ConductedLanes(LaneFactory factory, LongSupplier trafficSent) {
        this.factory = factory;
        main = factory.main();
        count = factory.count();
        engine = factory.engine();
        messenger = factory.messenger();
        this.trafficSent = trafficSent;
        watch = new LaneWatch(this, count);
    }

    /** The lanes in use, such as {@code 15/16}; empty while none is wanted. For any thread. */
    String status() {
        return status;
    }

    /** Sets whether sleeve carries the frames over UDP. */
    void allow(boolean allowed, long nowNanos) {
        isAllowed = allowed;
        update(nowNanos);
    }

    void remoteAddressChanged() {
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
            messenger.sendControl(LaneControl.REPORT, respond(payload));
        } else if (tag == LaneControl.REPORT) {
            watch.report(payload, nowNanos);
            heard |= watch.usable();
            update(nowNanos);
        }
    }

    private byte[] respond(byte[] request) {
        if (!Arrays.equals(request, LaneControl.request(main.path().remoteAddress(), own()))) {
            return new byte[0];
        }
        create();
        int[] longest = new int[count];
        for (int lane = 1; lane <= lanes.size(); lane++) {
            longest[lane] = lane(lane).takeLongestReceived();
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
        return Math.min(watch.deadlineNanos(), sample.atNanos());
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
        update(nowNanos);
    }

    /** Follows the demand, the proofs and the path's MTU. */
    void update(long nowNanos) {
        if (isAllowed && demand.isDue(nowNanos)) {
            demand.sample(traffic(), nowNanos);
        }
        int classes = isAllowed ? demand.classes(nowNanos) : 0;
        watch.want(classes != 0, main.path().maxPayload(), nowNanos);
        if (classes != publishedClasses || watch.usable() != publishedLanes) {
            publishedClasses = classes;
            publishedLanes = watch.usable();
            main.path().publishLaneKeys(publishedLanes == 0 ? null : keys());
            if (classes == 0) {
                releaseSockets();
            }
        }
        String inUse = classes == 0 ? "" : 1 + Integer.bitCount(publishedLanes) + "/" + count;
        status = watch.isBehindNat() ? inUse + " (NAT)" : inUse;
    }

    private LaneDemand.Traffic traffic() {
        long tcp = main.bulkSent(FlowHash.TCP);
        long other = main.bulkSent(FlowHash.OTHER);
        long received = 0;
        for (SleeveConnection lane : lanes) {
            tcp += lane.bulkSent(FlowHash.TCP);
            other += lane.bulkSent(FlowHash.OTHER);
            received += lane.bytesReceived();
        }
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
        lanes.forEach(connection -> replaceSocket(connection.lane(), null));
    }

    private void replaceSocket(Lane lane, LaneSocket next) {
        LaneSocket old = lane.socket();
        lane.publishSocket(next);
        if (old != null) {
            engine.laneSockets().give(old);
        }
    }

    void close() {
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

    private boolean sendProbe(SleeveConnection connection) {
        Lane lane = connection.lane();
        if (lane.socket() == null) {
            lane.publishSocket(engine.laneSockets().take());
        }
        if (lane.socket() == null) {
            return false;
        }
        EngineQueue queue = engine.queueOf(connection.key());
        boolean isOffered =
                queue.specials().offer(connection.id(), SleeveLayout.DF, main.fullFrameLength(), 0);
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

    /** The new socket is taken first, so that it is another one. */
    @Override
    public void failed(int failed) {
        for (int left = failed; left != 0; left &= left - 1) {
            replaceSocket(lane(Integer.numberOfTrailingZeros(left)), engine.laneSockets().take());
        }
    }

    @Override
    public long trafficSent() {
        return trafficSent.getAsLong();
    }
}
