package weave.xdp.port;

import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import weave.core.frame.FrameMemory;
import weave.core.udp.DatagramSender;
import weave.core.udp.DatagramTarget;
import weave.core.udp.LaneSocket;
import weave.core.udp.NextHopTable;
import weave.core.udp.NextHops.NextHop;
import weave.core.udp.SendBlock;
import weave.core.udp.SendPath;
import weave.core.udp.UdpAddress;
import weave.xdp.socket.FramePool;
import weave.xdp.socket.Umem;
import weave.xdp.socket.XdpSocket;

/**
 * Sends datagrams as frames by a queue of the network card if the next hop is known, and all others
 * by the kernel's sockets, from the same memory. The kernel finds unknown next hops, fragments
 * datagrams that may be fragmented, and refuses those that are too long. {@link Departure} lists
 * the cases. Used by egress only, with a pool of its own.
 *
 * <p>A datagram that may become too long for a frame, or for which no frame is free, is built in a
 * separate block. If it turns out short enough, and a frame is free by then, it is copied into
 * that. A jumbo datagram is copied into several frames.
 */
public final class XdpTarget implements DatagramTarget {
    private final FrameSender frames;
    private final Umem umem;
    private final UnsafeBuffer buffer;
    private final DatagramSender kernel;
    private final NextHopTable nextHops;
    private final int sourcePort;
    private final int payloadMax;
    private final SendBlock block;
    private final int blockBegin;
    private final int blockEnd;
    private final UnsafeBuffer tail = new UnsafeBuffer(0, 0);
    private final Tally departures = new Tally(Departure.values().length);

    /** Frames that leave by the kernel's sockets with the next flush. */
    private final int[] borrowed;

    private int borrowedCount;

    /**
     * @param socket a socket by which nobody else sends, opened with {@code needsWakeup}
     * @param umem needs {@link Umem#hasMetadata metadata} for the checksum offload
     * @param pool the pool of the thread that sends
     * @param blockLength the length in bytes of the block for datagrams that do not fit into a
     *     frame
     * @param kernel must have room for as many datagrams as are sent at a time; its own block is
     *     not used
     * @param sourcePort the UDP port of ours that datagrams are sent from
     */
    public XdpTarget(
            XdpSocket socket,
            Umem umem,
            FramePool pool,
            int blockLength,
            DatagramSender kernel,
            NextHopTable nextHops,
            int sourcePort) {
        this.umem = umem;
        this.kernel = kernel;
        this.nextHops = nextHops;
        this.sourcePort = sourcePort;
        frames = new FrameSender(socket, umem, pool, sourcePort);
        buffer = umem.memory().buffer();
        payloadMax = frames.payloadMax();
        int frameSize = umem.memory().frameSize();
        int blockFrames = blockFrames(blockLength, frameSize);
        blockBegin = umem.block(blockFrames);
        blockEnd = blockBegin + blockFrames * frameSize;
        block = new SendBlock(blockBegin, blockFrames * frameSize);
        borrowed = new int[umem.memory().frameCount()];
    }

    /**
     * Changes over to another socket. The old one must be closed and its frames be in the pool. To
     * be called while egress stands still.
     *
     * @param other {@code null} to send everything by the kernel's sockets
     */
    void reopen(XdpSocket other, XdpUplinkConfig config) {
        frames.reopen(other);
        frames.vlan(config.vlan());
        // The memory keeps its metadata when the mode or the NICs change.
        frames.offloadChecksums(config.metadata() && config.vlan().isEmpty());
    }

    /** Changes over to the socket of another NIC. To be called while egress stands still. */
    void failOver(XdpSocket other) {
        frames.failOver(other);
    }

    /** Returns how many frames in a row are needed for the block. */
    static int blockFrames(int blockLength, int frameSize) {
        return Math.ceilDiv(blockLength, frameSize);
    }

    @Override
    public MutableDirectBuffer buffer() {
        return buffer;
    }

    @Override
    public FrameMemory memory() {
        return umem.memory();
    }

    @Override
    public boolean hasRoom(int bytes, int datagrams) {
        return block.hasRoom(bytes) && kernel.hasRoom(0, datagrams);
    }

    @Override
    public int claim(int lengthMax) {
        if (lengthMax <= payloadMax && frames.hasFrame()) {
            return frames.take();
        }
        return block.claim(lengthMax);
    }

    @Override
    public void release(int offset) {
        if (isInBlock(offset)) {
            block.release(offset);
        } else {
            frames.give(offset);
        }
    }

    @Override
    public void submit(
            SendPath path,
            LaneSocket lane,
            int offset,
            int headLength,
            long tailAddress,
            int tailLength,
            UdpAddress destination,
            UdpAddress sourceIp,
            int connectionId,
            int trafficClass) {
        NextHop hop = nextHops.currentAcquire().find(destination);
        int length = headLength + tailLength;
        Departure departure = departure(path, hop, sourceIp, length, offset);
        departures.increment(departure);
        if (departure == Departure.FRAME) {
            boolean isJumbo = length > payloadMax;
            int payload = isInBlock(offset) && !isJumbo ? moveToFrame(offset, headLength) : offset;
            if (tailLength > 0) {
                tail.wrap(tailAddress, tailLength);
                buffer.putBytes(payload + headLength, tail, 0, tailLength);
            }
            frames.sourcePort(lane == null ? sourcePort : lane.port());
            boolean dontFragment = path != SendPath.FRAGMENTABLE;
            if (isJumbo) {
                frames.sendInPieces(
                        payload, length, hop, destination.port(), dontFragment, trafficClass);
                block.release(offset);
            } else {
                frames.send(payload, length, hop, destination.port(), dontFragment, trafficClass);
            }
        } else {
            append(
                    path,
                    lane,
                    offset,
                    headLength,
                    tailAddress,
                    tailLength,
                    destination,
                    sourceIp,
                    connectionId,
                    trafficClass);
        }
    }

    /** Has the kernel's sockets send a datagram from where it lies. */
    private void append(
            SendPath path,
            LaneSocket lane,
            int offset,
            int headLength,
            long tailAddress,
            int tailLength,
            UdpAddress destination,
            UdpAddress sourceIp,
            int connectionId,
            int trafficClass) {
        if (isInBlock(offset)) {
            block.keep(offset, headLength);
        } else {
            borrowed[borrowedCount++] = offset;
        }
        kernel.append(
                path,
                lane,
                umem.memory().address(offset),
                headLength,
                tailAddress,
                tailLength,
                destination,
                sourceIp,
                connectionId,
                trafficClass);
    }

    private Departure departure(
            SendPath path, NextHop hop, UdpAddress sourceIp, int length, int offset) {
        if (path == SendPath.MARKED) {
            return Departure.FOR_KERNEL;
        }
        if (hop == null) {
            return Departure.WITHOUT_NEXT_HOP;
        }
        if (!sourceIp.hasIpOf(hop.source()) && !sourceIp.hasIpOf(UdpAddress.NONE)) {
            return Departure.FROM_OTHER_ADDRESS;
        }
        int pieces = frames.piecesOf(length);
        if (pieces == 0 || length > OuterHeaders.payloadMax(hop, path != SendPath.FRAGMENTABLE)) {
            return Departure.TOO_LONG;
        }
        if (!frames.hasRoom(pieces) || isInBlock(offset) && !frames.hasFrames(pieces)) {
            return Departure.WITHOUT_ROOM;
        }
        return Departure.FRAME;
    }

    private int moveToFrame(int offset, int headLength) {
        int payload = frames.take();
        buffer.putBytes(payload, buffer, offset, headLength);
        block.release(offset);
        return payload;
    }

    @Override
    public void flush() {
        frames.flush();
        kernel.flush();
        while (borrowedCount > 0) {
            frames.give(borrowed[--borrowedCount]);
        }
        block.empty();
    }

    @Override
    public boolean isUnsent() {
        return frames.isUnsent();
    }

    private boolean isInBlock(int offset) {
        return offset >= blockBegin && offset < blockEnd;
    }

    @Override
    public long datagramsSent() {
        return frames.framesSent() + kernel.datagramsSent();
    }

    @Override
    public long bytesSent() {
        return frames.bytesSent() + kernel.bytesSent();
    }

    /**
     * Returns how many datagrams left this way, or tried to: the kernel may have refused some. May
     * be called on any thread.
     */
    public long count(Departure departure) {
        return departures.read(departure);
    }

    /** Closes the kernel's sockets. The owner of the AF_XDP socket and the memory closes those. */
    @Override
    public void close() {
        kernel.close();
    }
}
