package weave.tools.support.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Makes what encrypts connections of certificates and keys in PEM. */
public final class TlsContexts {
    private static final char[] NO_PASSWORD = {};
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");

    private TlsContexts() {}

    /**
     * Makes one.
     *
     * @param certificate our own, and those that vouch for it; {@code null} for none
     * @param key that goes with it
     * @param authorities who may vouch for the other side; {@code null} if that is not asked
     * @throws GeneralSecurityException if one of them cannot be used
     */
    public static SSLContext of(byte[] certificate, byte[] key, byte[] authorities)
            throws GeneralSecurityException, IOException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys(certificate, key), trust(authorities), null);
        return context;
    }

    private static TrustManager[] trust(byte[] authorities)
            throws GeneralSecurityException, IOException {
        if (authorities == null) {
            return new TrustManager[0];
        }
        KeyStore trusted = emptyStore();
        int count = 0;
        for (Certificate each : certificates(authorities)) {
            trusted.setCertificateEntry("ca" + count++, each);
        }
        if (count == 0) {
            throw new GeneralSecurityException("there is none of an authority");
        }
        TrustManagerFactory trust =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        return trust.getTrustManagers();
    }

    private static KeyManager[] keys(byte[] certificate, byte[] key)
            throws GeneralSecurityException, IOException {
        if (certificate == null) {
            return new KeyManager[0];
        }
        KeyStore own = emptyStore();
        own.setKeyEntry(
                "own",
                PrivateKeys.parse(key),
                NO_PASSWORD,
                certificates(certificate).toArray(Certificate[]::new));
        KeyManagerFactory keys =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(own, NO_PASSWORD);
        return keys.getKeyManagers();
    }

    private static Collection<? extends Certificate> certificates(byte[] pem)
            throws GeneralSecurityException {
        // The JDK rejects other blocks, such as the key in kubelet's combined file.
        String blocks =
                CERTIFICATE
                        .matcher(new String(pem, StandardCharsets.ISO_8859_1))
                        .results()
                        .map(block -> block.group() + "\n")
                        .collect(Collectors.joining());
        byte[] encoded = blocks.isEmpty() ? pem : blocks.getBytes(StandardCharsets.ISO_8859_1);
        return CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(encoded));
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }
}
