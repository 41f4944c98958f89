package weave.tools.support.http;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a private key in PEM. The JDK reads only PKCS #8, so the forms that kubeadm (PKCS #1) and
 * k3s (SEC 1) write are wrapped in it first. Messages never quote the key.
 */
public final class PrivateKeys {
    private static final Pattern KEY =
            Pattern.compile(
                    "-----BEGIN (RSA |EC |)PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END \\1PRIVATE"
                            + " KEY-----");

    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");

    /** The object identifier rsaEncryption, and its null parameters. */
    private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");

    /** The object identifier id-ecPublicKey. */
    private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

    private PrivateKeys() {}

    /**
     * Parses the first key; other blocks, such as {@code EC PARAMETERS}, are ignored.
     *
     * @throws GeneralSecurityException if there is no usable key; the message is one line
     */
    public static PrivateKey parse(byte[] pem) throws GeneralSecurityException {
        String text = new String(pem, StandardCharsets.ISO_8859_1);
        Matcher block = KEY.matcher(text);
        if (!block.find()) {
            throw new GeneralSecurityException(
                    text.contains("ENCRYPTED")
                            ? "the private key is encrypted: remove its passphrase"
                            : "expected a PEM block PRIVATE KEY, RSA PRIVATE KEY or EC PRIVATE"
                                    + " KEY");
        }
        PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(toPkcs8(block.group(1), block.group(2)));
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(spec);
            } catch (InvalidKeySpecException _) {
                // A key of another algorithm.
            }
        }
        throw invalid(null);
    }

    private static byte[] toPkcs8(String form, String base64) throws GeneralSecurityException {
        try {
            byte[] key = Base64.getMimeDecoder().decode(base64);
            return switch (form) {
                case "RSA " -> wrap(key, RSA);
                case "EC " -> wrap(key, EC, curve(key));
                default -> key;
            };
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw invalid(e);
        }
    }

    private static GeneralSecurityException invalid(Exception cause) {
        return new GeneralSecurityException(
                "the private key is damaged, or is not RSA, EdDSA or EC with a named curve", cause);
    }

    /** The curve's encoded object identifier, from the field {@code parameters} of RFC 5915. */
    private static byte[] curve(byte[] key) throws GeneralSecurityException {
        for (DerElement sequence : DerElement.decode(key)) {
            for (DerElement field : DerElement.decode(sequence.content())) {
                byte[] content = field.content();
                if (field.tag() == DerElement.CONTEXT_0
                        && content.length > 0
                        && content[0] == DerElement.OBJECT_IDENTIFIER) {
                    return content;
                }
            }
        }
        throw new GeneralSecurityException("no named curve");
    }

    /** Encodes a PrivateKeyInfo of RFC 5208: version 0, the algorithm, the key. */
    private static byte[] wrap(byte[] key, byte[]... algorithm) {
        return DerElement.encode(
                DerElement.SEQUENCE,
                DerElement.encode(DerElement.INTEGER, new byte[1]),
                DerElement.encode(DerElement.SEQUENCE, algorithm),
                DerElement.encode(DerElement.OCTET_STRING, key));
    }
}
