package weave.gossip.membership;

import java.nio.charset.StandardCharsets;
import java.util.random.RandomGenerator;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** A host's private Ed25519 key (RFC 8032). */
public final class SigningKey {
    public static final int LENGTH = Ed25519.SECRET_KEY_SIZE;

    private final byte[] seed;
    private final MemberKey publicKey;

    private SigningKey(byte[] seed) {
        byte[] point = new byte[MemberKey.LENGTH];
        Ed25519.generatePublicKey(seed, 0, point, 0);
        this.seed = seed;
        this.publicKey = new MemberKey(point);
    }

    /**
     * @param random a {@code SecureRandom}, except in simulations
     */
    public static SigningKey generate(RandomGenerator random) {
        byte[] seed = new byte[LENGTH];
        random.nextBytes(seed);
        return new SigningKey(seed);
    }

    public static SigningKey read(FieldReader in) throws MembershipException {
        return new SigningKey(in.bytes(LENGTH));
    }

    /** The secret, for the key file only. */
    public byte[] seed() {
        return seed.clone();
    }

    public MemberKey publicKey() {
        return publicKey;
    }

    /**
     * @param context keeps a signature for one purpose from being valid for another
     */
    public byte[] sign(String context, byte[] message) {
        byte[] signed = labelled(context, message);
        byte[] signature = new byte[MemberKey.SIGNATURE_LENGTH];
        Ed25519.sign(seed, 0, publicKey.bytes(), 0, signed, 0, signed.length, signature, 0);
        return signature;
    }

    /** A secret that only this key's holder can compute. */
    byte[] derive(String context, byte[] message) {
        return Hmac.of(seed, context, message);
    }

    static byte[] labelled(String context, byte[] message) {
        return new FieldWriter()
                .bytes(context.getBytes(StandardCharsets.US_ASCII))
                .u8(0)
                .bytes(message)
                .toBytes();
    }

    /** Leaves the secret out, so that it never reaches a log. */
    @Override
    public String toString() {
        return "SigningKey[" + publicKey.abbreviated() + "]";
    }
}
