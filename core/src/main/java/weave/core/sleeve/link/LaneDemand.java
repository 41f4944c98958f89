package weave.core.sleeve.link;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import weave.core.frame.FlowHash;

/**
 * Decides for each class of {@link FlowHash} whether its flows are spread over lanes. Bulk traffic
 * gains by them. Small frames share datagrams on one lane, so they are spread only when they
 * saturate its queue. Used by one thread.
 */
public final class LaneDemand {
    /** Far below any per-flow limit, and a hundred times the cost of the probes. */
    static final long BULK_BYTES_PER_SECOND = 4_000_000;

    /** How long a class stays spread after its last bulk traffic. */
    static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(60);

    public static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A host that receives so much more than it sends is acknowledging a stream. */
    private static final int RECEIVER_RATIO = 8;

    /** Small frames a second that saturate the sender's queue, if most wait in a backlog. */
    private static final long BACKLOGGED_FRAMES = 20_000;

    /**
     * Small frames a second that may saturate the receiver's queue, which the sender cannot see.
     */
    private static final long SATURATING_FRAMES = 250_000;

    /**
     * A connection's counters, in bytes.
     *
     * @param tcp sent in long TCP frames
     * @param other sent in other long frames
     * @param sent in all datagrams
     * @param receivedOnLanes on all lanes but the first
     */
    public record Traffic(long tcp, long other, long sent, long receivedOnLanes) {}

    private final long[] spreadUntil = {Long.MIN_VALUE, Long.MIN_VALUE};
    private Traffic last = new Traffic(0, 0, 0, 0);
    private long sampledNanos;
    private long smallSent;
    private long smallBacklogged;

    public LaneDemand(long nowNanos) {
        sampledNanos = nowNanos;
    }

    /** Whether the last sample is old enough for another. */
    public boolean isDue(long nowNanos) {
        return nowNanos - sampledNanos >= SAMPLE_NANOS;
    }

    /**
     * For a host with several queues, before {@link #sample}.
     *
     * @param sent the connection's count of small frames
     * @param backlogged those of them that egress took from a backlog
     */
    public void sampleSmall(long sent, long backlogged, long nowNanos) {
        double seconds = (nowNanos - sampledNanos) / 1e9;
        double rate = (sent - smallSent) / seconds;
        double waiting = (backlogged - smallBacklogged) / seconds;
        if (rate >= SATURATING_FRAMES || waiting >= Math.max(BACKLOGGED_FRAMES, rate / 2)) {
            Arrays.fill(spreadUntil, nowNanos + HOLD_NANOS);
        }
        smallSent = sent;
        smallBacklogged = backlogged;
    }

    public void sample(Traffic now, long nowNanos) {
        long bulk = BULK_BYTES_PER_SECOND * TimeUnit.NANOSECONDS.toMillis(nowNanos - sampledNanos);
        bulk /= TimeUnit.SECONDS.toMillis(1);
        long received = now.receivedOnLanes - last.receivedOnLanes;
        // ACKs follow their streams, so that the TAP gives each stream to the queue of its lane.
        boolean isReceiver = received > bulk && received > RECEIVER_RATIO * (now.sent - last.sent);
        if (now.tcp - last.tcp > bulk || isReceiver) {
            spreadUntil[FlowHash.TCP] = nowNanos + HOLD_NANOS;
        }
        if (now.other - last.other > bulk) {
            spreadUntil[FlowHash.OTHER] = nowNanos + HOLD_NANOS;
        }
        last = now;
        sampledNanos = nowNanos;
    }

    /** One bit for each class that is to be spread. */
    public int classes(long nowNanos) {
        int classes = 0;
        for (int i = 0; i < FlowHash.CLASSES; i++) {
            classes |= nowNanos < spreadUntil[i] ? 1 << i : 0;
        }
        return classes;
    }
}
