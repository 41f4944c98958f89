package weave.gossip.crypto;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import weave.core.overlay.FrameSealer;
import weave.linux.sodium.Aegis128L;

/**
 * An AEGIS-128L key for libsodium: one call per datagram and no allocation. Usable only where
 * {@link Aegis128L#isPresent}.
 *
 * <pre>
 *   material:  | key (16) | start value (16) |
 * </pre>
 */
final class AegisKey implements AeadKey {
    static final int MATERIAL_LENGTH = Aegis128L.KEY_LENGTH + Aegis128L.NONCE_LENGTH;

    private static final int HEADER_LENGTH = FrameSealer.HEADER_LENGTH;
    private static final int TAG_LENGTH = Aegis128L.TAG_LENGTH;
    private static final int FIELD_OFFSET = MATERIAL_LENGTH - Long.BYTES;

    /** Padded, so that the nonces of two threads never share a cache line. */
    private static final int MEMORY_LENGTH = 128;

    /** The key and the current nonce, laid out like the material. */
    private final UnsafeBuffer memory = new UnsafeBuffer(ByteBuffer.allocateDirect(MEMORY_LENGTH));

    private final long key = memory.addressOffset();
    private final long nonce = key + Aegis128L.KEY_LENGTH;
    private long start;

    /**
     * @param material of {@link #MATERIAL_LENGTH} bytes; wiped
     */
    AegisKey(byte[] material) {
        memory.putBytes(0, material, 0, MATERIAL_LENGTH);
        start = memory.getLong(FIELD_OFFSET, ByteOrder.BIG_ENDIAN);
        Arrays.fill(material, (byte) 0);
    }

    /** libsodium takes the plaintext in one piece, so a tail is copied unless there is no head. */
    @Override
    public void seal(
            MutableDirectBuffer buffer,
            int offset,
            int headLength,
            DirectBuffer tail,
            int tailOffset,
            int tailLength,
            long field) {
        assert buffer.byteArray() == null && tail.byteArray() == null : "libsodium sees no heap";
        int length = headLength + tailLength;
        int textOffset = HEADER_LENGTH + TAG_LENGTH;
        buffer.boundsCheck(offset - textOffset, textOffset + length);
        long encrypted = buffer.addressOffset() + offset;
        long text = encrypted;
        if (headLength == 0) {
            tail.boundsCheck(tailOffset, tailLength);
            text = tail.addressOffset() + tailOffset;
        } else if (tailLength > 0) {
            buffer.putBytes(offset + headLength, tail, tailOffset, tailLength);
        }
        long tag = encrypted - TAG_LENGTH;
        setNonce(field);
        Aegis128L.seal(
                encrypted, tag, text, length, tag - HEADER_LENGTH, HEADER_LENGTH, nonce, key);
    }

    @Override
    public boolean open(MutableDirectBuffer buffer, int offset, int length, long field) {
        assert buffer.byteArray() == null : "libsodium sees no heap";
        long tag = buffer.addressOffset() + offset;
        long text = tag + TAG_LENGTH;
        setNonce(field);
        return Aegis128L.open(
                text,
                text,
                tag,
                length - TAG_LENGTH,
                tag - HEADER_LENGTH,
                HEADER_LENGTH,
                nonce,
                key);
    }

    private void setNonce(long field) {
        memory.putLong(FIELD_OFFSET, start ^ field, ByteOrder.BIG_ENDIAN);
    }

    @Override
    public void wipe() {
        memory.setMemory(0, MATERIAL_LENGTH, (byte) 0);
        start = 0;
    }

    /** Leaves the key out, so that it never reaches a log. */
    @Override
    public String toString() {
        return "AegisKey";
    }
}
