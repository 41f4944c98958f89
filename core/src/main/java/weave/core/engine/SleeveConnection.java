package weave.core.engine;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.MutableDirectBuffer;
import weave.core.frame.TrafficClass;
import weave.core.overlay.FrameOpener;
import weave.core.overlay.FrameSealer;
import weave.core.sleeve.DatagramSink;
import weave.core.sleeve.LaneNames;
import weave.core.sleeve.SleeveDecoder;
import weave.core.sleeve.SleeveEncoder;
import weave.core.sleeve.SleeveLayout;
import weave.core.tuning.Dscp;
import weave.core.udp.DatagramTarget;
import weave.core.udp.LaneSocket;
import weave.core.udp.SendPath;
import weave.core.udp.SourceAddress;
import weave.core.udp.UdpAddress;

/**
 * One lane of a sleeve connection, as the agents see it. Egress uses the encoder, ingress the
 * decoder, and the conductor publishes what it finds out about the path.
 */
public final class SleeveConnection implements DatagramSink, NeighbourConnection {
    /** Half an Ethernet frame. A jumbo path may narrow below datagrams that are short for it. */
    private static final int LONG_LENGTH = 750;

    private final int id;
    private final long remotePeer;
    private final UdpAddress localAddress;
    private final DatagramTarget sender;
    private final SleeveEncoder encoder;
    private final FrameOpener opener;
    private final SleeveDecoder decoder;
    private final ConnectionCounters counters;
    private final boolean leavesChecksums;
    private boolean carriesEcn;
    private SleeveSenders senders = SleeveSenders.ANY;

    private final long self;
    private final long key;
    private final int mainId;
    private final SleevePath path;

    /** {@code null} for lane 0. */
    private final Lane lane;

    /** The socket of another lane by which lane 0 sends; {@code null} if it uses the main port. */
    private final AtomicReference<LaneSocket> borrowedSocket = new AtomicReference<>();

    private final SentFrames sent = new SentFrames();

    // Of this lane alone. Written by ingress.
    private final AtomicLong datagramsReceived = new AtomicLong();
    private final AtomicLong bytesReceived = new AtomicLong();

    private final ReceivingOwner owner = new ReceivingOwner();

    // What is still to be added to the counters. Used by egress only.
    private int uncountedDatagrams;
    private long uncountedBytes;

    /**
     * Whether the datagram at hand is a lane's probe, which is not counted. Used by egress only.
     */
    private boolean isProbing;

    /** Whether the datagram at hand must leave from the main port. Used by egress only. */
    private boolean needsMainPort;

    /** Whether a long datagram has left since egress last looked. Used by egress only. */
    private boolean longSent;

    /** The limit that the encoder has at present. Used by egress only. */
    private int maxPayload;

    /** Whether a datagram is open in this duty cycle. Used by egress only. */
    private boolean open;

    /** The outer traffic class of the open datagrams. Used by egress only. */
    private int outerClass;

    /** Carries the frames in place of UDP; {@code null} if none does. Used by egress only. */
    private TcpTunnel tunnel;

    private TcpTunnelWriter tunnelWriter;

    /** Whether the datagram at hand came through a tunnel. Used by ingress only. */
    private boolean isFromTunnel;

    /**
     * @param id which no other connection has in the life of a process
     * @param localAddress our address for its datagrams, {@link UdpAddress#NONE} to let the kernel
     *     choose an IPv4 address
     * @param sealer {@code null} if frames go in clear
     * @param opener {@code null} if frames go in clear
     * @param leavesChecksums whether both ends leave the TCP checksums of their frames to the
     *     kernel of the receiving container
     */
    public SleeveConnection(
            int id,
            long self,
            long remotePeer,
            UdpAddress localAddress,
            DatagramTarget sender,
            FrameSealer sealer,
            FrameOpener opener,
            boolean leavesChecksums,
            ConnectionCounters counters) {
        this(
                id,
                self,
                remotePeer,
                localAddress,
                sender,
                sealer,
                opener,
                leavesChecksums,
                counters,
                null,
                0);
    }

    /**
     * @param main lane 0; {@code null} if this is it
     */
    private SleeveConnection(
            int id,
            long self,
            long remotePeer,
            UdpAddress localAddress,
            DatagramTarget sender,
            FrameSealer sealer,
            FrameOpener opener,
            boolean leavesChecksums,
            ConnectionCounters counters,
            SleeveConnection main,
            int number) {
        this.id = id;
        this.self = self;
        this.remotePeer = remotePeer;
        this.localAddress = localAddress;
        this.sender = sender;
        this.counters = counters;
        this.leavesChecksums = leavesChecksums;
        this.opener = opener;
        key = LaneNames.of(remotePeer, number);
        mainId = main == null ? id : main.id;
        path = main == null ? new SleevePath() : main.path;
        lane = main == null ? null : new Lane();
        encoder = new SleeveEncoder(LaneNames.of(self, number), sealer, this);
        decoder = main == null ? new SleeveDecoder(opener) : SleeveDecoder.ofLane(opener);
    }

    /**
     * Creates a further lane, which shares this connection's path, settings and counters.
     *
     * @param number from 1
     * @param laneSender that of the lane's queue
     * @param laneSealer with keys of its own, or {@code null} like this connection's
     */
    public SleeveConnection newLane(
            int laneId,
            int number,
            DatagramTarget laneSender,
            FrameSealer laneSealer,
            FrameOpener laneOpener) {
        SleeveConnection further =
                new SleeveConnection(
                        laneId,
                        self,
                        remotePeer,
                        localAddress,
                        laneSender,
                        laneSealer,
                        laneOpener,
                        leavesChecksums,
                        counters,
                        this,
                        number);
        further.carriesEcn = carriesEcn;
        further.senders = senders;
        return further;
    }

    @Override
    public long key() {
        return key;
    }

    /** The id of lane 0, under which the conductor gets the events of all lanes. */
    int mainId() {
        return mainId;
    }

    /** {@code null} for lane 0. */
    public Lane lane() {
        return lane;
    }

    /** Has lane 0 send by another lane's socket, or from the main port for {@code null}. */
    public void publishBorrowedSocket(LaneSocket socket) {
        borrowedSocket.setRelease(socket);
    }

    public ReceivingOwner owner() {
        return owner;
    }

    public SleevePath path() {
        return path;
    }

    public UdpAddress localAddress() {
        return localAddress;
    }

    public boolean isEncrypted() {
        return opener != null;
    }

    /** The length of a frame that fills the largest datagram of the path. */
    public int fullFrameLength() {
        int overhead = SleeveLayout.packetOverhead(opener == null ? 0 : opener.expectedTagLength());
        return path.maxPayload() - overhead - SleeveLayout.FRAME_OVERHEAD;
    }

    public SentFrames sent() {
        return sent;
    }

    /** Of this lane alone; {@link #counters} has those of all. */
    public long datagramsReceived() {
        return datagramsReceived.getOpaque();
    }

    /** Likewise. */
    public long bytesReceived() {
        return bytesReceived.getOpaque();
    }

    @Override
    public int id() {
        return id;
    }

    @Override
    public long remotePeer() {
        return remotePeer;
    }

    /**
     * Whether records for this neighbour may be marked {@link SleeveLayout#MARK_PARTIAL_CHECKSUM}.
     */
    boolean leavesChecksums() {
        return leavesChecksums;
    }

    /**
     * Enables ECN in outer headers, for a neighbour that propagates congestion marks. To be called
     * before the engine has the connection.
     */
    public void enableEcn() {
        carriesEcn = true;
    }

    /** Restricts the senders of frames. To be called before the engine has the connection. */
    public void acceptOnly(SleeveSenders accepted) {
        senders = accepted;
    }

    /** Whether the underlay is IPv6; that never changes. */
    public boolean isIpv6() {
        return localAddress.isIpv6();
    }

    public ConnectionCounters counters() {
        return counters;
    }

    // --- Used by ingress.

    /** What the decoder opens datagrams with; {@code null} if frames come in clear. */
    FrameOpener opener() {
        return opener;
    }

    SleeveDecoder decoder() {
        return decoder;
    }

    /**
     * Begins a datagram; returns false if it must be dropped. A connection accepts its own IP
     * version only, as the host's firewall may not cover the other, and no link-local sender, as
     * every container is one.
     */
    boolean receivesFrom(SourceAddress source) {
        isFromTunnel = source.isNone();
        return isFromTunnel || (source.isIpv6() == isIpv6() && !source.isIpv6LinkLocal());
    }

    /** After {@link #receivesFrom}: whether the datagram may hold container frames. */
    boolean acceptsFramesFrom(SourceAddress source) {
        return isFromTunnel || senders.accepts(source, path.remoteAddress());
    }

    /** A tunnel counts for itself: these counters show the neighbour whether UDP arrives. */
    void countReceived(int datagrams, int bytes) {
        if (!isFromTunnel) {
            counters.datagramsReceived(datagrams, bytes);
            datagramsReceived.setOpaque(datagramsReceived.getPlain() + datagrams);
            bytesReceived.setOpaque(bytesReceived.getPlain() + bytes);
        }
    }

    /** {@link TrafficClass#decapsulate}, unless the neighbour does not use the outer ECN field. */
    boolean decapsulate(int outer, MutableDirectBuffer buffer, int offset, int length) {
        return !carriesEcn || TrafficClass.decapsulate(outer, buffer, offset, length);
    }

    // --- Used by egress.

    TcpTunnel tunnel() {
        return tunnel;
    }

    void useTunnel(TcpTunnel next, TcpTunnelWriter writer) {
        tunnel = next;
        tunnelWriter = writer;
    }

    void leaveTunnel(TcpTunnel closed) {
        if (tunnel == closed) {
            tunnel = null;
        }
    }

    /** Sends a special frame, always over UDP, whose path it tests. It is no traffic. */
    void sendSpecial(int sendPath, boolean fromMainPort, int length, long connectionUid) {
        TcpTunnel carrying = tunnel;
        if (carrying != null || lane != null || fromMainPort) {
            encoder.flush();
        }
        tunnel = null;
        isProbing = lane != null;
        needsMainPort = fromMainPort;
        encoder().appendSpecial(sendPath, self, remotePeer, length, connectionUid);
        isProbing = false;
        needsMainPort = false;
        tunnel = carrying;
        longSent = false;
        var _ = count();
    }

    /** {@code null} if the datagrams leave from the main port. */
    LaneSocket laneSocket() {
        return lane == null ? borrowedSocket.getAcquire() : lane.socket();
    }

    /**
     * Sets the class of the frames that follow. Frames that need different outer headers never
     * share a datagram.
     */
    void selectClass(Dscp dscp, int innerClass) {
        int next = dscp.outerClass(innerClass, opener != null, carriesEcn);
        if (next != outerClass) {
            encoder.flush();
            outerClass = next;
        }
    }

    /** The encoder, which is told the present limit of the path before. */
    SleeveEncoder encoder() {
        int limit = tunnel == null ? path.maxPayload() : SleeveLayout.PAYLOAD_MAX;
        if (limit != maxPayload) {
            maxPayload = limit;
            encoder.maxPayload(limit);
        }
        return encoder;
    }

    /**
     * Seals under a new key from the next datagram on; returns false if the connection runs out of
     * keys.
     */
    boolean renewKey() {
        return encoder.renewKey();
    }

    /**
     * Notes that a datagram may be open; returns whether it is the first time in this duty cycle.
     */
    boolean markOpen() {
        boolean first = !open;
        open = true;
        return first;
    }

    /** Whether the conductor waits to hear of a long datagram and one has left; it is told once. */
    boolean takeLongSent() {
        boolean isSent = longSent;
        longSent = false;
        return isSent && path.takeLongAwaited();
    }

    /** Submits the open datagrams; returns how many datagrams it has counted. */
    int flush() {
        open = false;
        encoder.flush();
        return count();
    }

    private int count() {
        int datagrams = uncountedDatagrams;
        if (datagrams > 0) {
            counters.datagramsSent(datagrams, uncountedBytes);
            uncountedDatagrams = 0;
            uncountedBytes = 0;
        }
        return datagrams;
    }

    @Override
    public MutableDirectBuffer buffer() {
        return sender.buffer();
    }

    @Override
    public int claim(int lengthMax) {
        return sender.claim(lengthMax);
    }

    @Override
    public void submit(int sendPath, int offset, int headLength, long tailAddress, int tailLength) {
        if (tunnel != null) {
            tunnelWriter.append(tunnel, offset, headLength, tailAddress, tailLength);
            return;
        }
        UdpAddress destination = path.remoteAddress();
        if (destination.isNone()) {
            sender.release(offset);
            return;
        }
        int length = headLength + tailLength;
        // A lane's socket always sets DF, so what must be fragmented leaves from the main port.
        boolean needsFragments = sendPath == SleeveLayout.NON_DF && length > maxPayload;
        LaneSocket socket = needsFragments || needsMainPort ? null : laneSocket();
        if (!isProbing) {
            noteSent(length, socket);
        }
        boolean isFragmentable = sendPath == SleeveLayout.NON_DF && socket == null;
        sender.submit(
                isFragmentable ? SendPath.FRAGMENTABLE : SendPath.DONT_FRAGMENT,
                socket,
                offset,
                headLength,
                tailAddress,
                tailLength,
                destination,
                localAddress,
                mainId,
                outerClass);
    }

    private void noteSent(int length, LaneSocket socket) {
        uncountedDatagrams++;
        uncountedBytes += length;
        longSent |= length > Math.min(maxPayload >> 1, LONG_LENGTH);
        if (lane != null && socket != null) {
            lane.sent(length);
        }
    }
}
