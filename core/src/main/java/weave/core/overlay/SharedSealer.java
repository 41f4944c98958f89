package weave.core.overlay;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A sealer that several threads of a {@link Crew} can use at the same time. The agent that owns the
 * connection claims the sequence field of each datagram, in order; after that any thread may seal
 * it, until the key is renewed.
 */
public interface SharedSealer extends FrameSealer {
    /** Claims what makes a nonce, as {@link FrameSealer#seal} would: no field is claimed twice. */
    void claim(long sequenceField);

    /**
     * Seals the datagram whose field was claimed; the rest is as in {@link FrameSealer#seal}.
     *
     * @param thread of the crew
     */
    void seal(
            int thread,
            MutableDirectBuffer buffer,
            int offset,
            int headLength,
            DirectBuffer tail,
            int tailOffset,
            int tailLength,
            long sequenceField);

    @Override
    default void seal(MutableDirectBuffer buffer, int offset, int length, long sequenceField) {
        seal(buffer, offset, length, buffer, offset, 0, sequenceField);
    }

    @Override
    default void seal(
            MutableDirectBuffer buffer,
            int offset,
            int headLength,
            DirectBuffer tail,
            int tailOffset,
            int tailLength,
            long sequenceField) {
        claim(sequenceField);
        seal(0, buffer, offset, headLength, tail, tailOffset, tailLength, sequenceField);
    }
}
