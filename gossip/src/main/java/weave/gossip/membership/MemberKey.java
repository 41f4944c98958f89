package weave.gossip.membership;

import java.util.Arrays;
import java.util.HexFormat;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** A host's public Ed25519 key. */
public final class MemberKey implements Comparable<MemberKey> {
    public static final int LENGTH = Ed25519.PUBLIC_KEY_SIZE;
    public static final int SIGNATURE_LENGTH = Ed25519.SIGNATURE_SIZE;

    private final byte[] bytes;
    private final int hash;

    MemberKey(byte[] bytes) {
        this.bytes = bytes;
        this.hash = Arrays.hashCode(bytes);
    }

    public static MemberKey read(FieldReader in) throws MembershipException {
        return new MemberKey(in.bytes(LENGTH));
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    /** Whether the key is a point of full order. Signatures of any other key can be forged. */
    boolean isSound() {
        return Ed25519.validatePublicKeyFull(bytes, 0);
    }

    /** Verifies a result of {@link SigningKey#sign}. */
    public boolean hasSigned(String context, byte[] message, byte[] signature) {
        byte[] signed = SigningKey.labelled(context, message);
        return signature.length == SIGNATURE_LENGTH
                && Ed25519.verify(signature, 0, bytes, 0, signed, 0, signed.length);
    }

    /** The first 16 hexadecimal digits, for people to read. */
    public String abbreviated() {
        return HexFormat.of().formatHex(bytes, 0, Long.BYTES);
    }

    @Override
    public int compareTo(MemberKey other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MemberKey key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    /** 64 hexadecimal digits. */
    @Override
    public String toString() {
        return HexFormat.of().formatHex(bytes);
    }
}
