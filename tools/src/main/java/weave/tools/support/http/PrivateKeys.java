package weave.tools.support.http;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a private key as PEM. kubeadm writes RSA keys in the form of PKCS #1, which Java does not
 * read: the frame of PKCS #8 around it is all that is missing.
 */
public final class PrivateKeys {
    private static final Pattern PEM =
            Pattern.compile(
                    "-----BEGIN (RSA |)PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END \\1PRIVATE"
                            + " KEY-----");

    /** Version 0, and the algorithm rsaEncryption without parameters, as DER. */
    private static final byte[] RSA =
            HexFormat.of().parseHex("020100300d06092a864886f70d0101010500");

    private static final int SEQUENCE = 0x30;
    private static final int OCTETS = 0x04;

    private PrivateKeys() {}

    /**
     * Reads one.
     *
     * @throws GeneralSecurityException if it is none
     */
    public static PrivateKey parse(byte[] pem) throws GeneralSecurityException {
        Matcher matcher = PEM.matcher(new String(pem, StandardCharsets.ISO_8859_1));
        if (!matcher.find()) {
            throw new GeneralSecurityException(
                    "want a key that begins with BEGIN PRIVATE KEY or BEGIN RSA PRIVATE KEY");
        }
        byte[] key = Base64.getMimeDecoder().decode(matcher.group(2));
        PKCS8EncodedKeySpec spec =
                new PKCS8EncodedKeySpec(matcher.group(1).isEmpty() ? key : framed(key));
        try {
            return KeyFactory.getInstance("RSA").generatePrivate(spec);
        } catch (GeneralSecurityException _) {
            return KeyFactory.getInstance("EC").generatePrivate(spec);
        }
    }

    private static byte[] framed(byte[] rsa) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        content.writeBytes(RSA);
        content.writeBytes(element(OCTETS, rsa));
        return element(SEQUENCE, content.toByteArray());
    }

    /** A tag, the length in two bytes, which every RSA key needs and none exceeds, the content. */
    private static byte[] element(int tag, byte[] content) {
        ByteArrayOutputStream element = new ByteArrayOutputStream();
        element.write(tag);
        element.write(0x82);
        element.write(content.length >> 8);
        element.write(content.length);
        element.writeBytes(content);
        return element.toByteArray();
    }
}
