package weave.core.sleeve.link;

import java.util.concurrent.TimeUnit;
import weave.core.frame.FlowHash;

/**
 * Decides for each class of {@link FlowHash} whether its flows are spread over lanes. Only bulk
 * traffic gains by them: small frames on one lane share datagrams, and on many they cannot. Used by
 * one thread.
 */
public final class LaneDemand {
    /** Far below any per-flow limit, and a hundred times the cost of the probes. */
    static final long BULK_BYTES_PER_SECOND = 4_000_000;

    /** How long a class stays spread after its last bulk traffic. */
    static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(60);

    public static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A host that receives so much more than it sends is acknowledging a stream. */
    private static final int RECEIVER_RATIO = 8;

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

    public LaneDemand(long nowNanos) {
        sampledNanos = nowNanos;
    }

    /** Whether the last sample is old enough for another. */
    public boolean isDue(long nowNanos) {
        return nowNanos - sampledNanos >= SAMPLE_NANOS;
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
