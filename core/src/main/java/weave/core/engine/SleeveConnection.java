package weave.core.engine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.agrona.MutableDirectBuffer;
import weave.core.frame.TrafficClass;
import weave.core.overlay.FrameOpener;
import weave.core.overlay.FrameSealer;
import weave.core.sleeve.DatagramSink;
import weave.core.sleeve.SleeveDecoder;
import weave.core.sleeve.SleeveEncoder;
import weave.core.sleeve.SleeveLayout;
import weave.core.tuning.Dscp;
import weave.core.udp.DatagramTarget;
import weave.core.udp.SendPath;
import weave.core.udp.SourceAddress;
import weave.core.udp.UdpAddress;

/**
 * A sleeve connection to one neighbour, as the agents see it. Egress uses the encoder, ingress the
 * decoder, and the conductor publishes what it finds out about the path.
 */
public final class SleeveConnection implements DatagramSink, NeighbourConnection {
    private static final VarHandle REMOTE_ADDRESS = field("remoteAddress", UdpAddress.class);
    private static final VarHandle PATH_LIMITS = field("pathLimits", long.class);
    private static final VarHandle FRAGMENTS = field("fragments", boolean.class);

    private static final VarHandle LONG_AWAITED = field("longAwaited", boolean.class);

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

    @SuppressWarnings("unused") // used through REMOTE_ADDRESS; written by the conductor
    private UdpAddress remoteAddress = UdpAddress.NONE;

    @SuppressWarnings("unused") // used through PATH_LIMITS; written by the conductor
    private long pathLimits;

    @SuppressWarnings("unused") // used through FRAGMENTS; written by the conductor
    private boolean fragments;

    @SuppressWarnings("unused") // used through LONG_AWAITED
    private boolean longAwaited = true;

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
        this.id = id;
        this.remotePeer = remotePeer;
        this.localAddress = localAddress;
        this.sender = sender;
        this.counters = counters;
        this.leavesChecksums = leavesChecksums;
        encoder = new SleeveEncoder(self, sealer, this);
        this.opener = opener;
        decoder = new SleeveDecoder(opener);
        publishPathLimits(SleeveLayout.MTU_INITIAL, SleeveLayout.PAYLOAD_MAX);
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

    // --- Published by the conductor.

    /** Publishes where datagrams for the neighbour go. */
    public void publishRemoteAddress(UdpAddress address) {
        REMOTE_ADDRESS.setRelease(this, address);
    }

    /**
     * Publishes what the path carries.
     *
     * @param mtu the largest inner IP packet that travels whole, in bytes
     * @param maxPayload the largest UDP payload that the path carries with DF, in bytes
     */
    public void publishPathLimits(int mtu, int maxPayload) {
        PATH_LIMITS.setRelease(this, (long) mtu << Integer.SIZE | maxPayload);
    }

    /** Publishes whether the path carries fragments of datagrams without DF. */
    public void publishFragments(boolean carried) {
        FRAGMENTS.setRelease(this, carried);
    }

    /** Has egress tell the conductor once when the next long datagram leaves. */
    public void awaitLongDatagram() {
        LONG_AWAITED.setRelease(this, true);
    }

    public UdpAddress remoteAddress() {
        return (UdpAddress) REMOTE_ADDRESS.getAcquire(this);
    }

    public int mtu() {
        return (int) ((long) PATH_LIMITS.getAcquire(this) >>> Integer.SIZE);
    }

    public int maxPayload() {
        return (int) (long) PATH_LIMITS.getAcquire(this);
    }

    public boolean carriesFragments() {
        return (boolean) FRAGMENTS.getAcquire(this);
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
        return isFromTunnel || senders.accepts(source, remoteAddress());
    }

    /** A tunnel counts for itself: these counters show the neighbour whether UDP arrives. */
    void countReceived(int datagrams, int bytes) {
        if (!isFromTunnel) {
            counters.datagramsReceived(datagrams, bytes);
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
    void sendSpecial(int path, long self, int length, long connectionUid) {
        TcpTunnel carrying = tunnel;
        if (carrying != null) {
            encoder.flush();
        }
        tunnel = null;
        encoder().appendSpecial(path, self, remotePeer, length, connectionUid);
        tunnel = carrying;
        longSent = false;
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
        int limit = tunnel == null ? maxPayload() : SleeveLayout.PAYLOAD_MAX;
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
        if (!longSent) {
            return false;
        }
        longSent = false;
        if (!(boolean) LONG_AWAITED.getAcquire(this)) {
            return false;
        }
        LONG_AWAITED.setRelease(this, false);
        return true;
    }

    void flush() {
        open = false;
        encoder.flush();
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
    public void submit(int path, int offset, int headLength, long tailAddress, int tailLength) {
        if (tunnel != null) {
            tunnelWriter.append(tunnel, offset, headLength, tailAddress, tailLength);
            return;
        }
        UdpAddress destination = remoteAddress();
        if (destination.isNone()) {
            sender.release(offset);
            return;
        }
        int length = headLength + tailLength;
        counters.datagramSent(length);
        longSent |= length > maxPayload >> 1;
        sender.submit(
                path == SleeveLayout.NON_DF ? SendPath.FRAGMENTABLE : SendPath.DONT_FRAGMENT,
                offset,
                headLength,
                tailAddress,
                tailLength,
                destination,
                localAddress,
                id,
                outerClass);
    }

    private static VarHandle field(String name, Class<?> type) {
        try {
            return MethodHandles.lookup().findVarHandle(SleeveConnection.class, name, type);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }
}
