package weave.gossip.gob;

import java.util.Arrays;

/** Collects the bytes that are written. */
final class GobOutput {
    /** Enough for most messages; for longer ones the capacity is doubled. */
    private static final int CAPACITY_FIRST = 256;

    private byte[] buffer = new byte[CAPACITY_FIRST];
    private int length;

    void uint(long value) {
        ensure(1 + Long.BYTES);
        if (value >= 0 && value < 128) {
            buffer[length++] = (byte) value;
            return;
        }
        int size = Long.BYTES - Long.numberOfLeadingZeros(value) / Byte.SIZE;
        buffer[length++] = (byte) -size;
        for (int shift = Byte.SIZE * (size - 1); shift >= 0; shift -= Byte.SIZE) {
            buffer[length++] = (byte) (value >>> shift);
        }
    }

    void integer(long value) {
        uint(value < 0 ? ~value << 1 | 1 : value << 1);
    }

    void bytes(byte[] value) {
        uint(value.length);
        append(value, 0, value.length);
    }

    /** Inserts the length of the bytes written since {@code start} before them. */
    void prefixLength(int start) {
        int end = length;
        uint(end - start);
        byte[] prefix = Arrays.copyOfRange(buffer, end, length);
        System.arraycopy(buffer, start, buffer, start + prefix.length, end - start);
        System.arraycopy(prefix, 0, buffer, start, prefix.length);
    }

    /** The bytes that have been written since the last call. */
    byte[] drain() {
        byte[] written = Arrays.copyOf(buffer, length);
        length = 0;
        return written;
    }

    int length() {
        return length;
    }

    void append(byte[] bytes, int offset, int count) {
        ensure(count);
        System.arraycopy(bytes, offset, buffer, length, count);
        length += count;
    }

    private void ensure(int more) {
        if (buffer.length - length < more) {
            buffer =
                    Arrays.copyOf(
                            buffer, Math.max(length + more + CAPACITY_FIRST, 2 * buffer.length));
        }
    }
}
