package weave.core.engine;

import java.util.List;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.Agent;
import weave.core.control.ForwardingSnapshot;
import weave.core.control.ForwardingTable;
import weave.core.fastdp.UpcallPort;
import weave.core.fastdp.VxlanSocket;
import weave.core.forward.ArpTables;
import weave.core.forward.MacTables;
import weave.core.frame.Ethernet;
import weave.core.sleeve.RecordHandler;
import weave.core.sleeve.SleeveDecoder;
import weave.core.sleeve.SleeveLayout;
import weave.core.sleeve.SpecialFrame;
import weave.core.udp.DatagramSource;
import weave.core.udp.SourceAddress;
import weave.linux.call.CallState;

/**
 * Moves frames from the wire to the containers. Each duty cycle takes batches of datagrams, finds
 * out which neighbour has sent each, and opens it. For every frame in it, it learns where the
 * sender lives, decides, and delivers the frame or passes it on ({@link Arrivals}). Further
 * segments of the same flow in a message share that decision ({@link SegmentRun}).
 *
 * <p>Where no kernel takes frames out of VXLAN, {@link VxlanReader} does. Last come the frames that
 * a kernel datapath leaves to user space ({@link UpcallReader}).
 */
public final class IngressAgent implements Agent, RecordHandler {
    private static final int NO_PORT = -1;

    private final CallState state;
    private final DatagramSource[] sources;

    /** What handles the frames of each source, in the order of {@link #sources}. */
    private final Arrivals[] arrivalsOf;

    private final ForwardingTable routes;
    private final Connections<SleeveConnection> connections;
    private final List<Connections<SleeveConnection>> connectionsOfAll;
    private final int queue;
    private final MacTables macs;
    private final ArpTables arps;
    private final HandOver handOver;

    /**
     * The way to the ingresses of other queues; {@code null} if all that arrives is for this queue.
     */
    private final HandOver toIngresses;

    /**
     * Reads what a kernel datapath leaves to user space; {@code null} if there is none, or another
     * queue reads it.
     */
    private final UpcallReader upcalls;

    /** Opens a message's datagrams at once; {@code null} if each is opened when it is decoded. */
    private final ExpectedBoxes boxes;

    /** Takes frames out of VXLAN; {@code null} if none comes in datagrams. */
    private final VxlanReader vxlan;

    /** The port at which VXLAN comes in datagrams, or {@link #NO_PORT}. */
    private final int vxlanPort;

    private final SegmentRun run;
    private final EventRing events;
    private final Doorbell conductor;
    private final DataplaneCounters counters;

    // The state of this duty cycle.
    private Connections.Table<SleeveConnection> table;
    private ForwardingSnapshot snapshot;
    private long nowNanos;
    private long sweptNanos;

    // The batch at hand.
    private DatagramSource receiver;
    private MutableDirectBuffer buffer;
    private Arrivals arrivals;

    /** The queue whose socket has received the batch. */
    private int arrivalQueue;

    // The datagram at hand.
    private SleeveConnection connection;
    private final SourceAddress source = new SourceAddress();
    private int localPort;
    private int outerClass;
    private boolean isLaneProbe;

    IngressAgent(AgentParts parts) {
        state = parts.ingressState();
        sources = parts.sources().toArray(DatagramSource[]::new);
        arrivalsOf = new Arrivals[sources.length];
        for (int i = 0; i < sources.length; i++) {
            arrivalsOf[i] = new Arrivals(parts, sources[i].memory(), false);
        }
        routes = parts.routes();
        connections = parts.connections();
        macs = parts.macs();
        arps = parts.arps();
        handOver = parts.fromIngress();
        connectionsOfAll = parts.connectionsOfAll();
        queue = handOver.queue();
        toIngresses = parts.toIngresses();
        boxes = parts.boxes();
        events = parts.events();
        conductor = parts.conductorDoorbell();
        counters = parts.counters();
        run = new SegmentRun(counters);
        upcalls = parts.vxlan() instanceof UpcallPort port ? new UpcallReader(parts, port) : null;
        vxlan = parts.vxlan() instanceof VxlanSocket ? new VxlanReader(parts) : null;
        vxlanPort = parts.vxlan() instanceof VxlanSocket socket ? socket.port() : NO_PORT;
        snapshot = routes.currentAcquire();
        sweptNanos = System.nanoTime();
    }

    @Override
    public int doWork() {
        nowNanos = System.nanoTime();
        table = connections.currentAcquire();
        refreshSnapshot();
        if (vxlan != null) {
            vxlan.begin(snapshot, nowNanos);
        }
        int received = 0;
        for (int i = 0; i < sources.length; i++) {
            received += take(i);
        }
        if (upcalls != null) {
            received += upcalls.doWork(snapshot, nowNanos);
        }
        handOver.flush();
        if (toIngresses != null) {
            toIngresses.flush();
        }
        sweepMacs();
        return received;
    }

    /** Takes a batch of datagrams from one source. */
    private int take(int number) {
        receiver = sources[number];
        buffer = receiver.memory().buffer();
        arrivals = arrivalsOf[number];
        arrivals.begin(snapshot, nowNanos);
        int received = receiver.receive();
        arrivalQueue = receiver instanceof HandedOverDatagrams from ? from.queue() : queue;
        for (int i = 0; i < received; i++) {
            if (toIngresses == null || !isForAnother(i)) {
                accept(i);
            }
        }
        arrivals.flush();
        return received;
    }

    /**
     * Whether a message was for another queue, to which its datagrams have been handed over. One
     * that was handed over here goes on if its lane has moved since.
     */
    private boolean isForAnother(int index) {
        int offset = receiver.offset(index);
        int end = offset + receiver.length(index);
        int segmentLength = Math.min(receiver.segmentLength(index), end - offset);
        if (segmentLength < SleeveLayout.NAME_LENGTH) {
            return false;
        }
        receiver.source(index, source);
        int port = receiver.destinationPort(index);
        int owner =
                port == vxlanPort
                        ? ownerOfVxlan(segmentLength < end - offset)
                        : ownerOfLane(offset);
        if (owner == queue) {
            return false;
        }
        int trafficClass = receiver.trafficClass(index);
        for (int at = offset; at < end; at += segmentLength) {
            int length = Math.min(segmentLength, end - at);
            counters.increment(
                    toIngresses.datagram(owner, source, port, trafficClass, buffer, at, length)
                            ? DataplaneCounter.DATAGRAMS_HANDED_OVER
                            : DataplaneCounter.DATAGRAM_HAND_OVER_OVERFLOW);
        }
        return true;
    }

    /** VXLAN has no state that needs an owner, so joined datagrams are not worth the copy. */
    private int ownerOfVxlan(boolean isJoined) {
        return isJoined || arrivalQueue != queue
                ? queue
                : toIngresses.ownerOf(vxlan.neighbourAt(source));
    }

    private int ownerOfLane(int offset) {
        SleeveConnection lane = lookUp(SleeveLayout.senderName(buffer, offset));
        return lane == null ? queue : lane.owner().resolve(queue);
    }

    private SleeveConnection lookUp(long sender) {
        return toIngresses == null
                ? table.byNeighbour(sender)
                : connectionsOfAll
                        .get(toIngresses.ownerOf(sender))
                        .currentAcquire()
                        .byNeighbour(sender);
    }

    /** The sender's lane; {@code null} unless this ingress may use its decoder. */
    private SleeveConnection ownLane(long sender) {
        SleeveConnection lane = lookUp(sender);
        if (lane == null || toIngresses == null) {
            return lane;
        }
        if (!lane.owner().is(queue)) {
            return null;
        }
        if (boxes != null) {
            boxes.serve(lane.opener());
        }
        return lane;
    }

    private void refreshSnapshot() {
        ForwardingSnapshot next = routes.currentAcquire();
        if (next != snapshot) {
            snapshot = next;
            macs.remote().forgetUnknown(next);
        }
    }

    /** Takes one message, which may hold many datagrams of one sender. */
    private void accept(int index) {
        receiver.source(index, source);
        outerClass = receiver.trafficClass(index);
        localPort = receiver.destinationPort(index);
        boolean isVxlan = localPort == vxlanPort;
        int segmentLength = receiver.segmentLength(index);
        int offset = receiver.offset(index);
        int end = offset + receiver.length(index);
        counters.add(DataplaneCounter.BYTES_RECEIVED, end - offset);
        if (boxes != null) {
            expect(isVxlan, offset, end - offset, segmentLength);
        }
        connection = null;
        int datagrams = 0;
        do {
            int length = Math.min(segmentLength, end - offset);
            datagrams++;
            if (isVxlan) {
                vxlan.accept(arrivals, buffer, source, outerClass, offset, length);
            } else {
                accept(offset, length);
            }
            offset += length;
        } while (offset < end);
        run.end();
        counters.add(DataplaneCounter.DATAGRAMS_RECEIVED, datagrams);
    }

    /** Opens what the neighbour that the first datagram names has sealed, if that is worth it. */
    private void expect(boolean isVxlan, int offset, int length, int segmentLength) {
        boxes.forget();
        if (isVxlan || segmentLength < SleeveLayout.NAME_LENGTH) {
            return;
        }
        long neighbour = SleeveLayout.senderName(buffer, offset);
        SleeveConnection expected = ownLane(neighbour);
        if (expected != null) {
            boxes.open(expected.opener(), neighbour, buffer, offset, length, segmentLength);
        }
    }

    private void accept(int offset, int length) {
        if (length < SleeveLayout.NAME_LENGTH) {
            counters.increment(DataplaneCounter.RECEIVE_TOO_SHORT);
            return;
        }
        long sender = SleeveLayout.senderName(buffer, offset);
        if (connection == null || connection.key() != sender) {
            connection = ownLane(sender);
        }
        if (connection == null || !connection.receivesFrom(source)) {
            counters.increment(DataplaneCounter.RECEIVE_NO_CONNECTION);
            return;
        }
        isLaneProbe = false;
        SleeveDecoder decoder = connection.decoder();
        int result = decoder.open(buffer, offset, length);
        if (result != SleeveDecoder.OK) {
            account(result, length);
            return;
        }
        if (toIngresses != null) {
            connection.owner().arrivedAt(arrivalQueue);
        }
        if (!run.extend(connection, outerClass, buffer, offset, length)) {
            account(decoder.deliver(buffer, offset, length, this), length);
        }
    }

    private void account(int result, int length) {
        switch (result) {
            case SleeveDecoder.TOO_SHORT -> counters.increment(DataplaneCounter.RECEIVE_TOO_SHORT);
            case SleeveDecoder.FORGED -> counters.increment(DataplaneCounter.RECEIVE_FORGED);
            case SleeveDecoder.REPLAYED -> counters.increment(DataplaneCounter.RECEIVE_REPLAYED);
            case SleeveDecoder.OK -> count(length);
            default -> counters.increment(DataplaneCounter.RECEIVE_MALFORMED);
        }
    }

    /** A lane is proved only by datagrams from its own port whose frames would be accepted. */
    private void count(int length) {
        if (!isLaneProbe) {
            connection.countReceived(1, length);
        }
        if (connection.lane() != null
                && source.port() != connection.path().remoteAddress().port()
                && connection.acceptsFramesFrom(source)) {
            connection.lane().received(length, source.port());
        }
    }

    @Override
    public void onRecord(
            long sourcePeer,
            long destinationPeer,
            MutableDirectBuffer datagram,
            int offset,
            int length) {
        if (length < Ethernet.HEADER_LENGTH) {
            counters.increment(DataplaneCounter.RECEIVE_BAD_FRAME);
            return;
        }
        if (SpecialFrame.isSpecial(buffer, offset, length)) {
            onSpecial(sourcePeer, destinationPeer, offset, length);
            return;
        }
        if (!connection.acceptsFramesFrom(source)) {
            counters.increment(DataplaneCounter.RECEIVE_NO_CONNECTION);
            return;
        }
        if (!connection.decapsulate(outerClass, buffer, offset, length)) {
            counters.increment(DataplaneCounter.RECEIVE_CE_NOT_ECT);
            return;
        }
        boolean partial = connection.leavesChecksums() && SleeveLayout.isMarkedPartial(sourcePeer);
        long entered = partial ? SleeveLayout.unmarked(sourcePeer) : sourcePeer;
        arrivals.accept(entered, destinationPeer, offset, length, partial);
        run.begin(arrivals, connection, sourcePeer, destinationPeer);
    }

    private void onSpecial(long sourcePeer, long destinationPeer, int offset, int length) {
        if (sourcePeer != connection.remotePeer()
                || destinationPeer != snapshot.self()
                || source.isNone()) {
            counters.increment(DataplaneCounter.RECEIVE_BAD_SPECIAL);
            return;
        }
        // Whatever its length, so that no lane moves the neighbour's address or proves lane 0.
        isLaneProbe = connection.lane() != null;
        if (isLaneProbe) {
            return;
        }
        boolean offered =
                switch (SpecialFrame.kind(length)) {
                    case SpecialFrame.HEARTBEAT ->
                            event(
                                    EventRing.HEARTBEAT,
                                    length,
                                    SpecialFrame.connectionUid(buffer, offset));
                    case SpecialFrame.FRAGMENTATION_TEST ->
                            !SpecialFrame.isIntact(buffer, offset, length)
                                    || event(EventRing.FRAGMENTATION_TEST, length, 0);
                    default -> event(EventRing.PROBE, length, 0);
                };
        if (!offered) {
            counters.increment(DataplaneCounter.EVENT_OVERFLOW);
        }
    }

    private boolean event(int type, int length, long connectionUid) {
        if (!events.offerSpecial(type, connection.id(), length, connectionUid, source, localPort)) {
            return false;
        }
        conductor.ring(state);
        return true;
    }

    private void sweepMacs() {
        if (nowNanos - sweptNanos > Limits.MAC_SWEEP_NANOS) {
            sweptNanos = nowNanos;
            macs.remote().forgetOlder(nowNanos, Limits.MAC_AGE_NANOS_MAX);
            arps.sweepRemote(nowNanos);
        }
    }

    void close() {
        for (Arrivals each : arrivalsOf) {
            each.close();
        }
        if (vxlan != null) {
            vxlan.close();
        }
        if (upcalls != null) {
            upcalls.close();
        }
    }

    @Override
    public String roleName() {
        return "ingress";
    }
}
