package weave.core.overlay;

import org.agrona.MutableDirectBuffer;

/** Opens what the neighbour's {@link FrameSealer} sealed. Used by the ingress agent only. */
public interface FrameOpener {
    /**
     * Verifies and decrypts in place: the tag lies at {@code offset}, the text behind it, the
     * header of {@link FrameSealer#HEADER_LENGTH} bytes before it. A text that is not genuine
     * changes nothing but these bytes.
     *
     * @param buffer outside the heap
     * @param length of tag and text together; may be anything, untrusted
     * @param sequenceField as it stands in the header, untrusted
     * @return whether it was genuine; if not, the bytes are undefined
     */
    boolean open(MutableDirectBuffer buffer, int offset, int length, long sequenceField);

    /** The length of the tag in bytes; constant. An opener that wraps another must delegate it. */
    default int expectedTagLength() {
        return FrameSealer.TAG_LENGTH;
    }

    /**
     * The number of a genuine datagram, which no other one has on its path.
     *
     * @return 0 to 2^63 - 1
     */
    default long number(long sequenceField) {
        return sequenceField & Long.MAX_VALUE;
    }
}
