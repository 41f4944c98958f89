package weave.gossip.membership;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;

/** Reads the big-endian fields of untrusted bytes. */
public final class FieldReader {
    private final ByteBuffer buffer;

    public FieldReader(byte[] bytes) {
        this.buffer = ByteBuffer.wrap(bytes);
    }

    public int u8() throws MembershipException {
        return Byte.toUnsignedInt(require(Byte.BYTES).get());
    }

    public int u16() throws MembershipException {
        return Short.toUnsignedInt(require(Short.BYTES).getShort());
    }

    int i32() throws MembershipException {
        return require(Integer.BYTES).getInt();
    }

    public long i64() throws MembershipException {
        return require(Long.BYTES).getLong();
    }

    public byte[] bytes(int length) throws MembershipException {
        ByteBuffer source = require(length);
        byte[] bytes = new byte[length];
        source.get(bytes);
        return bytes;
    }

    /** Bytes after a length of 16 bits. */
    public byte[] block() throws MembershipException {
        return bytes(u16());
    }

    /** UTF-8 after a length of 16 bits. */
    public String text() throws MembershipException {
        return new String(block(), StandardCharsets.UTF_8);
    }

    /** Seconds since 1970, limited to the years 1970 to 9999. */
    Instant time() throws MembershipException {
        return Instant.ofEpochSecond(Math.clamp(i64(), 0, 253_402_300_799L));
    }

    public boolean hasMore() {
        return buffer.hasRemaining();
    }

    int position() {
        return buffer.position();
    }

    /** The bytes that were read since a {@link #position}. */
    byte[] since(int start) {
        return Arrays.copyOfRange(buffer.array(), start, buffer.position());
    }

    private ByteBuffer require(int length) throws MembershipException {
        if (buffer.remaining() < length) {
            throw new MembershipException("the data is truncated");
        }
        return buffer;
    }
}
