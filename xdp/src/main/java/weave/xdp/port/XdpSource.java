package weave.xdp.port;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import weave.core.fastdp.VxlanLayout;
import weave.core.frame.Ethernet;
import weave.core.frame.FrameMemory;
import weave.core.frame.LeftChecksum;
import weave.core.udp.DatagramSource;
import weave.core.udp.SourceAddress;
import weave.xdp.socket.FillRing;
import weave.xdp.socket.FramePool;
import weave.xdp.socket.RxRing;
import weave.xdp.socket.Umem;
import weave.xdp.socket.XdpSocket;

/**
 * Finds datagrams in the frames that queues of a network card have received, without copying them.
 * Datagrams that the XDP program does not redirect arrive by the ordinary sockets, which have to be
 * read, too. Used by ingress only, with a pool of its own.
 *
 * <p>Only packets that are too long for one frame of the memory arrive in several pieces, and those
 * are copied together. {@link weave.xdp.socket.ChunkSize} has the limits.
 *
 * <pre>
 *   receive:  frames of the last batch ─▶ pool ─▶ fill rings          as many as each has given
 *             RX rings ─▶ checks ─▶ offset, length, source            of this batch
 * </pre>
 */
public final class XdpSource implements DatagramSource {
    private final Umem umem;
    private final FramePool pool;
    private XdpSocket[] sockets;
    private FrameJoiner[] joiners = {};
    private final int joinedLengthMax;
    private final int batch;
    private final OuterDecoder decoder = new OuterDecoder();
    private final Tally arrivals = new Tally(Arrival.values().length);

    /** The number of datagrams that came by each socket. */
    private AtomicLongArray received;

    /** The frames of the current batch. Ingress may read them until the next one. */
    private final int[] held;

    /**
     * The number of frames that came from each socket and have not been replaced in its fill ring
     * yet.
     */
    private int[] taken;

    private final int[] offsets;
    private final int[] lengths;
    private final SourceAddress[] sources;
    private final int[] destinationPorts;
    private final int[] trafficClasses;
    private int heldCount;
    private int count;

    /** The socket that is asked first. It changes with each batch, so that all get their turn. */
    private int turn;

    /**
     * Makes the source and gives each socket its share of the pool to receive into.
     *
     * @param sockets the sockets of queues of one network card, by which nobody else receives
     * @param umem the memory of all these sockets
     * @param pool the pool of the thread that receives
     * @param batch the number of frames, or pieces of frames, that are taken at a time
     * @param joinedLengthMax the length in bytes of the longest frame that may come in several
     *     pieces; 0 if none does
     */
    public XdpSource(
            XdpSocket[] sockets, Umem umem, FramePool pool, int batch, int joinedLengthMax) {
        this.joinedLengthMax = joinedLengthMax;
        this.umem = umem;
        this.pool = pool;
        this.batch = batch;
        held = new int[batch];
        offsets = new int[batch];
        lengths = new int[batch];
        sources = new SourceAddress[batch];
        Arrays.setAll(sources, _ -> new SourceAddress());
        destinationPorts = new int[batch];
        trafficClasses = new int[batch];
        reopen(sockets.clone());
    }

    private static FrameJoiner joiner(Umem umem, int batch, int lengthMax) {
        int frameSize = umem.memory().frameSize();
        int frames = blockFrames(batch, lengthMax, frameSize);
        return new FrameJoiner(
                umem.memory().buffer(), umem.block(frames), frames * frameSize, lengthMax);
    }

    /**
     * Returns how many frames in a row each socket needs as a block to copy long ones together:
     * enough for all of the longest ones that a batch can hold, and for one that has begun.
     */
    static int blockFrames(int batch, int joinedLengthMax, int frameSize) {
        int pieces = Math.ceilDiv(joinedLengthMax, frameSize);
        return pieces == 0 ? 0 : (batch / pieces + 2) * pieces;
    }

    /**
     * Changes over to other sockets. The old ones must be closed and their frames be in the pool.
     * To be called while ingress stands still.
     */
    void reopen(XdpSocket[] others) {
        for (int i = 0; i < heldCount; i++) {
            pool.give(held[i]);
        }
        heldCount = 0;
        count = 0;
        turn = 0;
        taken = new int[others.length];
        received = new AtomicLongArray(others.length);
        int known = joiners.length;
        joiners = Arrays.copyOf(joiners, Math.max(known, others.length));
        for (int i = known; i < joiners.length; i++) {
            joiners[i] = joiner(umem, batch, joinedLengthMax);
        }
        sockets = others;
        for (int i = 0; i < others.length; i++) {
            joiners[i].forget();
            refill(others[i].fill(), pool.count() / (others.length - i));
        }
    }

    @Override
    public FrameMemory memory() {
        return umem.memory();
    }

    @Override
    public int receive() {
        giveBack();
        count = 0;
        turn = turn + 1 < sockets.length ? turn + 1 : 0;
        for (int i = 0; i < sockets.length && heldCount < batch; i++) {
            int socket = turn + i < sockets.length ? turn + i : turn + i - sockets.length;
            take(socket);
        }
        return count;
    }

    /**
     * Takes back the frames that ingress could read, and gives each socket as many as came from it.
     */
    private void giveBack() {
        for (int i = 0; i < heldCount; i++) {
            pool.give(held[i]);
        }
        heldCount = 0;
        for (int i = 0; i < sockets.length; i++) {
            joiners[i].begin();
            FillRing fill = sockets[i].fill();
            if (taken[i] > 0) {
                taken[i] -= refill(fill, taken[i]);
            }
            if (sockets[i].pollsBusily() || fill.needsWakeup()) {
                sockets[i].wakeReceiver();
            }
        }
    }

    private int refill(FillRing fill, int wanted) {
        int frames = fill.room(Math.min(wanted, pool.count()));
        for (int i = 0; i < frames; i++) {
            fill.append(pool.take());
        }
        if (frames > 0) {
            fill.flush();
        }
        return frames;
    }

    private void take(int socket) {
        RxRing rx = sockets[socket].rx();
        FrameJoiner joiner = joiners[socket];
        int pieces = rx.available(batch - heldCount);
        int before = count;
        int i = 0;
        for (; i < pieces && joiner.hasRoom(); i++) {
            int offset = rx.next();
            held[heldCount++] = umem.frame(offset);
            if (rx.isContinued()) {
                joiner.add(offset, rx.length());
            } else if (joiner.isOpen()) {
                acceptJoined(joiner, joiner.finish(offset, rx.length()));
            } else {
                accept(offset, rx.length());
            }
        }
        if (i > 0) {
            rx.release();
            taken[socket] += i;
            received.setOpaque(socket, received.getPlain(socket) + count - before);
        }
    }

    private void acceptJoined(FrameJoiner joiner, int offset) {
        if (offset < 0) {
            arrivals.increment(Arrival.TOO_LONG);
        } else {
            accept(offset, joiner.length());
        }
    }

    private void accept(int offset, int length) {
        Arrival arrival = decoder.decode(umem.memory().buffer(), offset, length);
        if (arrival == Arrival.WRONG_UDP_CHECKSUM && finishInside()) {
            arrival = decoder.decode(umem.memory().buffer(), offset, length);
        }
        arrivals.increment(arrival);
        if (arrival.isGood()) {
            offsets[count] = decoder.payloadOffset();
            lengths[count] = decoder.payloadLength();
            sources[count].set(decoder.source());
            destinationPorts[count] = decoder.destinationPort();
            trafficClasses[count] = decoder.trafficClass();
            count++;
        }
    }

    /**
     * Completes the checksum inside a VXLAN datagram. A sender that leaves the inner checksum to
     * its network card has computed the outer one for the completed frame, so the outer one is
     * right only afterwards.
     *
     * @return whether there was such a checksum to complete
     */
    private boolean finishInside() {
        int frame = decoder.payloadOffset() + VxlanLayout.HEADER_LENGTH;
        int length = decoder.payloadLength() - VxlanLayout.HEADER_LENGTH;
        return length >= Ethernet.HEADER_LENGTH
                && LeftChecksum.complete(umem.memory().buffer(), frame, length);
    }

    @Override
    public int offset(int index) {
        return offsets[index];
    }

    @Override
    public int length(int index) {
        return lengths[index];
    }

    @Override
    public int segmentLength(int index) {
        return lengths[index];
    }

    @Override
    public void source(int index, SourceAddress into) {
        into.set(sources[index]);
    }

    @Override
    public int trafficClass(int index) {
        return trafficClasses[index];
    }

    @Override
    public int destinationPort(int index) {
        return destinationPorts[index];
    }

    /** Returns how many frames had this outcome so far. May be called on any thread. */
    public long count(Arrival arrival) {
        return arrivals.read(arrival);
    }

    /**
     * Returns how many datagrams have come by one of the current sockets. For the thread that
     * replaces them.
     */
    long received(int socket) {
        return received.getOpaque(socket);
    }

    /**
     * Gives back the frames of the last batch. The owner of the sockets and the memory closes
     * those.
     */
    @Override
    public void close() {
        for (int i = 0; i < heldCount; i++) {
            pool.give(held[i]);
        }
        heldCount = 0;
        count = 0;
    }
}
