package weave.core.engine;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import weave.core.control.ForwardingSnapshot;
import weave.core.frame.FrameClass;
import weave.core.frame.FrameMemory;
import weave.core.frame.GatherBatch;
import weave.core.frame.PartialChecksum;
import weave.core.frame.SegmentCutter;
import weave.core.frame.TrafficClass;
import weave.core.frame.VnetHeader;
import weave.core.port.FramePort;
import weave.core.sleeve.Fragmenter;
import weave.core.sleeve.PathDecision;
import weave.core.sleeve.SleeveEncoder;
import weave.core.sleeve.SleeveLayout;
import weave.core.sleeve.TooBigReply;
import weave.core.tuning.Dscp;
import weave.core.udp.DatagramTarget;
import weave.core.udp.LaneSocket;
import weave.core.udp.NeighbourSockets;
import weave.core.udp.UdpAddress;
import weave.linux.call.CallState;

/**
 * Packs frames for a next hop: cuts super-frames, completes checksums, and fragments or answers
 * what is too big for the path. The second half of egress.
 */
final class Transmitter {
    private static final int ANSWER_OFFSET = 64;
    private static final int ANSWER_SLOT_LENGTH = 2048;

    /** How many connections may have a datagram open at a time. */
    private static final int OPEN_MAX = 256;

    private final SegmentCutter cutter = new SegmentCutter();
    private final Fragmenter fragmenter = new Fragmenter();
    private final SegmentPacker packer;
    private final FrameMemory segment = new FrameMemory(1, Limits.FRAME_SLOT_LENGTH);
    private final FrameMemory answer = new FrameMemory(1, ANSWER_SLOT_LENGTH);
    private final GatherBatch answers = new GatherBatch(1);
    private final SleeveConnection[] open = new SleeveConnection[OPEN_MAX];
    private final Connections<SleeveConnection> connections;
    private final FastTransmitter fast;
    private final DatagramTarget sender;
    private final TcpTunnelWriter tunnels;
    private final Dscp dscp;
    private final NeighbourSockets neighbours;

    /** {@code null} if datagrams are sealed when they are built. */
    private final PendingSeals seals;

    private final HandOver handOver;
    private final FramePort port;
    private final CallState state;
    private final DataplaneCounters counters;
    private final EventRing events;
    private final Doorbell conductor;

    private Connections.Table<SleeveConnection> table;
    private ForwardingSnapshot snapshot;
    private int openCount;
    private long batch;
    private long datagramsSent;
    private long bytesSent;

    Transmitter(AgentParts parts) {
        connections = parts.connections();
        sender = parts.sender();
        tunnels = parts.tunnelWriter();
        neighbours = parts.neighbours();
        seals = parts.seals();
        port = parts.port();
        handOver = parts.fromEgress();
        packer = new SegmentPacker(cutter, sender);
        state = parts.egressState();
        counters = parts.counters();
        events = parts.events();
        conductor = parts.conductorDoorbell();
        table = connections.currentAcquire();
        dscp = parts.tuning().dscp();
        fast = new FastTransmitter(parts.fastPaths(), sender, dscp);
    }

    /** Begins a duty cycle. */
    void begin(ForwardingSnapshot current) {
        snapshot = current;
        table = connections.currentAcquire();
        fast.begin(current);
        tunnels.begin();
    }

    /**
     * Sends a frame from the local port, which has its vnet header before it.
     *
     * @param hop the next hop, or one of its lanes
     * @param memory where the frame lies until the next {@link #flush}
     */
    void captured(
            long destination,
            long hop,
            FrameMemory memory,
            int offset,
            int length,
            boolean flooded) {
        MutableDirectBuffer buffer = memory.buffer();
        if (VnetHeader.isSuperFrame(buffer, offset)) {
            superFrame(destination, hop, memory, offset, length, flooded);
        } else if (PartialChecksum.complete(buffer, offset, length)) {
            complete(snapshot.self(), destination, hop, buffer, offset, length, flooded);
        } else {
            counters.increment(DataplaneCounter.CAPTURED_MALFORMED);
        }
    }

    /** Sends a complete frame, which is our own or passes through. */
    void complete(
            long source,
            long destination,
            long hop,
            DirectBuffer buffer,
            int offset,
            int length,
            boolean flooded) {
        FastPath fastPath = fast.pathFor(source, destination, hop, length);
        if (fastPath != null) {
            if (admit(fastPath.remoteAddress(), length, 1)) {
                makeRoom();
                fast.append(fastPath, source, destination, buffer, offset, length);
                countFast(1);
            }
            return;
        }
        SleeveConnection connection = connection(hop);
        if (connection == null || !admit(connection, length, 1)) {
            return;
        }
        if (length >= SleeveConnection.BULK_LENGTH) {
            connection.noteBulk(buffer, offset, length);
        }
        int decision = decide(connection, buffer, offset, length, length, flooded);
        switch (decision) {
            case PathDecision.SEND_DF, PathDecision.SEND_NON_DF -> {
                int path = path(decision);
                markOpen(connection, TrafficClass.of(buffer, offset, length));
                boolean fits =
                        connection
                                .encoder()
                                .append(path, source, destination, buffer, offset, length);
                count(fits ? DataplaneCounter.FRAMES_SENT : DataplaneCounter.SEND_TOO_BIG);
            }
            case PathDecision.FRAGMENT ->
                    fragment(connection, source, destination, buffer, offset, length);
            case PathDecision.ANSWER_TOO_BIG ->
                    answerTooBig(connection, source, destination, buffer, offset, length);
            case PathDecision.DROP_NO_ADDRESS -> count(DataplaneCounter.SEND_NO_ADDRESS);
            default -> count(DataplaneCounter.SEND_TOO_BIG);
        }
    }

    /** Sends the segments of a super-frame. The longest of them decides for all how they go. */
    private void superFrame(
            long destination,
            long hop,
            FrameMemory memory,
            int offset,
            int length,
            boolean flooded) {
        MutableDirectBuffer buffer = memory.buffer();
        int segments = cutter.wrap(buffer, offset, length);
        if (segments == 0) {
            count(DataplaneCounter.CAPTURED_MALFORMED);
            return;
        }
        FastPath fastPath =
                fast.pathFor(snapshot.self(), destination, hop, cutter.segmentLengthMax());
        if (fastPath != null) {
            if (admit(fastPath.remoteAddress(), length, segments)) {
                makeRoom();
                fast.append(fastPath, destination, cutter);
                countFast(segments);
            }
            return;
        }
        SleeveConnection connection = connection(hop);
        if (connection == null || !admit(connection, length, segments)) {
            return;
        }
        connection.noteBulk(buffer, offset, length);
        int decision =
                decide(connection, buffer, offset, length, cutter.segmentLengthMax(), flooded);
        switch (decision) {
            case PathDecision.SEND_DF, PathDecision.SEND_NON_DF -> {
                markOpen(connection, TrafficClass.of(buffer, offset, length));
                cut(connection, path(decision), destination, memory, segments);
            }
            case PathDecision.FRAGMENT -> cutAndFragment(connection, destination, segments);
            case PathDecision.ANSWER_TOO_BIG ->
                    answerTooBig(connection, snapshot.self(), destination, buffer, offset, length);
            case PathDecision.DROP_NO_ADDRESS -> count(DataplaneCounter.SEND_NO_ADDRESS);
            default -> count(DataplaneCounter.SEND_TOO_BIG);
        }
    }

    private void cut(
            SleeveConnection connection,
            int path,
            long destination,
            FrameMemory memory,
            int segments) {
        int packed = packer.pack(connection, path, snapshot.self(), destination, memory);
        counters.add(DataplaneCounter.FRAMES_SENT, packed);
        if (packed < segments) {
            counters.add(DataplaneCounter.SEND_TOO_BIG, segments - packed);
        }
    }

    private void cutAndFragment(SleeveConnection connection, long destination, int segments) {
        MutableDirectBuffer buffer = segment.buffer();
        for (int i = 0; i < segments; i++) {
            int length = cutter.segmentLength(i);
            cutter.write(i, buffer, 0);
            fragment(connection, snapshot.self(), destination, buffer, 0, length);
        }
    }

    private void fragment(
            SleeveConnection connection,
            long source,
            long destination,
            DirectBuffer buffer,
            int offset,
            int length) {
        int pieces = fragmenter.wrapBehindTags(buffer, offset, length, connection.path().mtu());
        if (pieces == 0) {
            count(DataplaneCounter.SEND_TOO_BIG);
            return;
        }
        count(DataplaneCounter.FRAMES_FRAGMENTED);
        SleeveEncoder encoder = connection.encoder();
        markOpen(connection, TrafficClass.of(buffer, offset, length));
        for (int i = 0; i < pieces; i++) {
            int at = encoder.claim(SleeveLayout.DF, source, destination, fragmenter.frameLength(i));
            if (at < 0) {
                count(DataplaneCounter.SEND_TOO_BIG);
                return;
            }
            fragmenter.write(i, sender.buffer(), at);
            count(DataplaneCounter.FRAMES_SENT);
        }
    }

    /**
     * Answers a frame that is too big, as if the frame's destination did. The answer goes into the
     * local port, or back through the mesh.
     */
    private void answerTooBig(
            SleeveConnection connection,
            long source,
            long destination,
            DirectBuffer buffer,
            int offset,
            int length) {
        MutableDirectBuffer to = answer.buffer();
        int answerLength =
                TooBigReply.write(
                        buffer, offset, length, connection.path().mtu(), to, ANSWER_OFFSET);
        if (answerLength == 0) {
            count(DataplaneCounter.SEND_TOO_BIG);
            return;
        }
        count(DataplaneCounter.FRAMES_ANSWERED_TOO_BIG);
        if (source == snapshot.self()) {
            VnetHeader.clear(to, ANSWER_OFFSET);
            answers.clear();
            answers.append(ANSWER_OFFSET, answerLength);
            port.transmit(state, answer, answers);
            return;
        }
        answer(destination, source, to, answerLength);
    }

    private void answer(long from, long asker, MutableDirectBuffer buffer, int length) {
        long hop = snapshot.nextHop(asker);
        if (handOver.isOwn(hop)) {
            complete(from, asker, hop, buffer, ANSWER_OFFSET, length, false);
        } else if (!handOver.relay(from, asker, hop, buffer, ANSWER_OFFSET, length)) {
            count(DataplaneCounter.HAND_OVER_OVERFLOW);
        }
    }

    /** Sends a special frame at once and alone. Its connection may be gone by now. */
    void special(int connectionId, int path, boolean fromMainPort, int length, long connectionUid) {
        SleeveConnection connection = table.byId(connectionId);
        if (connection == null || connection.path().remoteAddress().isNone()) {
            return;
        }
        makeRoom();
        connection.selectClass(dscp, 0);
        connection.sendSpecial(path, fromMainPort, length, connectionUid);
    }

    /** Sends a heartbeat of the fast datapath, whose connection may be gone by now. */
    void fastHeartbeat(int connectionId, int length, long connectionUid) {
        makeRoom();
        fast.heartbeat(connectionId, length, connectionUid);
    }

    /**
     * Seals under a new key from now on; returns false if the connection runs out of keys. It may
     * be gone by now.
     */
    boolean renewKey(int connectionId) {
        SleeveConnection connection = table.byId(connectionId);
        return connection == null || connection.renewKey();
    }

    /** Ends a duty cycle: closes all open datagrams and sends all that wait. */
    void flush() {
        flushOpen();
        if (seals != null) {
            seals.finish();
        }
        sender.flush();
        batch++;
        tunnels.flush();
        if (sender.datagramsSent() != datagramsSent) {
            counters.add(DataplaneCounter.DATAGRAMS_SENT, sender.datagramsSent() - datagramsSent);
            counters.add(DataplaneCounter.BYTES_SENT, sender.bytesSent() - bytesSent);
            datagramsSent = sender.datagramsSent();
            bytesSent = sender.bytesSent();
        }
    }

    private void flushOpen() {
        for (int i = 0; i < openCount; i++) {
            SleeveConnection connection = open[i];
            int datagrams = connection.flush();
            if (connection.lane() != null) {
                counters.add(DataplaneCounter.DATAGRAMS_SENT_ON_LANES, datagrams);
            }
            if (connection.takeLongSent()) {
                // If the ring is full, the conductor hears of it with the next one.
                if (!events.offer(EventRing.LONG_SENT, connection.mainId(), 0, 0, 0)) {
                    connection.path().awaitLongDatagram();
                }
                conductor.ring(state);
            }
            open[i] = null;
        }
        openCount = 0;
    }

    private SleeveConnection connection(long hop) {
        if (hop == ForwardingSnapshot.NONE) {
            count(DataplaneCounter.SEND_NO_ROUTE);
            return null;
        }
        SleeveConnection connection = table.byNeighbour(hop);
        if (connection == null) {
            count(DataplaneCounter.SEND_NO_CONNECTION);
        }
        return connection;
    }

    /** Whether the neighbour's backlog has room; if not, the frames are counted as dropped. */
    private boolean admit(SleeveConnection connection, int length, int frames) {
        TcpTunnel tunnel = connection.tunnel();
        if (tunnel != null) {
            return counted(tunnels.admit(tunnel), frames);
        }
        LaneSocket lane = connection.laneSocket();
        return lane == null
                ? admit(connection.path().remoteAddress(), length, frames)
                : counted(lane.admit(state, batch, length), frames);
    }

    private boolean admit(UdpAddress address, int length, int frames) {
        return counted(neighbours.admit(address, length), frames);
    }

    private boolean counted(boolean isAdmitted, int frames) {
        if (!isAdmitted) {
            counters.add(DataplaneCounter.SEND_NEIGHBOUR_BACKLOG, frames);
        }
        return isAdmitted;
    }

    private int decide(
            SleeveConnection connection,
            DirectBuffer buffer,
            int offset,
            int length,
            int frameLength,
            boolean flooded) {
        if (connection.tunnel() != null) {
            // A stream has no MTU.
            return PathDecision.SEND_NON_DF;
        }
        boolean known = !connection.path().remoteAddress().isNone();
        int frameClass = FrameClass.of(buffer, offset, length);
        int mtu = connection.path().mtu();
        boolean pass = connection.path().carriesFragments();
        if (known && frameClass == FrameClass.ETHERNET && PathDecision.isTooBig(frameLength, mtu)) {
            return PathDecision.decideTooBig(buffer, offset, length, frameLength, flooded, pass);
        }
        return PathDecision.decide(known, frameClass, frameLength, mtu, flooded, pass);
    }

    private static int path(int decision) {
        return decision == PathDecision.SEND_DF ? SleeveLayout.DF : SleeveLayout.NON_DF;
    }

    private void markOpen(SleeveConnection connection, int innerClass) {
        if (openCount == open.length) {
            flush();
        }
        makeRoom();
        connection.selectClass(dscp, innerClass);
        if (connection.markOpen()) {
            open[openCount++] = connection;
        }
    }

    /**
     * Makes room for all datagrams that one captured frame may become. That is enough for a special
     * frame, too.
     */
    private void makeRoom() {
        if (!sender.hasRoom(Limits.CUT_LENGTH_MAX, Limits.CUT_DATAGRAMS_MAX)) {
            flush();
        }
    }

    private void countFast(int frames) {
        counters.add(DataplaneCounter.FRAMES_SENT, frames);
        counters.add(DataplaneCounter.FRAMES_SENT_FAST, frames);
    }

    private void count(DataplaneCounter counter) {
        counters.increment(counter);
    }

    void close() {
        segment.close();
        answer.close();
    }
}
