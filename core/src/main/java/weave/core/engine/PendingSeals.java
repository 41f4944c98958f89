package weave.core.engine;

import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import weave.core.overlay.Crew;
import weave.core.overlay.FrameSealer;
import weave.core.overlay.SharedSealer;

/**
 * The datagrams of one egress that are built and queued but not sealed yet. A crew seals them all
 * before they are sent, each thread some of them, so one connection uses several processors.
 * Sequence fields are claimed when datagrams are built, so they keep their order.
 */
final class PendingSeals implements Crew.Work {
    /** Datagrams that a thread seals at a time: a few microseconds' work. */
    private static final int PIECE = 8;

    /** More than these are sealed in several goes. */
    private static final int PENDING_MAX = 1024;

    private final Crew crew;
    private final MutableDirectBuffer buffer;
    private final SharedSealer[] sealers = new SharedSealer[PENDING_MAX];
    private final DirectBuffer[] tails = new DirectBuffer[PENDING_MAX];
    private final int[] offsets = new int[PENDING_MAX];
    private final int[] headLengths = new int[PENDING_MAX];
    private final int[] tailOffsets = new int[PENDING_MAX];
    private final int[] tailLengths = new int[PENDING_MAX];
    private final long[] fields = new long[PENDING_MAX];
    private int count;

    /**
     * @param buffer where datagrams are built
     */
    PendingSeals(Crew crew, MutableDirectBuffer buffer) {
        this.crew = crew;
        this.buffer = buffer;
    }

    /** Puts off what {@code sealer} is asked to seal. */
    FrameSealer puttingOff(SharedSealer sealer) {
        return new PuttingOff(sealer);
    }

    /** Seals all that was put off. To be called before anything is sent. */
    void finish() {
        if (count > 0) {
            try {
                crew.share(this, (count + PIECE - 1) / PIECE);
            } finally {
                Arrays.fill(sealers, 0, count, null);
                count = 0;
            }
        }
    }

    @Override
    public void piece(int thread, int number) {
        int next = number * PIECE;
        int end = Math.min(count, next + PIECE);
        try {
            for (; next < end; next++) {
                seal(thread, next);
            }
        } finally {
            // After a bug. They are queued already, and must not leave in clear.
            for (; next < end; next++) {
                buffer.setMemory(offsets[next], headLengths[next] + tailLengths[next], (byte) 0);
            }
        }
    }

    private void seal(int thread, int index) {
        sealers[index].seal(
                thread,
                buffer,
                offsets[index],
                headLengths[index],
                tails[index],
                tailOffsets[index],
                tailLengths[index],
                fields[index]);
    }

    private final class PuttingOff implements FrameSealer {
        private final SharedSealer sealer;

        PuttingOff(SharedSealer sealer) {
            this.sealer = sealer;
        }

        @Override
        public void seal(MutableDirectBuffer of, int offset, int length, long sequenceField) {
            seal(of, offset, length, of, offset, 0, sequenceField);
        }

        @Override
        public void seal(
                MutableDirectBuffer of,
                int offset,
                int headLength,
                DirectBuffer tail,
                int tailOffset,
                int tailLength,
                long sequenceField) {
            assert of == buffer : "datagrams are built in one buffer";
            if (count == PENDING_MAX) {
                finish();
            }
            sealer.claim(sequenceField);
            sealers[count] = sealer;
            tails[count] = tail;
            offsets[count] = offset;
            headLengths[count] = headLength;
            tailOffsets[count] = tailOffset;
            tailLengths[count] = tailLength;
            fields[count] = sequenceField;
            count++;
        }

        @Override
        public int tagLength() {
            return sealer.tagLength();
        }

        @Override
        public long epochField() {
            return sealer.epochField();
        }

        /** Wipes the old key, so everything under it has to be sealed before. */
        @Override
        public boolean renewKey() {
            finish();
            return sealer.renewKey();
        }
    }
}
