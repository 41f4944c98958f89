package weave.xdp.port;

import java.util.Arrays;
import weave.core.udp.DatagramSender;
import weave.core.udp.NextHopTable;
import weave.core.udp.Uplink;
import weave.xdp.socket.ChunkSize;
import weave.xdp.socket.FramePool;
import weave.xdp.socket.Umem;
import weave.xdp.socket.XdpSocket;
import weave.xdp.socket.XdpSocketConfig;

/**
 * The part of an {@link XdpUplink} that belongs to one queue of the dataplane. Of n shares, number
 * q serves the queues q, q + n, q + 2n and so on of the network card, and sends by the first of
 * them. It has its own sockets and memory. Its methods are cold, and for the control thread.
 *
 * <pre>
 *   memory:  | receive: a ring and a batch per queue | send: two rings | blocks |
 * </pre>
 */
public final class UplinkShare implements Uplink {
    private static final int RING_SIZE = 2048;

    /**
     * The length of the jumbo frames that most cards can receive. The MTU may be raised so far
     * without new memory.
     */
    private static final int FRAME_LENGTH_JUMBO = 9_238;

    private final int number;
    private final int shares;
    private final XdpUplinkConfig atFirst;
    private final NextHopTable nextHops;
    private final int frameSize;
    private final int joinedLengthMax;
    private final int receiveFrames;
    private final int sendFrames;
    private final Umem umem;
    private final FramePool receivePool;
    private final FramePool sendPool;

    /**
     * A descriptor for each socket, which is readable when the socket is, and stays the same when
     * sockets are replaced.
     */
    private final StableDescriptor[] fds;

    private XdpSocket[] sockets = {};
    private XdpSource source;
    private XdpTarget target;
    private long lentByClosed;

    /**
     * @param number from 0 to the number of shares minus 1
     */
    UplinkShare(XdpUplinkConfig config, int number, NextHopTable nextHops) {
        this.number = number;
        this.nextHops = nextHops;
        shares = config.shares();
        atFirst = config;
        frameSize = ChunkSize.of(config.copyMode(), config.mtu());
        joinedLengthMax = Math.max(config.frameLengthMax(), FRAME_LENGTH_JUMBO);
        int queuesMax = queuesOf(config.queues());
        receiveFrames = queuesMax * (RING_SIZE + config.batch());
        sendFrames = 2 * RING_SIZE;
        int blockFrames =
                XdpTarget.blockFrames(config.blockLength(), frameSize)
                        + queuesMax
                                * XdpSource.blockFrames(config.batch(), joinedLengthMax, frameSize);
        int frames = receiveFrames + sendFrames + blockFrames;
        umem = new Umem(frames, frameSize, config.hugePages(), config.metadata());
        receivePool = umem.pool(receiveFrames);
        sendPool = umem.pool(sendFrames);
        fds = new StableDescriptor[queuesMax];
        Arrays.setAll(fds, _ -> new StableDescriptor());
    }

    /** Returns how many queues this share serves if the card has {@code queues} queues. */
    private int queuesOf(int queues) {
        return queues <= number ? 0 : Math.ceilDiv(queues - number, shares);
    }

    /** The length in bytes of the longest frame that there is room for. */
    int frameLengthMax() {
        return joinedLengthMax;
    }

    /**
     * Opens a socket for each queue that this share serves, and uses these sockets from now on. To
     * be called while the agents stand still.
     *
     * @param queues the number of the card's queues that all shares serve together, at most as many
     *     as in the beginning
     * @throws weave.linux.LinuxException if the kernel refuses; no socket is open then
     */
    void open(XdpUplinkConfig now, int queues) {
        XdpSocket[] opened = new XdpSocket[queuesOf(queues)];
        try {
            for (int i = 0; i < opened.length; i++) {
                opened[i] = XdpSocket.open(socket(now, number + i * shares), umem, receivePool);
                fds[i].become(opened[i].fd());
            }
        } catch (RuntimeException refused) {
            close(opened);
            throw refused;
        }
        use(opened);
    }

    private XdpSocketConfig socket(XdpUplinkConfig now, int queue) {
        return XdpSocketConfig.of(now.device(), now.interfaceIndex(), queue)
                .withRingSize(RING_SIZE)
                .withCopyMode(now.copyMode())
                .withMultiBuffer(!ChunkSize.holds(now.copyMode(), frameSize, now.mtu()))
                .withBusyPollBudget(now.pollsBusily() ? now.batch() : 0);
    }

    private void use(XdpSocket[] others) {
        sockets = others;
        if (source != null) {
            source.reopen(others);
        } else if (others.length > 0) {
            source = new XdpSource(others, umem, receivePool, atFirst.batch(), joinedLengthMax);
        }
        if (target != null) {
            target.reopen(others.length == 0 ? null : others[0]);
        }
    }

    /** Closes the sockets. Afterwards the kernel has none of our frames. */
    void closeSockets() {
        XdpSocket[] closing = sockets;
        sockets = new XdpSocket[0];
        close(closing);
        use(sockets);
    }

    private void close(XdpSocket[] closing) {
        for (int i = 0; i < closing.length; i++) {
            if (closing[i] != null) {
                fds[i].becomeNothing();
                closing[i].close(receivePool, sendPool);
                lentByClosed += closing[i].lent() - closing[i].returned();
            }
        }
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
                        sockets[0],
                        umem,
                        sendPool,
                        atFirst.blockLength(),
                        kernel,
                        nextHops,
                        atFirst.port());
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

    /**
     * The descriptor of the socket of one of the card's queues, for the XDP program. This share
     * must serve that queue.
     */
    int socketFd(int queue) {
        return sockets[queue / shares].fd();
    }

    /**
     * The number of datagrams that have come by one of the card's queues. This share must serve
     * that queue. May be called on any thread.
     */
    long received(int queue) {
        return source.received(queue / shares);
    }

    boolean isZeroCopy() {
        for (XdpSocket socket : sockets) {
            if (!socket.isZeroCopy()) {
                return false;
            }
        }
        return true;
    }

    int framesMissing() {
        return receiveFrames + sendFrames - receivePool.count() - sendPool.count();
    }

    long framesLent() {
        long lent = lentByClosed;
        for (XdpSocket socket : sockets) {
            lent += socket.lent() - socket.returned();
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
