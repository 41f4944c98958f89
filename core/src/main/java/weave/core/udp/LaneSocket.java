package weave.core.udp;

import java.util.concurrent.TimeUnit;
import weave.linux.call.CallState;
import weave.linux.call.Sockets;
import weave.linux.socket.SocketConstants;

/**
 * The socket that gives one lane its source port. It sends with DF, and to one neighbour, so a
 * {@link BacklogLimit} applies while it has a backlog. It is read only while it is one of the
 * {@link BorrowedSockets}. Used by the lane's egress only.
 */
public final class LaneSocket {
    private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final int fd;
    private final int port;
    private final BacklogLimit limit = new BacklogLimit();
    private long uncheckedBytes;
    private long measuredBatch = -1;
    private long busyNanos;
    private boolean isWatched;

    LaneSocket(int fd, int port) {
        this.fd = fd;
        this.port = port;
    }

    /** The previous user keeps this object, and with it the backlog's state. */
    public LaneSocket forAnotherUser() {
        return new LaneSocket(fd, port);
    }

    public int fd() {
        return fd;
    }

    public int port() {
        return port;
    }

    /**
     * Whether a frame may be sent, or has to be dropped because the backlog is at its limit.
     *
     * @param batch a number that changes with each flush
     */
    public boolean admit(CallState state, long batch, int length) {
        if (batch != measuredBatch && (isWatched || uncheckedBytes >= PathSockets.CONGESTED)) {
            measuredBatch = batch;
            measure(state);
        }
        return !isWatched || limit.admit(length);
    }

    private void measure(CallState state) {
        uncheckedBytes = 0;
        int bytes = backlog(state);
        if (!isWatched && bytes < PathSockets.CONGESTED) {
            return;
        }
        if (!isWatched) {
            limit.reset();
        }
        long nowNanos = System.nanoTime();
        limit.beforeSend(bytes, nowNanos);
        if (bytes > 0) {
            busyNanos = nowNanos;
        }
        isWatched = nowNanos - busyNanos < WATCH_NANOS;
    }

    /** Notes that the kernel has taken datagrams of this total length. */
    void sent(CallState state, long bytes) {
        uncheckedBytes += bytes;
        if (isWatched) {
            limit.afterSend(backlog(state), System.nanoTime());
        }
    }

    private int backlog(CallState state) {
        return Math.max(0, Sockets.ioctlInt(state, fd, SocketConstants.SIOCOUTQ));
    }
}
