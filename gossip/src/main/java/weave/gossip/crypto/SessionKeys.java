package weave.gossip.crypto;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import weave.gossip.hash.Sha256;

/** The key schedule of a connection; docs/protocol/crypto.md has it with test vectors. */
public final class SessionKeys {
    /** The length of each key and proof in bytes. */
    public static final int LENGTH = 32;

    private SessionKeys() {}

    /**
     * Computes SHA-256 over the shared secret and the password. A peer with another password gets
     * another key and fails with its first message.
     *
     * @param remotePublicKey 32 bytes, untrusted
     * @return 32 bytes
     */
    public static byte[] derive(KeyPair own, byte[] remotePublicKey, byte[] password) {
        byte[] shared = own.shared(remotePublicKey);
        byte[] key = derive(shared, password);
        Arrays.fill(shared, (byte) 0);
        return key;
    }

    /** The same for a secret that {@link KeyPair#shared} has computed. */
    public static byte[] derive(byte[] shared, byte[] password) {
        return Sha256.of(shared, password);
    }

    /**
     * Mixes an ML-KEM secret into a key from {@link #derive}. The result is secret as long as one
     * of the two is.
     *
     * @param transcript the dialler's and the acceptor's curve25519 keys, the ML-KEM key and the
     *     ciphertext; all have fixed lengths
     */
    public static byte[] hybrid(byte[] classicalKey, byte[] kemSecret, byte[]... transcript) {
        return expand(
                HKDFParameterSpec.ofExtract()
                        .addSalt(Sha256.of(transcript))
                        .addIKM(classicalKey)
                        .addIKM(kemSecret),
                "weaved session ml-kem-768");
    }

    /** The key of {@link #proof}, from which no other key of the connection follows. */
    public static byte[] proofKey(byte[] sessionKey) {
        return expand(HKDFParameterSpec.ofExtract().addIKM(sessionKey), "weaved keyring");
    }

    /**
     * Shows that one end of a connection knows a password. It is valid for no other connection, and
     * cannot be reflected to its sender.
     */
    public static byte[] proof(byte[] proofKey, boolean byDialler, byte[] password) {
        return Sha256.hmac(proofKey, new byte[] {(byte) (byDialler ? 'D' : 'A')}, password);
    }

    private static byte[] expand(HKDFParameterSpec.Builder extract, String info) {
        try {
            return KDF.getInstance("HKDF-SHA256")
                    .deriveData(extract.thenExpand(info.getBytes(US_ASCII), LENGTH));
        } catch (GeneralSecurityException everyJdkHasIt) {
            throw new AssertionError(everyJdkHasIt);
        }
    }
}
