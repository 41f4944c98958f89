package weave.core.engine;

import java.util.function.IntSupplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import weave.core.control.ForwardingSnapshot;
import weave.core.fastdp.FastHeartbeat;
import weave.core.frame.Ethernet;
import weave.core.frame.FrameClass;
import weave.core.frame.FrameMemory;
import weave.core.frame.PartialChecksum;
import weave.core.frame.SegmentCutter;
import weave.core.frame.TrafficClass;
import weave.core.frame.VnetHeader;
import weave.core.sleeve.MssClamp;
import weave.core.sleeve.Oversize;
import weave.core.sleeve.PathDecision;
import weave.core.sleeve.SleeveLayout;
import weave.core.tuning.Dscp;
import weave.core.udp.DatagramTarget;
import weave.core.udp.LaneSocket;
import weave.core.udp.NeighbourSockets;
import weave.core.udp.UdpAddress;
import weave.linux.call.CallState;

/**
 * Packs frames for a next hop: cuts super-frames, completes checksums, and enforces the path's
 * limit. The second half of egress.
 */
final class Transmitter {
    /** How many connections may have a datagram open at a time. */
    private static final int OPEN_MAX = 256;

    private final SegmentCutter cutter = new SegmentCutter();
    private final SegmentPacker packer;
    private final OversizedFrames oversized;
    private final SleeveConnection[] open = new SleeveConnection[OPEN_MAX];
    private final Connections<SleeveConnection> connections;
    private final FastTransmitter fast;
    private final DatagramTarget sender;
    private final TcpTunnelWriter tunnels;
    private final Dscp dscp;
    private final NeighbourSockets neighbours;

    /** {@code null} if datagrams are sealed when they are built. */
    private final PendingSeals seals;

    private final IntSupplier localMtus;
    private final CallState state;
    private final DataplaneCounters counters;
    private final EventRing events;
    private final Doorbell conductor;

    private Connections.Table<SleeveConnection> table;
    private ForwardingSnapshot snapshot;
    private int localMtu;
    private boolean isBacklogged;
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
        localMtus = parts.localMtu();
        oversized = new OversizedFrames(parts, this);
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
        localMtu = localMtus.getAsInt();
        table = connections.currentAcquire();
        fast.begin(current);
        tunnels.begin();
    }

    /** Sets whether the last duty cycle had a full batch. */
    void backlog(boolean isFull) {
        isBacklogged = isFull;
    }

    ForwardingSnapshot snapshot() {
        return snapshot;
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

    /** Sends a complete frame, which is our own or passes through. It may lower a SYN's MSS. */
    void complete(
            long source,
            long destination,
            long hop,
            MutableDirectBuffer buffer,
            int offset,
            int length,
            boolean flooded) {
        FastPath fastPath = fastPathFor(source, destination, hop, length, buffer, offset, length);
        SleeveConnection connection = fastPath == null ? table.byNeighbour(hop) : null;
        int provenMtu = provenMtu(fastPath, connection);
        if (provenMtu < localMtu && !flooded) {
            MssClamp.apply(buffer, offset, length, provenMtu);
        }
        if (!Oversize.exceeds(length, provenMtu)
                || !oversized
                        .of(source, destination, hop, flooded, null)
                        .handle(buffer, offset, length, provenMtu, mtu(fastPath, connection))) {
            if (connection != null) {
                sendBySleeve(connection, source, destination, buffer, offset, length);
            } else {
                unchecked(source, destination, hop, buffer, offset, length);
            }
        }
    }

    /** Sends a complete frame without regard to the path's limit. */
    void unchecked(
            long source, long destination, long hop, DirectBuffer buffer, int offset, int length) {
        FastPath fastPath = fast.pathFor(source, destination, hop);
        if (fastPath == null || length > fastPath.frameLengthMax()) {
            SleeveConnection connection = connection(hop);
            if (connection != null) {
                sendBySleeve(connection, source, destination, buffer, offset, length);
            }
        } else if (admit(fastPath.remoteAddress(), length, 1)) {
            makeRoom();
            fast.append(fastPath, source, destination, buffer, offset, length);
            countFast(1);
        }
    }

    private void sendBySleeve(
            SleeveConnection connection,
            long source,
            long destination,
            DirectBuffer buffer,
            int offset,
            int length) {
        if (!admit(connection, length, 1) || !hasAddress(connection)) {
            return;
        }
        if (length >= SentFrames.BULK_LENGTH) {
            connection.sent().noteBulk(buffer, offset, length);
        } else {
            connection.sent().noteSmall(isBacklogged);
        }
        int path = path(connection, buffer, offset, length);
        markOpen(connection, TrafficClass.of(buffer, offset, length));
        boolean fits =
                connection.encoder().append(path, source, destination, buffer, offset, length);
        count(fits ? DataplaneCounter.FRAMES_SENT : DataplaneCounter.SEND_TOO_BIG);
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
                fastPathFor(
                        snapshot.self(),
                        destination,
                        hop,
                        cutter.segmentLengthMax(),
                        buffer,
                        offset,
                        length);
        SleeveConnection sleeve = fastPath == null ? table.byNeighbour(hop) : null;
        int provenMtu = provenMtu(fastPath, sleeve);
        if (Oversize.exceeds(cutter.segmentLengthMax(), provenMtu)
                && oversized
                        .of(snapshot.self(), destination, hop, flooded, cutter)
                        .handle(buffer, offset, length, provenMtu, mtu(fastPath, sleeve))) {
            return;
        }
        if (fastPath != null && cutter.segmentLengthMax() <= fastPath.frameLengthMax()) {
            if (admit(fastPath.remoteAddress(), length, segments)) {
                makeRoom();
                fast.append(fastPath, destination, cutter);
                countFast(segments);
            }
            return;
        }
        SleeveConnection connection = connection(hop);
        if (connection != null && admit(connection, length, segments) && hasAddress(connection)) {
            connection.sent().noteBulk(buffer, offset, length);
            markOpen(connection, TrafficClass.of(buffer, offset, length));
            int path = path(connection, buffer, offset, length);
            cut(connection, path, destination, memory, segments);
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
        if (FastHeartbeat.isLong(length)) {
            // It must leave alone: see HeartbeatSender.
            flush();
        }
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

    private boolean hasAddress(SleeveConnection connection) {
        if (connection.tunnel() == null && connection.path().remoteAddress().isNone()) {
            count(DataplaneCounter.SEND_NO_ADDRESS);
            return false;
        }
        return true;
    }

    /**
     * The path that a frame takes; {@code null} if that is sleeve.
     *
     * @param sentLength that of its longest segment; {@code length} unless it is a GSO frame
     */
    private FastPath fastPathFor(
            long source,
            long destination,
            long hop,
            int sentLength,
            DirectBuffer buffer,
            int offset,
            int length) {
        FastPath path = fast.pathFor(source, destination, hop);
        // Without a limit, longer frames come from containers with an MTU of their own.
        if (path == null || (sentLength > path.frameLengthMax() && !path.isLimited())) {
            return null;
        }
        int shortId = snapshot.shortId(destination);
        return path.leavesToSleeve(shortId, buffer, offset, length) ? null : path;
    }

    /** The longest packet that may take one of the two paths; either may be {@code null}. */
    private static int mtu(FastPath fastPath, SleeveConnection connection) {
        if (fastPath != null) {
            return fastPath.frameLengthMax() - Ethernet.HEADER_LENGTH;
        }
        // A stream has no MTU.
        return connection == null || connection.tunnel() != null
                ? SleeveLayout.MTU_INITIAL
                : connection.path().limit();
    }

    /** The same, but lower while sleeve's probes have not confirmed it. */
    private static int provenMtu(FastPath fastPath, SleeveConnection connection) {
        return connection == null || connection.tunnel() != null
                ? mtu(fastPath, connection)
                : connection.path().provenLimit();
    }

    private static int path(
            SleeveConnection connection, DirectBuffer buffer, int offset, int length) {
        return connection.tunnel() != null
                ? SleeveLayout.NON_DF
                : PathDecision.decide(
                        FrameClass.of(buffer, offset, length),
                        connection.path().carriesFragments());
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
        oversized.close();
    }
}
