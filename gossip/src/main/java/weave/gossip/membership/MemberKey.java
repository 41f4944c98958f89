package weave.gossip.membership;

import java.util.Arrays;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** A host's public Ed25519 key. */
public final class MemberKey extends ByteString implements Comparable<MemberKey> {
    public static final int LENGTH = Ed25519.PUBLIC_KEY_SIZE;
    public static final int SIGNATURE_LENGTH = Ed25519.SIGNATURE_SIZE;

    MemberKey(byte[] bytes) {
        super(bytes);
    }

    public static MemberKey read(FieldReader in) throws MembershipException {
        return new MemberKey(in.bytes(LENGTH));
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

    @Override
    public int compareTo(MemberKey other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }
}
