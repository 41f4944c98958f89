package weave.gossip.membership;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Writes what {@link FieldReader} reads. */
public final class FieldWriter {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    public FieldWriter u8(int value) {
        out.write(value);
        return this;
    }

    /**
     * @throws IllegalArgumentException if the value does not fit
     */
    public FieldWriter u16(int value) {
        if (value >>> Short.SIZE != 0) {
            throw new IllegalArgumentException(value + " does not fit into 16 bits");
        }
        return u8(value >>> Byte.SIZE).u8(value);
    }

    FieldWriter i32(int value) {
        return bytes(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
    }

    public FieldWriter i64(long value) {
        return bytes(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }

    public FieldWriter bytes(byte[] value) {
        out.writeBytes(value);
        return this;
    }

    public FieldWriter block(byte[] value) {
        return u16(value.length).bytes(value);
    }

    public FieldWriter text(String value) {
        return block(value.getBytes(StandardCharsets.UTF_8));
    }

    public byte[] toBytes() {
        return out.toByteArray();
    }
}
