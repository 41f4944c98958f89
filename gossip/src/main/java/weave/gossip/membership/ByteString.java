package weave.gossip.membership;

import java.util.Arrays;
import java.util.HexFormat;

/** Immutable bytes that identify something. Values of different subclasses are never equal. */
public abstract sealed class ByteString permits Digest, MemberKey {
    final byte[] bytes;
    private final int hash;

    ByteString(byte[] bytes) {
        this.bytes = bytes;
        this.hash = Arrays.hashCode(bytes);
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    /** The first 16 hexadecimal digits, for people to read. */
    public String abbreviated() {
        return HexFormat.of().formatHex(bytes, 0, Long.BYTES);
    }

    @Override
    public final boolean equals(Object other) {
        return getClass().isInstance(other)
                && other instanceof ByteString it
                && Arrays.equals(bytes, it.bytes);
    }

    @Override
    public final int hashCode() {
        return hash;
    }

    /** All hexadecimal digits. */
    @Override
    public String toString() {
        return HexFormat.of().formatHex(bytes);
    }
}
