package weave.gossip.crypto;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.spec.NamedParameterSpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import javax.crypto.KEM;

/** An ML-KEM-768 key pair (FIPS 203) for one connection, by the JDK's implementation. */
public final class MlKem {
    public static final int PUBLIC_KEY_LENGTH = 1184;
    public static final int CIPHERTEXT_LENGTH = 1088;

    private static final String ALGORITHM = "ML-KEM-768";

    /** The DER that precedes the key in the SubjectPublicKeyInfo which the JDK reads and writes. */
    private static final byte[] X509_PREFIX =
            HexFormat.of().parseHex("308204b2300b0609608648016503040402038204a100");

    private final PrivateKey privateKey;
    private final byte[] publicKey;

    /** A shared secret, and the ciphertext from which the key's owner recovers it. */
    public static final class Encapsulation {
        private final KEM.Encapsulated result;

        private Encapsulation(KEM.Encapsulated result) {
            this.result = result;
        }

        public byte[] secret() {
            return result.key().getEncoded();
        }

        public byte[] ciphertext() {
            return result.encapsulation();
        }
    }

    private MlKem(java.security.KeyPair pair) {
        byte[] encoded = pair.getPublic().getEncoded();
        this.privateKey = pair.getPrivate();
        this.publicKey = Arrays.copyOfRange(encoded, X509_PREFIX.length, encoded.length);
    }

    public static MlKem generate(SecureRandom random) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM);
            generator.initialize(NamedParameterSpec.ML_KEM_768, random);
            return new MlKem(generator.generateKeyPair());
        } catch (GeneralSecurityException everyJdkHasIt) {
            throw new AssertionError(everyJdkHasIt);
        }
    }

    /** The encapsulation key in the encoding of FIPS 203. */
    public byte[] publicKey() {
        return publicKey.clone();
    }

    /**
     * Draws a secret for the owner of a key.
     *
     * @param publicKey untrusted
     * @throws GeneralSecurityException if it is not a valid key
     */
    public static Encapsulation encapsulate(byte[] publicKey, SecureRandom random)
            throws GeneralSecurityException {
        if (publicKey.length != PUBLIC_KEY_LENGTH) {
            throw new InvalidKeyException("a key has " + PUBLIC_KEY_LENGTH + " bytes");
        }
        byte[] encoded = Arrays.copyOf(X509_PREFIX, X509_PREFIX.length + PUBLIC_KEY_LENGTH);
        System.arraycopy(publicKey, 0, encoded, X509_PREFIX.length, PUBLIC_KEY_LENGTH);
        PublicKey key =
                KeyFactory.getInstance(ALGORITHM).generatePublic(new X509EncodedKeySpec(encoded));
        return new Encapsulation(
                KEM.getInstance(ALGORITHM).newEncapsulator(key, random).encapsulate());
    }

    /**
     * Recovers the secret. A forged ciphertext of the right length gives an unrelated one.
     *
     * @throws GeneralSecurityException if the length is wrong
     */
    public byte[] decapsulate(byte[] ciphertext) throws GeneralSecurityException {
        return KEM.getInstance(ALGORITHM)
                .newDecapsulator(privateKey)
                .decapsulate(ciphertext)
                .getEncoded();
    }

    @Override
    public String toString() {
        return "MlKem";
    }
}
