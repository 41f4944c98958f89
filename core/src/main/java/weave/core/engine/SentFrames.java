package weave.core.engine;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.agrona.DirectBuffer;
import weave.core.frame.FlowHash;

/** What one lane has sent, by the frames' size. Egress counts, and the conductor reads. */
public final class SentFrames {
    /** Frames from this length on are bulk traffic: two of them do not share a datagram. */
    static final int BULK_LENGTH = 768;

    private final AtomicLongArray bulkBytes = new AtomicLongArray(FlowHash.CLASSES);
    private final AtomicLong small = new AtomicLong();
    private final AtomicLong backlogged = new AtomicLong();

    SentFrames() {}

    /** Notes a frame, or a GSO frame, of at least {@link #BULK_LENGTH}. */
    void noteBulk(DirectBuffer buffer, int offset, int length) {
        int bucket = FlowHash.bucket(buffer, offset, length);
        if (bucket != FlowHash.NONE) {
            int flowClass = bucket / FlowHash.BUCKETS;
            bulkBytes.setOpaque(flowClass, bulkBytes.getPlain(flowClass) + length);
        }
    }

    void noteSmall(boolean isBacklogged) {
        small.setOpaque(small.getPlain() + 1);
        if (isBacklogged) {
            backlogged.setOpaque(backlogged.getPlain() + 1);
        }
    }

    /** The bytes of long frames in a class of {@link FlowHash}. */
    public long bulkBytes(int flowClass) {
        return bulkBytes.getOpaque(flowClass);
    }

    /** The number of frames below {@link #BULK_LENGTH}. */
    public long small() {
        return small.getOpaque();
    }

    /** Those of them that were sent while egress had a backlog. */
    public long backlogged() {
        return backlogged.getOpaque();
    }
}
