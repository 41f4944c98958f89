package weave.core.engine;

import java.nio.ByteOrder;
import org.agrona.MutableDirectBuffer;
import weave.core.overlay.Crew;
import weave.core.overlay.FrameOpener;
import weave.core.overlay.SharedOpener;
import weave.core.sleeve.SleeveLayout;

/**
 * Opens the datagrams of one message before they are decoded, which happens one after the other: a
 * crew does it, each thread some of them, so one connection uses several processors. Whether each
 * was genuine is remembered until it is asked for.
 */
final class ExpectedBoxes implements Crew.Work {
    /** Datagrams that a thread opens at a time: a few microseconds' work. */
    private static final int PIECE = 8;

    /** Datagrams beyond these are opened when they are decoded. */
    private static final int EXPECTED_MAX = 1024;

    private static final int HEADER_LENGTH =
            SleeveLayout.NAME_LENGTH + SleeveLayout.SEQUENCE_LENGTH;

    private final Crew crew;
    private final boolean[] genuine = new boolean[EXPECTED_MAX];
    private SharedOpener opener;
    private long sender;
    private MutableDirectBuffer buffer;
    private int first;
    private int end;
    private int segmentLength;
    private int count;

    ExpectedBoxes(Crew crew) {
        this.crew = crew;
    }

    /** Lets {@code opener} have what was opened before it asks. */
    FrameOpener expecting(SharedOpener ofConnection) {
        return new Expecting(ofConnection, this);
    }

    /** Takes over the opener of a lane that has moved to this ingress; it may be {@code null}. */
    void serve(FrameOpener of) {
        if (of instanceof Expecting expecting) {
            expecting.boxes = this;
        }
    }

    /** Forgets the last message: the next one may lie in the same place. */
    void forget() {
        count = 0;
    }

    /**
     * Opens the datagrams of a message, if they are worth sharing out.
     *
     * @param by the opener of the neighbour's decoder; {@code null} in clear
     * @param neighbour who has sealed the first of them
     * @param segment the length of each datagram but the last
     */
    void open(
            FrameOpener by,
            long neighbour,
            MutableDirectBuffer of,
            int offset,
            int length,
            int segment) {
        if (length <= PIECE * segment || !(by instanceof Expecting expecting)) {
            return;
        }
        opener = expecting.ofConnection;
        sender = neighbour;
        buffer = of;
        first = offset;
        end = offset + length;
        segmentLength = segment;
        count = Math.min(EXPECTED_MAX, (length + segment - 1) / segment);
        crew.share(this, (count + PIECE - 1) / PIECE);
    }

    @Override
    public void piece(int thread, int number) {
        int last = Math.min(count, (number + 1) * PIECE);
        for (int i = number * PIECE; i < last; i++) {
            genuine[i] = isGenuine(thread, first + i * segmentLength);
        }
    }

    private boolean isGenuine(int thread, int offset) {
        int boxLength = Math.min(segmentLength, end - offset) - HEADER_LENGTH;
        if (boxLength < SleeveLayout.TAG_LENGTH
                || SleeveLayout.senderName(buffer, offset) != sender) {
            return false;
        }
        long field = buffer.getLong(offset + SleeveLayout.SEQUENCE_OFFSET, ByteOrder.BIG_ENDIAN);
        return opener.open(thread, buffer, offset + HEADER_LENGTH, boxLength, field);
    }

    private static final class Expecting implements FrameOpener {
        private final SharedOpener ofConnection;

        /** Those of the lane's {@link ReceivingOwner}. */
        private ExpectedBoxes boxes;

        Expecting(SharedOpener ofConnection, ExpectedBoxes boxes) {
            this.boxes = boxes;
            this.ofConnection = ofConnection;
        }

        @Override
        public boolean open(MutableDirectBuffer of, int offset, int length, long sequenceField) {
            int distance = offset - HEADER_LENGTH - boxes.first;
            boolean wasOpened =
                    boxes.count > 0
                            && ofConnection == boxes.opener
                            && of == boxes.buffer
                            && distance >= 0
                            && distance < boxes.count * boxes.segmentLength;
            if (!wasOpened) {
                return ofConnection.open(of, offset, length, sequenceField);
            }
            boolean isGenuine = boxes.genuine[distance / boxes.segmentLength];
            if (isGenuine) {
                ofConnection.opened(sequenceField);
            }
            return isGenuine;
        }

        @Override
        public int expectedTagLength() {
            return ofConnection.expectedTagLength();
        }

        @Override
        public long number(long sequenceField) {
            return ofConnection.number(sequenceField);
        }
    }
}
