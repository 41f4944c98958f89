package weave.tools.kubernetes;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import weave.tools.support.http.TlsContexts;

/**
 * Provides TLS sockets to the API server that trust only the cluster's CAs. The factory is rebuilt
 * when the CA certificates or the client certificate change.
 */
final class TlsSocketFactoryCache {
    private final ApiServerConfig access;
    private byte[][] cachedCredentials;
    private SSLSocketFactory factory;

    TlsSocketFactoryCache(ApiServerConfig access) {
        this.access = access;
    }

    /**
     * The socket factory for the current credentials.
     *
     * @throws IOException if a certificate or key is unreadable or invalid; the message is one line
     */
    synchronized SSLSocketFactory get() throws IOException {
        byte[] authorities = access.caCertificates().read();
        Optional<ApiServerConfig.ClientCertificate> client = access.clientCertificate();
        byte[] certificate = client.isPresent() ? client.get().certificate().read() : null;
        byte[] key = client.isPresent() ? client.get().key().read() : null;
        byte[][] credentials = {authorities, certificate, key};
        if (!Arrays.deepEquals(credentials, cachedCredentials)) {
            try {
                factory = TlsContexts.of(certificate, key, authorities).getSocketFactory();
                cachedCredentials = credentials;
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                throw new IOException(
                        "invalid certificate or key for the API server: " + e.getMessage(), e);
            }
        }
        return factory;
    }
}
