package weave.tools.support.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrivateKeysTest {
    private static final String K3S = "ecparam -name prime256v1 -genkey -noout";

    @TempDir private Path folder;

    private byte[] openssl(String arguments) throws IOException {
        Process process =
                new ProcessBuilder("sh", "-c", "openssl " + arguments)
                        .directory(folder.toFile())
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        byte[] output = process.getInputStream().readAllBytes();
        assertEquals(0, process.onExit().join().exitValue(), arguments);
        return output;
    }

    @ParameterizedTest
    @CsvSource({
        K3S + ",SHA256withECDSA",
        "ecparam -name secp384r1 -genkey,SHA256withECDSA",
        "ecparam -name secp521r1 -genkey,SHA256withECDSA",
        "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256,SHA256withECDSA",
        "genrsa -traditional 2048,SHA256withRSA",
        "genrsa 2048,SHA256withRSA",
        "genpkey -algorithm ed25519,Ed25519"
    })
    void shouldSignForTheCertificateWhenOpenSslMadeTheKey(String command, String algorithm)
            throws Exception {
        String key = new String(openssl(command + " | tee key"), US_ASCII);
        String certificate =
                new String(openssl("req -x509 -key key -subj /CN=a | tee crt"), US_ASCII);
        Signature signature = Signature.getInstance(algorithm);
        for (String text : Arrays.asList(key, key.replace("\n", "\r\n"), certificate + key)) {
            signature.initSign(PrivateKeys.parse(text.getBytes(US_ASCII)));
            byte[] signed = signature.sign();
            try (var in = Files.newInputStream(folder.resolve("crt"))) {
                signature.initVerify(
                        CertificateFactory.getInstance("X.509").generateCertificate(in));
            }

            assertTrue(signature.verify(signed));
        }
    }

    @Test
    void shouldCreateAContextWhenOneFileHoldsCertificateAndKey() throws Exception {
        byte[] both = openssl(K3S + " >key; openssl req -x509 -key key -subj /CN=a; cat key");

        assertEquals("TLS", TlsContexts.of(both, both, both).getProtocol());
    }

    @ParameterizedTest
    @CsvSource({
        "version,expected a PEM block",
        K3S + " -param_enc explicit,EC with a named curve",
        K3S + " | openssl ec -aes128 -passout pass:abcd,is encrypted",
        K3S + " | openssl pkcs8 -topk8 -passout pass:abcd,is encrypted"
    })
    void shouldNameTheReasonWhenAKeyIsUnusable(String command, String reason) throws IOException {
        byte[] key = openssl(command);

        String message =
                assertThrows(GeneralSecurityException.class, () -> PrivateKeys.parse(key))
                        .getMessage();

        assertTrue(message.contains(reason), message);
    }

    @Test
    void shouldRefuseAKeyWhenItIsTruncated() throws IOException {
        byte[] whole = openssl(K3S + " -outform DER");
        for (int length = 1; length < whole.length; length++) {
            String pem =
                    "-----BEGIN EC PRIVATE KEY-----\n%s\n-----END EC PRIVATE KEY-----"
                            .formatted(
                                    Base64.getEncoder()
                                            .encodeToString(Arrays.copyOf(whole, length)));

            assertThrows(
                    GeneralSecurityException.class,
                    () -> PrivateKeys.parse(pem.getBytes(US_ASCII)));
        }
    }
}
