package weave.core.frame;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A copy of a frame's headers as 64-bit words, to be written to or compared with each segment. That
 * saves a {@code memcpy} call or a comparison of fields. The last word overlaps the one before it,
 * so nothing behind the headers is touched.
 */
final class HeaderWords {
    /** Enough for untagged IPv6 and TCP with all options. */
    static final int LENGTH_MAX = 128;

    private final long[] words = new long[LENGTH_MAX / Long.BYTES];
    private long lastWord;
    private int lastOffset;

    /**
     * @param length 8 to {@link #LENGTH_MAX} bytes
     */
    void read(DirectBuffer buffer, int offset, int length) {
        lastOffset = length - Long.BYTES;
        lastWord = buffer.getLong(offset + lastOffset);
        for (int at = 0; at < lastOffset; at += Long.BYTES) {
            words[at >>> 3] = buffer.getLong(offset + at);
        }
    }

    void write(MutableDirectBuffer buffer, int offset) {
        int last = lastOffset;
        for (int at = 0; at < last; at += Long.BYTES) {
            buffer.putLong(offset + at, words[at >>> 3]);
        }
        buffer.putLong(offset + last, lastWord);
    }

    /**
     * Whether the headers at {@code offset} are equal to these in all bits of the masks.
     *
     * @param masks from {@link HeaderMasks}
     */
    boolean matches(DirectBuffer buffer, int offset, long[] masks) {
        int last = lastOffset;
        long differences = (buffer.getLong(offset + last) ^ lastWord) & masks[last];
        for (int at = 0; at < last; at += Long.BYTES) {
            differences |= (buffer.getLong(offset + at) ^ words[at >>> 3]) & masks[at];
        }
        return differences == 0;
    }
}
