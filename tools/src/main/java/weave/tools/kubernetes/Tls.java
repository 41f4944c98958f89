package weave.tools.kubernetes;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import weave.tools.support.http.TlsContexts;

/**
 * Encrypts connections to the API server, and believes it only by the cluster's own authorities.
 * Made anew when these have changed, or our own certificate.
 */
final class Tls {
    private final ClusterAccess access;
    private byte[][] madeOf;
    private SSLSocketFactory sockets;

    Tls(ClusterAccess access) {
        this.access = access;
    }

    /**
     * What makes connections at this time.
     *
     * @throws IOException if a certificate or a key cannot be had; the message is one line
     */
    synchronized SSLSocketFactory sockets() throws IOException {
        byte[] authorities = access.authorities().read();
        Optional<ClusterAccess.Identity> identity = access.identity();
        byte[] certificate = identity.isPresent() ? identity.get().certificate().read() : null;
        byte[] key = identity.isPresent() ? identity.get().key().read() : null;
        byte[][] material = {authorities, certificate, key};
        if (!Arrays.deepEquals(material, madeOf)) {
            try {
                sockets = TlsContexts.of(certificate, key, authorities).getSocketFactory();
                madeOf = material;
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                throw new IOException(
                        "a certificate or key for the API server cannot be used: " + e.getMessage(),
                        e);
            }
        }
        return sockets;
    }
}
