package weave.xdp.port;

import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import weave.core.frame.Checksum;
import weave.core.frame.Ethernet;
import weave.core.frame.Udp;
import weave.core.udp.NextHops.NextHop;
import weave.linux.Errno;
import weave.linux.xdp.XskTxMetadata;
import weave.xdp.program.VlanTag;
import weave.xdp.socket.CompletionRing;
import weave.xdp.socket.FramePool;
import weave.xdp.socket.TxRing;
import weave.xdp.socket.Umem;
import weave.xdp.socket.XdpSocket;

/**
 * Sends datagrams as frames by a queue of the network card. It writes the headers before the
 * payload, hands the frames over to the kernel, and takes them back once they are sent. Used by
 * egress only.
 *
 * <pre>
 *   a frame:   | free | metadata | Ethernet, IPv4, UDP | payload                      |
 *              0      40         64                    106                  frame size
 * </pre>
 *
 * A VLAN tag moves the Ethernet header four bytes to the left, and IPv6 another 20. A payload that
 * is longer than one frame continues in further ones, if the socket is multi-buffer.
 */
final class FrameSender {
    /**
     * Where a frame begins in its piece of memory: a multiple of 8, with room for metadata before
     * it.
     */
    private static final int FRAME_OFFSET = 64;

    private static final int PAYLOAD_OFFSET = FRAME_OFFSET + OuterHeaders.IPV4_LENGTH;

    /**
     * How often in a row we call the kernel without it taking a frame, before we give up until the
     * next flush. It matters in copy mode, where the kernel takes frames only during such a call.
     */
    private static final int VAIN_CALLS_MAX = 64;

    private static final int COMPLETIONS_MAX = 256;

    /** The greatest number of frames that wait in the TX ring, however large that is. */
    static final int WAITING_MAX = 2048;

    /** Enough for jumbo frames, and within the limit of every multi-buffer driver. */
    private static final int PIECES_MAX = 3;

    /** Other sockets that were sent by, and may still complete frames. */
    private XdpSocket[] former = {};

    /** The slots of the TX ring beyond {@link #WAITING_MAX}. */
    private int unusedSlots;

    /** {@code null} while there is no socket to send by. */
    private XdpSocket socket;

    private TxRing tx;
    private CompletionRing completion;
    private final Umem umem;
    private final UnsafeBuffer buffer;
    private final FramePool pool;
    private final OuterHeaders headers;
    private int vainCallsMax;
    private boolean checksumsLeft;
    private boolean isUnsent;
    private long framesSent;
    private long bytesSent;

    /**
     * @param socket without {@code needsWakeup}, its TX ring asks for a wake-up all the time
     * @param umem needs {@link Umem#hasMetadata metadata} for the checksum offload
     */
    FrameSender(XdpSocket socket, Umem umem, FramePool pool, int sourcePort) {
        this.umem = umem;
        this.pool = pool;
        buffer = umem.memory().buffer();
        headers = new OuterHeaders(buffer, sourcePort);
        reopen(socket);
    }

    /**
     * Changes over to another socket. The old one must be closed and its frames be in the pool. To
     * be called while egress stands still.
     *
     * @param other {@code null} to send by none
     */
    void reopen(XdpSocket other) {
        former = new XdpSocket[0];
        use(other);
    }

    /**
     * Changes over to another socket while the old one stays open. To be called while egress stands
     * still.
     *
     * <p>Frames cannot be taken back from the old TX ring. If they left when that NIC's link
     * returns, the switch would learn the bond's MAC on a standby port. So their MAC addresses are
     * zeroed, which switches discard.
     *
     * @param other {@code null} to send by none
     */
    void failOver(XdpSocket other) {
        if (other == socket) {
            return;
        }
        if (socket != null) {
            for (int age = tx.waiting() - 1; age >= 0; age--) {
                buffer.setMemory(tx.recentOffset(age), Ethernet.TYPE_OFFSET, (byte) 0);
            }
            if (!Arrays.asList(former).contains(socket)) {
                former = Arrays.copyOf(former, former.length + 1);
                former[former.length - 1] = socket;
            }
        }
        use(other);
    }

    private void use(XdpSocket other) {
        socket = other;
        isUnsent = false;
        if (other != null) {
            tx = other.tx();
            completion = other.completion();
            unusedSlots = Math.max(0, tx.size() - WAITING_MAX);
            vainCallsMax = other.isZeroCopy() ? 1 : VAIN_CALLS_MAX;
        }
    }

    /** Sets the VLAN of the frames: no tag or one. To be called while egress stands still. */
    void vlan(List<VlanTag> tags) {
        assert tags.size() <= 1 : tags;
        headers.vlan(tags);
    }

    /**
     * Sets whether the kernel is asked for checksums. To be called while egress stands still.
     *
     * @param isOn has no effect if the memory has no metadata
     */
    void offloadChecksums(boolean isOn) {
        checksumsLeft = isOn && umem.hasMetadata();
    }

    /** Sets the UDP source port of the datagrams that follow. */
    void sourcePort(int port) {
        headers.sourcePort(port);
    }

    /** The greatest length in bytes of a payload in one frame. */
    int payloadMax() {
        return umem.memory().frameSize() - PAYLOAD_OFFSET;
    }

    /** Returns how many frames a payload takes; 0 if the socket cannot send one so long. */
    int piecesOf(int length) {
        if (length <= payloadMax()) {
            return 1;
        }
        int count = 1 + Math.ceilDiv(length - payloadMax(), pieceMax());
        return count <= PIECES_MAX && socket != null && socket.isMultiBuffer() ? count : 0;
    }

    /** If the memory has metadata, the kernel requires room for it before every piece. */
    private int pieceOffset() {
        return umem.hasMetadata() ? (int) XskTxMetadata.SIZE : 0;
    }

    private int pieceMax() {
        return umem.memory().frameSize() - pieceOffset();
    }

    /** Tells whether there is a free frame to write into. */
    boolean hasFrame() {
        return hasFrames(1);
    }

    /** Tells whether there are so many free frames. */
    boolean hasFrames(int count) {
        if (pool.count() < count && socket != null) {
            complete(completion);
            for (XdpSocket other : former) {
                complete(other.completion());
            }
        }
        return pool.count() >= count;
    }

    /**
     * Takes a free frame. Returns where its payload begins. To be called only if {@link #hasFrame}.
     */
    int take() {
        return pool.take() + PAYLOAD_OFFSET;
    }

    /** Gives back a frame that is not sent. */
    void give(int offset) {
        pool.give(umem.frame(offset));
    }

    /** Tells whether the ring has room for another frame. */
    boolean hasRoom() {
        return hasRoom(1);
    }

    /** Tells whether the ring has room for so many frames. */
    boolean hasRoom(int count) {
        return socket != null && tx.room(unusedSlots + count) == unusedSlots + count;
    }

    /**
     * Sends a datagram with the next flush. To be called only if {@link #hasRoom}.
     *
     * @param payload where the payload begins, as {@link #take} returned it
     * @param length the length of the payload in bytes
     * @param port the destination's UDP port
     */
    void send(
            int payload,
            int length,
            NextHop hop,
            int port,
            boolean dontFragment,
            int trafficClass) {
        int begin = headers.put(payload, length, hop, port, dontFragment, trafficClass);
        int frameLength = payload + length - begin;
        // Metadata must be aligned, which it is not before the longer headers of IPv6.
        if (checksumsLeft && begin % Long.BYTES == 0) {
            umem.checksum(begin, payload - Udp.HEADER_LENGTH - begin, Udp.CHECKSUM_OFFSET);
            tx.appendWithMetadata(begin, Ethernet.pad(buffer, begin, frameLength));
        } else {
            headers.completeChecksum(payload, length, 0);
            tx.append(begin, Ethernet.pad(buffer, begin, frameLength));
        }
        framesSent++;
        bytesSent += length;
    }

    /**
     * Copies a datagram into several frames and sends them with the next flush. To be called only
     * if there are frames and room for its {@link #piecesOf pieces}.
     *
     * @param offset where the payload begins; it is not in a frame of the pool
     */
    void sendInPieces(
            int offset, int length, NextHop hop, int port, boolean dontFragment, int trafficClass) {
        int count = piecesOf(length);
        int first = payloadMax();
        int payload = take();
        buffer.putBytes(payload, buffer, offset, first);
        int begin = headers.put(payload, length, hop, port, dontFragment, trafficClass);
        headers.completeChecksum(
                payload, first, Checksum.sum(buffer, offset + first, length - first));
        tx.appendContinued(begin, payload + first - begin);
        for (int i = 1, done = first; i < count; i++, done += pieceMax()) {
            int piece = pool.take() + pieceOffset();
            int pieceLength = Math.min(pieceMax(), length - done);
            buffer.putBytes(piece, buffer, offset + done, pieceLength);
            if (i < count - 1) {
                tx.appendContinued(piece, pieceLength);
            } else {
                tx.append(piece, pieceLength);
            }
        }
        framesSent++;
        bytesSent += length;
    }

    /**
     * Hands frames over to the kernel, and takes back those that are sent. In copy mode the kernel
     * takes only a few dozen in one call, so it is called again as long as it takes some. The rest
     * is offered again at the next flush.
     */
    void flush() {
        if (socket == null) {
            return;
        }
        tx.flush();
        int waiting = tx.waiting();
        int vainCalls = 0;
        int errno = 0;
        while (waiting > 0 && vainCalls < vainCallsMax && !isDown(errno) && tx.needsWakeup()) {
            errno = -socket.wakeTransmitter();
            // The kernel takes only as many frames as it has room to give back.
            complete(completion);
            int left = tx.waiting();
            vainCalls = left == waiting ? vainCalls + 1 : 0;
            waiting = left;
        }
        if (vainCalls > 0 && socket.pollsBusily() && !isDown(errno)) {
            socket.wakeDriver();
        }
        complete(completion);
        isUnsent = waiting > 0 && !isDown(errno) && tx.needsWakeup();
    }

    /** Tells whether the interface is down or gone, so that trying again soon does not help. */
    private static boolean isDown(int errno) {
        return errno == Errno.ENETDOWN || errno == Errno.ENXIO;
    }

    /**
     * Tells whether there are frames that the kernel has not taken yet, so that another flush is
     * needed.
     */
    boolean isUnsent() {
        return isUnsent;
    }

    private void complete(CompletionRing ring) {
        for (int count = ring.available(COMPLETIONS_MAX);
                count > 0;
                count = ring.available(COMPLETIONS_MAX)) {
            for (int i = 0; i < count; i++) {
                pool.give(umem.frame(ring.next()));
            }
            ring.release();
        }
    }

    long framesSent() {
        return framesSent;
    }

    /** The number of payload bytes sent. */
    long bytesSent() {
        return bytesSent;
    }
}
