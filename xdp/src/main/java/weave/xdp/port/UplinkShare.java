package weave.xdp.port;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import weave.core.udp.DatagramSender;
import weave.core.udp.NextHopTable;
import weave.core.udp.Uplink;
import weave.xdp.socket.ChunkSize;
import weave.xdp.socket.CopyMode;
import weave.xdp.socket.FramePool;
import weave.xdp.socket.Umem;
import weave.xdp.socket.XdpSocket;
import weave.xdp.socket.XdpSocketConfig;

/**
 * The part of an {@link XdpUplink} that belongs to one queue of the dataplane. Of n shares, number
 * q serves the queues q, q + n, q + 2n and so on of every NIC, and sends by queue q of one NIC. It
 * has its own sockets and memory. Its methods are cold, and for the control thread.
 *
 * <p>Within its budget, the memory has address space for all queues that the NICs can be given.
 * Only the part in use is registered with the kernel, and takes pages.
 */
public final class UplinkShare implements Uplink {
    /**
     * The length of the jumbo frames that most cards can receive. The MTU may be raised so far
     * without new memory.
     */
    private static final int FRAME_LENGTH_JUMBO = 9_238;

    /** A socket and the queue that it is bound to. */
    record Bound(XdpNic nic, int queue, XdpSocket socket) {}

    private final int number;
    private final int shares;
    private final NextHopTable nextHops;
    private final int frameSize;
    private final int joinedLengthMax;
    private final ShareMemory memory;
    private final Umem umem;
    private final FramePool receivePool;
    private final FramePool sendPool;

    /**
     * Descriptors that stay the same when sockets are replaced: one for each socket of the
     * beginning, and one for all that are added later.
     */
    private final StableDescriptor[] fds;

    private final List<Bound> sockets = new ArrayList<>();

    /** Datagrams that closed sockets have received, by queue. */
    private final Map<Integer, Long> receivedByClosed = new HashMap<>();

    private XdpUplinkConfig config;
    private int receiveFrames;
    private XdpSocket sending;
    private XdpSource source;
    private XdpTarget target;
    private long lentByClosed;

    /**
     * @param number from 0 to the number of shares minus 1
     */
    UplinkShare(XdpUplinkConfig config, int number, NextHopTable nextHops) {
        this.config = config;
        this.number = number;
        this.nextHops = nextHops;
        shares = config.shares();
        frameSize =
                config.chunkSize() == 0
                        ? ChunkSize.of(config.copyMode(), config.mtu())
                        : config.chunkSize();
        joinedLengthMax = Math.max(config.frameLengthMax(), FRAME_LENGTH_JUMBO);
        int atFirst = 0;
        int possible = config.spareNics() * queuesOf(config.nics().getFirst().queuesMax());
        for (XdpNic nic : config.nics()) {
            atFirst += queuesOf(nic.queues());
            possible += queuesOf(Math.max(nic.queues(), nic.queuesMax()));
        }
        int joinFrames = XdpSource.blockFrames(config.batch(), joinedLengthMax, frameSize);
        memory = ShareMemory.plan(config, frameSize, atFirst, possible, joinFrames);
        umem = new Umem(memory.frames(), frameSize, config.hugePages(), config.metadata());
        umem.registerOnlyTaken();
        sendPool = umem.pool(memory.sendFrames());
        receivePool = umem.pool(0);
        fds = new StableDescriptor[Math.min(memory.socketsMax(), atFirst + 1)];
        Arrays.setAll(fds, _ -> new StableDescriptor());
    }

    /** Returns how many queues this share serves of a NIC that has {@code queues} queues. */
    private int queuesOf(int queues) {
        return queues <= number ? 0 : Math.ceilDiv(queues - number, shares);
    }

    /** The length in bytes of the longest frame that there is room for. */
    int frameLengthMax() {
        return joinedLengthMax;
    }

    /**
     * Opens a socket for each queue that this share serves and has memory for, and receives by them
     * from now on. It sends by none before {@link #sendBy}. To be called while the agents stand
     * still.
     *
     * @param queuesAtAttach by the index of a NIC, how many queues it had before the program came
     * @throws weave.linux.LinuxException if the kernel refuses; no socket is open then
     */
    void open(XdpUplinkConfig now, Map<Integer, Integer> queuesAtAttach) {
        config = now;
        int wanted = 0;
        for (XdpNic nic : now.nics()) {
            wanted += queuesOf(nic.queues());
        }
        int count = memory.sockets(now, wanted);
        int frames = count * memory.framesPerSocket(now);
        if (frames > receiveFrames) {
            umem.grow(receivePool, frames - receiveFrames);
            receiveFrames = frames;
        }
        try {
            for (int queue = number; sockets.size() < count; queue += shares) {
                for (XdpNic nic : now.nics()) {
                    if (queue < nic.queues() && sockets.size() < count) {
                        boolean isAdded = queue >= queuesAtAttach.get(nic.index());
                        sockets.add(
                                new Bound(
                                        nic,
                                        queue,
                                        XdpSocket.open(
                                                socket(nic, queue, isAdded), umem, receivePool)));
                    }
                }
            }
            pollSockets();
        } catch (RuntimeException refused) {
            close(sockets);
            throw refused;
        }
        use();
    }

    /**
     * A queue that was added after attaching never gets zero copy. virtio-net removes such queues
     * with the program, then fails to release their buffer pools, and the kernel later crashes on
     * the freed memory. Closing in the right order would not help when the daemon is killed.
     *
     * <p>Zero copy goes without {@code need_wakeup}: with it, Intel's drivers stop at a packet for
     * a full RX ring, and receive nothing behind it until the daemon continues.
     */
    private XdpSocketConfig socket(XdpNic nic, int queue, boolean isAdded) {
        CopyMode mode = isAdded ? CopyMode.COPY : config.copyMode();
        return XdpSocketConfig.of(nic.name(), nic.index(), queue)
                .withRingSizes(
                        memory.ringSize(),
                        Integer.highestOneBit(2 * memory.framesPerSocket(config) - 1))
                .withCopyMode(mode)
                .withNeedsWakeup(mode == CopyMode.COPY)
                .withMultiBuffer(config.needsMultiBuffer(frameSize))
                .withBusyPollBudget(config.pollsBusily() ? config.batch() : 0);
    }

    private void pollSockets() {
        int single = sockets.size() <= fds.length ? sockets.size() : fds.length - 1;
        for (int i = 0; i < single; i++) {
            fds[i].become(sockets.get(i).socket().fd());
        }
        if (single < sockets.size()) {
            int[] rest = new int[sockets.size() - single];
            Arrays.setAll(rest, i -> sockets.get(single + i).socket().fd());
            fds[single].becomeAnyOf(rest);
        }
    }

    private void use() {
        XdpSocket[] all = new XdpSocket[sockets.size()];
        Arrays.setAll(all, i -> sockets.get(i).socket());
        if (source != null) {
            source.reopen(all);
        } else if (all.length > 0) {
            source = new XdpSource(all, umem, receivePool, config.batch(), joinedLengthMax);
        }
        sending = null;
        if (target != null) {
            target.reopen(null, config);
        }
    }

    /**
     * Sends by one of these NICs from now on; the shares spread over them. To be called while the
     * agents stand still.
     *
     * @param active the indices of the NICs that carry traffic
     */
    void sendBy(List<Integer> active) {
        List<XdpSocket> usable = new ArrayList<>();
        for (Bound bound : sockets) {
            if (bound.queue() == number && active.contains(bound.nic().index())) {
                usable.add(bound.socket());
            }
        }
        sending = usable.isEmpty() ? null : usable.get(number % usable.size());
        if (target != null) {
            target.failOver(sending);
        }
    }

    /** Closes the sockets. Afterwards the kernel has none of our frames. */
    void closeSockets() {
        for (int i = 0; i < sockets.size(); i++) {
            receivedByClosed.merge(sockets.get(i).queue(), source.received(i), Long::sum);
        }
        close(sockets);
        use();
    }

    private void close(List<Bound> closing) {
        for (StableDescriptor fd : fds) {
            fd.becomeNothing();
        }
        for (Bound bound : closing) {
            bound.socket().close(receivePool, sendPool);
            lentByClosed += bound.socket().lent() - bound.socket().returned();
        }
        closing.clear();
    }

    @Override
    public XdpSource source() {
        return source;
    }

    @Override
    public XdpTarget target(DatagramSender kernel) {
        assert target == null : "one egress";
        target =
                new XdpTarget(
                        sending,
                        umem,
                        sendPool,
                        config.blockLength(),
                        kernel,
                        nextHops,
                        config.port());
        target.reopen(sending, config);
        return target;
    }

    /** The target by which egress sends; {@code null} before it is made. */
    public XdpTarget target() {
        return target;
    }

    @Override
    public int[] fds() {
        int[] numbers = new int[fds.length];
        Arrays.setAll(numbers, i -> fds[i].number());
        return numbers;
    }

    /** The open sockets. */
    List<Bound> sockets() {
        return sockets;
    }

    /** The number of datagrams that have come by this queue of all NICs. */
    long received(int queue) {
        long sum = receivedByClosed.getOrDefault(queue, 0L);
        for (int i = 0; i < sockets.size(); i++) {
            sum += sockets.get(i).queue() == queue ? source.received(i) : 0;
        }
        return sum;
    }

    int framesMissing() {
        return receiveFrames + memory.sendFrames() - receivePool.count() - sendPool.count();
    }

    long framesLent() {
        long lent = lentByClosed;
        for (Bound bound : sockets) {
            lent += bound.socket().lent() - bound.socket().returned();
        }
        return lent;
    }

    /** Frees the memory. To be called after {@link #closeSockets}. */
    void close() {
        for (StableDescriptor fd : fds) {
            fd.close();
        }
        umem.close();
    }
}
