package weave.bench.kubernetes;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import weave.bench.lab.BenchException;
import weave.bench.lab.Commands;

/**
 * A self-signed certificate for 127.0.0.1.
 *
 * @param file the certificate in PEM, for clients
 * @param context serves with it
 */
record ServerCertificate(Path file, SSLContext context) {
    /** The JDK has no API that creates certificates. */
    static final String OPENSSL = "openssl";

    /** Writes a new key and certificate into a folder. */
    static ServerCertificate create(Path folder) {
        Path certificate = folder.resolve("api.crt");
        Path key = folder.resolve("api.key");
        Commands.output(
                OPENSSL,
                "req",
                "-x509",
                "-nodes",
                "-newkey=ec",
                "-pkeyopt=ec_paramgen_curve:prime256v1",
                "-subj=/CN=weave-bench",
                "-addext=subjectAltName=IP:127.0.0.1",
                "-keyout=" + key,
                "-out=" + certificate);
        try {
            return new ServerCertificate(certificate, context(certificate, key));
        } catch (IOException | GeneralSecurityException e) {
            throw new BenchException("cannot load the API server's certificate: " + e.getMessage());
        }
    }

    private static SSLContext context(Path certificate, Path key)
            throws IOException, GeneralSecurityException {
        char[] noPassword = {};
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(certificate)) {
            Certificate[] chain = {CertificateFactory.getInstance("X.509").generateCertificate(in)};
            store.setKeyEntry("api", privateKey(key), noPassword, chain);
        }
        KeyManagerFactory keys =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, noPassword);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    private static PrivateKey privateKey(Path pem) throws IOException, GeneralSecurityException {
        String base64 = Files.readString(pem).replaceAll("-----[A-Z ]+-----", "");
        return KeyFactory.getInstance("EC")
                .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(base64)));
    }
}
