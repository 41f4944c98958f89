package weave.core.udp;

import java.util.concurrent.TimeUnit;

/**
 * Limits the bytes that one socket has queued in the kernel to what its link drains in {@link
 * #TARGET_NANOS}. The drain rate is measured, between sends, while the queue is not empty. Backlogs
 * are in the unit of {@code SIOCOUTQ}, which includes the kernel's overhead for each packet.
 *
 * <p>There is no limit until a queue has stood for {@link #LEARN_NANOS}, so a fast NIC takes any
 * burst. A queue that runs empty after a drop had too low a limit, which is then doubled.
 */
final class BacklogLimit {
    /**
     * Queueing delay to aim at. One more GSO frame is admitted just below the limit: 52 ms at 10
     * Mbit/s.
     */
    static final long TARGET_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    /** Longer than a NIC delays its transmit completions. */
    static final long LEARN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The weight of older measurements is halved when they span more than this. */
    private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Two full-size packets may wait on the slowest link. */
    static final int LIMIT_MIN = 4096;

    private int backlog;
    private long measuredNanos;
    private long drained;
    private long busyNanos;
    private long room = Long.MAX_VALUE;
    private boolean hasDropped;

    /** Forgets all measurements; the socket's queue is empty. */
    void reset() {
        backlog = 0;
        drained = 0;
        busyNanos = 0;
        room = Long.MAX_VALUE;
        hasDropped = false;
    }

    /** Takes the socket's backlog before a batch is built. */
    void beforeSend(int bytes, long nowNanos) {
        if (bytes > 0) {
            drained += Math.max(0, backlog - bytes);
            busyNanos += backlog > 0 ? nowNanos - measuredNanos : 0;
            while (busyNanos > WINDOW_NANOS) {
                drained /= 2;
                busyNanos /= 2;
            }
        } else if (hasDropped) {
            hasDropped = false;
            busyNanos /= 2;
        }
        afterSend(bytes, nowNanos);
        room = isActive() ? LIMIT_MIN + drained * TARGET_NANOS / busyNanos - bytes : Long.MAX_VALUE;
    }

    /** Takes the socket's backlog after a batch has been sent. */
    void afterSend(int bytes, long nowNanos) {
        backlog = bytes;
        measuredNanos = nowNanos;
    }

    /** Whether a frame may join the batch; if so, it is charged to the limit. */
    boolean admit(int length) {
        if (room <= 0) {
            hasDropped = true;
            return false;
        }
        room -= length;
        return true;
    }

    /** Whether the drain rate is known, so that there is a limit. */
    boolean isActive() {
        return busyNanos >= LEARN_NANOS;
    }
}
