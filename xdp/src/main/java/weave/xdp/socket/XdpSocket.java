package weave.xdp.socket;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Pollfd;
import weave.linux.call.Polling;
import weave.linux.socket.SocketConstants;
import weave.linux.xdp.XdpConstants;
import weave.linux.xdp.XdpStatistics;

/**
 * An AF_XDP socket: one queue of a network interface in user space. Frames that an XDP program
 * redirects to this socket arrive in our memory, and frames from our memory leave by the queue.
 * Neither go through the kernel's network stack.
 *
 * <p>Four rings pass the offsets of frames between us (U) and the kernel (K):
 *
 * <pre>
 *        U                                                K
 *            FillRing        frames to receive into  ──▶
 *            RxRing      ◀── received frames
 *            TxRing          frames to send          ──▶
 *            CompletionRing ◀── frames that were sent
 * </pre>
 *
 * The way of a frame between the rings; {@code pool} is the {@link FramePool} of the agent:
 *
 * <pre>
 *                    refill                      next
 *         pool ───────────▶ FillRing ─▶ K ─▶ RxRing ───────────▶ ours: look at it,
 *         ▲  ▲                                                   then one of
 *         │  │                                  pool.give            │
 *         │  └───────────────────────────────────────────────────────┤ dropped
 *         │ complete                                                 │
 *         └────────── CompletionRing ◀─ K ◀─ TxRing ◀────────────────┘ sent, by this or
 *                                                    append            another socket
 * </pre>
 *
 * <p>A frame is lent to the kernel by one of the rings that lead to K, and comes back by one of
 * those that lead to U. When the socket is closed, all frames come back, even if the interface is
 * gone. {@link #lent} and {@link #returned} count them.
 *
 * <p>What can go wrong: if the fill ring is empty, received frames are dropped. If nobody wakes the
 * kernel, it does not look at the TX ring. If {@link #complete} is not called, the pool runs out of
 * frames. If no XDP program knows the socket, it receives nothing. After the interface is deleted,
 * {@link #wakeTransmitter} returns {@code -ENXIO} or {@code -ENETDOWN}, and the rings stand still.
 *
 * <p>{@link #open} makes the system calls {@code socket}, {@code setsockopt}, {@code getsockopt},
 * {@code mmap} and {@code bind}; afterwards only the wake-ups are system calls. One thread at a
 * time receives ({@link #fill}, {@link #rx}, {@link #wakeReceiver}) and one sends ({@link #tx},
 * {@link #completion}, {@link #wakeTransmitter}). {@link #refill} and {@link #complete} use the
 * same pool, so they are only for one thread that both receives and sends. Two threads need a pool
 * each, and use the rings directly.
 */
public final class XdpSocket implements AutoCloseable {
    private final CallState receiveState = new CallState();
    private final CallState sendState = new CallState();
    private final FileDescriptor file;
    private final Umem umem;
    private final FramePool pool;
    private final FrameLoans receiving;
    private final FrameLoans sending;
    private final RingMapping[] mappings = new RingMapping[4];
    private final FillRing fill;
    private final CompletionRing completion;
    private final RxRing rx;
    private final TxRing tx;
    private final boolean zeroCopy;
    private final boolean usesWakeup;
    private final boolean pollsBusily;
    private final boolean multiBuffer;
    private final MemorySegment pollfd = Arena.ofAuto().allocate(Pollfd.LAYOUT);
    private boolean open = true;

    /**
     * Opens a socket. The XDP program that redirects to it must then be given its {@link #fd}.
     *
     * @param umem the memory for its frames, which other sockets may use, too
     * @param pool the pool of the agent that uses the socket
     * @throws LinuxException if the kernel refuses, with what to do about it if that is known
     */
    public static XdpSocket open(XdpSocketConfig config, Umem umem, FramePool pool) {
        return new XdpSocket(config, umem, pool);
    }

    private XdpSocket(XdpSocketConfig config, Umem umem, FramePool pool) {
        this.umem = umem;
        this.pool = pool;
        pollsBusily = config.busyPollBudget() > 0;
        usesWakeup = config.needsWakeup();
        multiBuffer = config.multiBuffer();
        SocketSetup setup = new SocketSetup(config, receiveState);
        file = setup.socket();
        Pollfd.set(pollfd, 0, file.number(), Pollfd.POLLOUT);
        XdpSocket other = umem.sharable(config.copyMode());
        int number = umem.join(this);
        receiving = umem.loans(2 * number + 1);
        sending = umem.loans(2 * number + 2);
        try {
            if (other == null) {
                umem.register(receiveState, file.number());
            }
            MemorySegment offsets = setup.offsets();
            int size = config.ringSize();
            fill =
                    new FillRing(
                            map(
                                    0,
                                    RingPlace.fill(offsets),
                                    config.fillSize(),
                                    FillRing.SLOT_LENGTH),
                            receiving);
            completion =
                    new CompletionRing(
                            map(1, RingPlace.completion(offsets), size, CompletionRing.SLOT_LENGTH),
                            sending);
            rx =
                    new RxRing(
                            map(2, RingPlace.receive(offsets), size, RxRing.SLOT_LENGTH),
                            receiving);
            tx = new TxRing(map(3, RingPlace.transmit(offsets), size, TxRing.SLOT_LENGTH), sending);
            setup.pollBusily();
            setup.bind(other == null ? -1 : other.fd());
            zeroCopy = setup.isZeroCopy();
        } catch (RuntimeException refused) {
            close();
            throw refused;
        }
    }

    private RingMapping map(int index, RingPlace place, int size, int slotLength) {
        mappings[index] = place.open(file.number(), size, slotLength);
        return mappings[index];
    }

    /**
     * The file descriptor for the XDP program's map and for {@code poll(2)}. Only valid while the
     * socket is open.
     */
    public int fd() {
        return file.number();
    }

    public FillRing fill() {
        return fill;
    }

    public CompletionRing completion() {
        return completion;
    }

    public RxRing rx() {
        return rx;
    }

    public TxRing tx() {
        return tx;
    }

    /** Tells whether the network card itself writes and reads our memory. */
    public boolean isZeroCopy() {
        return zeroCopy;
    }

    /**
     * Tells whether the kernel moves frames in our system calls. If so, {@link #wakeReceiver} has
     * to be called each time before looking for frames.
     */
    public boolean pollsBusily() {
        return pollsBusily;
    }

    /** Tells whether a packet may consist of several frames. */
    public boolean isMultiBuffer() {
        return multiBuffer;
    }

    /**
     * Gives the kernel frames of the pool to receive into, at most {@code wanted}. Returns how
     * many.
     */
    public int refill(int wanted) {
        int count = fill.room(Math.min(wanted, pool.count()));
        for (int i = 0; i < count; i++) {
            fill.append(pool.take());
        }
        if (count > 0) {
            fill.flush();
        }
        return count;
    }

    /** Takes frames that were sent back into the pool, at most {@code wanted}. Returns how many. */
    public int complete(int wanted) {
        int count = completion.available(wanted);
        for (int i = 0; i < count; i++) {
            pool.give(umem.frame(completion.next()));
        }
        if (count > 0) {
            completion.release();
        }
        return count;
    }

    /** Has the kernel receive. Returns 0 or {@code -errno}. */
    public int wakeReceiver() {
        return Datagrams.recvfrom(
                receiveState, file.number(), 0, 0, SocketConstants.MSG_DONTWAIT, 0, 0);
    }

    /**
     * Has the kernel send. In copy mode it sends a few dozen frames before this returns. Returns 0
     * or {@code -errno}: {@code EAGAIN} means that more frames are left, {@code EBUSY} and {@code
     * ENOBUFS} that the kernel cannot send at the moment.
     */
    public int wakeTransmitter() {
        return Datagrams.sendto(sendState, file.number(), 0, 0, SocketConstants.MSG_DONTWAIT, 0, 0);
    }

    /**
     * Wakes the driver's transmit path of a socket that {@link #pollsBusily}. There {@link
     * #wakeTransmitter} only polls the NAPI instance that receives, which does not send if transmit
     * has an interrupt of its own. {@code poll(2)} wakes the driver in any case.
     */
    public void wakeDriver() {
        Polling.poll(sendState, pollfd.address(), 1, 0);
    }

    /**
     * Wakes the kernel where it has work left, in case the agents sleep: a wake-up is lost while a
     * NIC resets, and some drivers report completions only when woken. Cold; may be called on any
     * thread while the socket is open.
     */
    public void wakeIfPending() {
        RingIndices now = indices();
        if (mappings[0].needsWakeup()) {
            Datagrams.recvfrom(new CallState(), fd(), 0, 0, SocketConstants.MSG_DONTWAIT, 0, 0);
        }
        if (now.uncompleted() > 0) {
            Datagrams.sendto(new CallState(), fd(), 0, 0, SocketConstants.MSG_DONTWAIT, 0, 0);
        }
    }

    /** Reads the rings' indices. Cold; may be called on any thread while the socket is open. */
    public RingIndices indices() {
        // Along a frame's way backwards, so that no difference is negative.
        int rxConsumer = mappings[2].consumerAcquire();
        int rxProducer = mappings[2].producerAcquire();
        int fillConsumer = mappings[0].consumerAcquire();
        int completionConsumer = mappings[1].consumerAcquire();
        int completionProducer = mappings[1].producerAcquire();
        int txConsumer = mappings[3].consumerAcquire();
        return new RingIndices(
                mappings[0].producerAcquire(),
                fillConsumer,
                rxProducer,
                rxConsumer,
                mappings[3].producerAcquire(),
                txConsumer,
                completionProducer,
                completionConsumer,
                usesWakeup ? mappings[0].needsWakeup() : zeroCopy);
    }

    /** The number of frames that were ever lent to the kernel. */
    public long lent() {
        return receiving.lent() + sending.lent();
    }

    /**
     * The number of frames that ever came back from the kernel. After {@link #close} it is the
     * number of all that were lent.
     */
    public long returned() {
        return receiving.returned() + sending.returned();
    }

    /** The kernel's counts. To be called only while the socket is open. */
    public XdpCounts counts() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment counts = arena.allocate(XdpStatistics.LAYOUT);
            SocketSetup.option(
                    new CallState(),
                    file.number(),
                    "get the statistics",
                    XdpConstants.XDP_STATISTICS,
                    counts);
            return new XdpCounts(
                    XdpStatistics.rx_dropped(counts, 0),
                    XdpStatistics.rx_ring_full(counts, 0),
                    XdpStatistics.rx_fill_ring_empty_descs(counts, 0),
                    XdpStatistics.rx_invalid_descs(counts, 0)
                            + XdpStatistics.tx_invalid_descs(counts, 0));
        }
    }

    /**
     * Closes the socket and takes all frames back into the pool. Received frames that are still in
     * the ring are lost.
     */
    @Override
    public void close() {
        close(pool, pool);
    }

    /**
     * Closes a socket by which one thread receives and another sends, each with its own pool. See
     * {@link #close()}.
     */
    public void close(FramePool receivePool, FramePool sendPool) {
        if (open) {
            open = false;
            // A mapping keeps the socket alive, too. Only when all are gone does the kernel stop
            // using the memory.
            for (RingMapping mapping : mappings) {
                if (mapping != null) {
                    mapping.close();
                }
            }
            file.close();
            receiving.reclaim(receivePool);
            sending.reclaim(sendPool);
            umem.leave(this);
        }
    }
}
