package weave.core.sleeve;

import java.nio.ByteOrder;
import org.agrona.MutableDirectBuffer;
import weave.core.overlay.FrameSealer;

/** The datagram of one path that is being filled, and the path's sequence numbers. */
final class OpenDatagram {
    private static final int NONE = -1;

    /** A record's head, and the longest Ethernet, IPv6 and TCP headers. */
    private static final int HEAD_LENGTH_MAX = 128;

    private final int path;
    private final long self;
    private final FrameSealer sealer;
    private final DatagramSink sink;
    private final int overhead;

    /** Room for the bytes that {@link #sealFromTail} displaces; {@code null} if it is not used. */
    private final byte[] displaced;

    private long sequence;
    private int offset = NONE;
    private int length;
    private int records;

    /** The most bytes that it may have, whatever the path carries by now. */
    private int lengthMax;

    OpenDatagram(int path, long self, FrameSealer sealer, DatagramSink sink, long firstSequence) {
        this.path = path;
        this.self = self;
        this.sealer = sealer;
        this.sink = sink;
        overhead = SleeveLayout.packetOverhead(sealer == null ? 0 : sealer.tagLength());
        sequence = firstSequence;
        displaced = sealer != null && sealer.sealsOutOfPlace() ? new byte[HEAD_LENGTH_MAX] : null;
    }

    boolean isOpen() {
        return offset != NONE;
    }

    /** Bytes that a datagram has beside its records. */
    int overhead() {
        return overhead;
    }

    /** Whether one more frame may join those that are in it. */
    boolean takes(int frameLength, int bound) {
        return records < SleeveLayout.FRAMES_MAX
                && SleeveLayout.fits(length, frameLength, Math.min(bound, lengthMax));
    }

    /** Begins a datagram that will not exceed {@code lengthMax} bytes. */
    void open(int lengthMax) {
        assert !isOpen();
        this.lengthMax = lengthMax;
        offset = sink.claim(lengthMax);
        length = overhead;
        records = 0;
        SleeveLayout.putName(sink.buffer(), offset, self);
    }

    /** Writes the head of a record; returns where its frame is to be written. */
    int addRecord(long source, long destination, int frameLength) {
        int record = offset + length;
        SleeveLayout.putRecordHead(sink.buffer(), record, source, destination, frameLength);
        length += SleeveLayout.FRAME_OVERHEAD + frameLength;
        records++;
        return record + SleeveLayout.FRAME_OVERHEAD;
    }

    /** Seals the datagram, if the connection is sealed, and hands it over. */
    void submit() {
        if (sealer != null) {
            long field = putSequenceField();
            sealer.seal(sink.buffer(), offset + overhead, length - overhead, field);
        }
        submit(length, 0, 0);
    }

    /** Seals and hands over a datagram whose last bytes lie elsewhere, outside the heap. */
    void submitGathered(MutableDirectBuffer tail, int tailOffset, int tailLength) {
        int headLength = length - tailLength;
        if (sealer == null) {
            submit(headLength, tail.addressOffset() + tailOffset, tailLength);
            return;
        }
        long field = putSequenceField();
        int head = headLength - overhead;
        if (displaced != null && head <= displaced.length && head <= tailOffset) {
            sealFromTail(tail, tailOffset - head, head, field);
        } else {
            sealer.seal(
                    sink.buffer(), offset + overhead, head, tail, tailOffset, tailLength, field);
        }
        submit(length, 0, 0);
    }

    /**
     * Encrypts straight out of the GSO frame. A one-shot cipher needs contiguous plaintext, so the
     * short head is put in front of the payload for the duration of the call, instead of copying
     * the payload behind the head.
     *
     * @param text where the head is to begin in {@code tail}
     */
    private void sealFromTail(MutableDirectBuffer tail, int text, int head, long field) {
        MutableDirectBuffer buffer = sink.buffer();
        tail.getBytes(text, displaced, 0, head);
        tail.putBytes(text, buffer, offset + overhead, head);
        sealer.seal(buffer, offset + overhead, 0, tail, text, length - overhead, field);
        tail.putBytes(text, displaced, 0, head);
    }

    private void submit(int headLength, long tailAddress, int tailLength) {
        int finished = offset;
        offset = NONE;
        sink.submit(path, finished, headLength, tailAddress, tailLength);
    }

    private long putSequenceField() {
        long field = SleeveLayout.sequenceField(path, sequence++) | sealer.epochField();
        sink.buffer().putLong(offset + SleeveLayout.SEQUENCE_OFFSET, field, ByteOrder.BIG_ENDIAN);
        return field;
    }
}
