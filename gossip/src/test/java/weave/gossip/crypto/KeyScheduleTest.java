package weave.gossip.crypto;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** The vectors of docs/protocol/crypto.md, which Python's hashlib and hmac computed. */
class KeyScheduleTest {
    private final SecureRandom random = new SecureRandom();

    @Test
    void shouldMatchTheVectorsWhenEveryStepIsTaken() {
        byte[] classical = SessionKeys.derive(filled(1, 32), "secret".getBytes(US_ASCII));
        byte[] session =
                SessionKeys.hybrid(
                        classical,
                        filled(2, 32),
                        filled(3, 32),
                        filled(4, 32),
                        filled(5, MlKem.PUBLIC_KEY_LENGTH),
                        filled(6, MlKem.CIPHERTEXT_LENGTH));
        byte[] proofKey = SessionKeys.proofKey(session);
        byte[] next = "next".getBytes(US_ASCII);

        assertHex("2a3b4db23d59f19c26095eb21d4d93ae940a063e98502eee93bf3fb9620b55d3", classical);
        assertHex("329151e67cdfc8ea53b0a0c3b8572b1d35bf2582d05e77ad3eae21dfe5246c82", session);
        assertHex("ed9ec9df3428a0e9ad32a974fbb9abe423daf96ae3b1424c21d5d77ae1f15c63", proofKey);
        assertHex(
                "8c7880756c89d2d4e7d6a9afe2826542c602a5a8c6ec29f40e39faeaa2e9d24c",
                SessionKeys.proof(proofKey, true, next));
        assertHex(
                "b4a0364eb88056f21d1e335a61a455b9f8b1eca88242a4c3481121fa25539c79",
                SessionKeys.proof(proofKey, false, next));
    }

    @Test
    void shouldAgreeOnASecretWhenKeyAndCiphertextAreExchanged() throws GeneralSecurityException {
        MlKem keys = MlKem.generate(random);
        MlKem.Encapsulation sent = MlKem.encapsulate(keys.publicKey(), random);

        assertEquals(MlKem.PUBLIC_KEY_LENGTH, keys.publicKey().length);
        assertEquals(MlKem.CIPHERTEXT_LENGTH, sent.ciphertext().length);
        assertArrayEquals(sent.secret(), keys.decapsulate(sent.ciphertext()));
    }

    @Test
    void shouldRefuseAKeyWhenItsCoefficientsAreOutOfRange() {
        byte[] key = filled(0xFF, MlKem.PUBLIC_KEY_LENGTH);

        assertThrows(GeneralSecurityException.class, () -> MlKem.encapsulate(key, random));
    }

    private static byte[] filled(int value, int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) value);
        return bytes;
    }

    private static void assertHex(String expected, byte[] actual) {
        assertEquals(expected, HexFormat.of().formatHex(actual));
    }
}
