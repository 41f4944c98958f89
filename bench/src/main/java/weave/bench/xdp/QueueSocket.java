package weave.bench.xdp;

import org.agrona.concurrent.UnsafeBuffer;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.xdp.socket.CompletionRing;
import weave.xdp.socket.FramePool;
import weave.xdp.socket.Umem;
import weave.xdp.socket.XdpSocket;
import weave.xdp.socket.XdpSocketConfig;

/**
 * The socket of a queue, with what all kinds of {@link QueueWork} need. With zero copy the NIC
 * receives the host's own traffic into our chunks too, so every task keeps the fill ring filled.
 */
final class QueueSocket {
    /** The most chunks that sending may hold, so that a stalled TX ring leaves some to receive. */
    static final int SENDING_MAX = 2048;

    private final Umem umem;
    private final FramePool pool;
    private final XdpSocket socket;
    private final String name;
    private final boolean pollsBusily;

    /** Frames that were put into the ring to send and have not come back yet. */
    private int unsent;

    /** Whether the last attempt to send failed with {@code ENETDOWN}. */
    private boolean linkDown;

    /**
     * Drivers reset the link when a socket binds; ice returns {@code ENETDOWN} until it is back.
     */
    private boolean settling = true;

    /** Opens the socket in the network namespace of the calling thread. */
    QueueSocket(XdpSocketConfig config, Umem umem, int frames) {
        this.umem = umem;
        name = config.device() + " queue " + config.queue();
        pollsBusily = config.busyPollBudget() > 0;
        pool = umem.pool(frames);
        socket = XdpSocket.open(config, umem, pool);
        socket.refill(config.ringSize());
        socket.wakeReceiver();
    }

    XdpSocket socket() {
        return socket;
    }

    FramePool pool() {
        return pool;
    }

    Umem umem() {
        return umem;
    }

    UnsafeBuffer buffer() {
        return umem.memory().buffer();
    }

    /** Gives the kernel frames to receive into, and wakes it if need be. */
    void refill() {
        socket.refill(QueueWork.BATCH);
        if (pollsBusily || socket.fill().needsWakeup()) {
            socket.wakeReceiver();
        }
    }

    /** Takes chunks that were sent back into a pool. */
    void complete(FramePool into) {
        CompletionRing completion = socket.completion();
        int count = completion.available(QueueWork.BATCH);
        for (int i = 0; i < count; i++) {
            into.give(umem.frame(completion.next()));
        }
        if (count > 0) {
            completion.release();
        }
        unsent -= count;
    }

    /** Returns how many chunks may be appended to the TX ring now, at most a batch. */
    int sendRoom() {
        return socket.tx().room(Math.min(QueueWork.BATCH, SENDING_MAX - unsent));
    }

    boolean isLinkDown() {
        return linkDown;
    }

    /** From now on a link that is down is an error, because it would falsify the measurement. */
    void endSettling() {
        settling = false;
    }

    /** Sends the last {@code count} frames that were put into the ring. */
    void send(int count) {
        if (count > 0) {
            socket.tx().flush();
            unsent += count;
        }
        if (unsent > 0 && socket.tx().needsWakeup()) {
            int result = socket.wakeTransmitter();
            linkDown = result == -Errno.ENETDOWN;
            if (result < 0 && !isForNow(-result) && !(linkDown && settling)) {
                throw new LinuxException("send by " + name, -result);
            }
        } else {
            linkDown = false;
        }
    }

    private static boolean isForNow(int errno) {
        return errno == Errno.EAGAIN || errno == Errno.EBUSY || errno == Errno.ENOBUFS;
    }
}
