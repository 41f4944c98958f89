package weave.tools.kubernetes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The API server's address and the credentials for it.
 *
 * @param host a host name or IP address
 * @param caCertificates the CAs that may sign the server's certificate, as PEM
 * @param token the bearer token
 * @param clientCertificate used instead of the token, or in addition
 */
public record ApiServerConfig(
        String host,
        int port,
        CredentialSource caCertificates,
        Optional<CredentialSource> token,
        Optional<ClientCertificate> clientCertificate) {
    private static final Path SERVICE_ACCOUNT =
            Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    private static final int PORT_MAX = 65_535;

    /** A client certificate and its key, as PEM. */
    record ClientCertificate(CredentialSource certificate, CredentialSource key) {}

    /**
     * The in-cluster configuration that Kubernetes gives every pod.
     *
     * @throws IOException if the daemon does not run in a pod; the message is one line
     */
    public static ApiServerConfig ofPod(Map<String, String> environment) throws IOException {
        return ofPod(environment, SERVICE_ACCOUNT);
    }

    static ApiServerConfig ofPod(Map<String, String> environment, Path serviceAccount)
            throws IOException {
        String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
        if (host.isBlank()) {
            throw new IOException(
                    "not running in a pod (KUBERNETES_SERVICE_HOST is not set): use --kubeconfig");
        }
        return new ApiServerConfig(
                host.strip(),
                port(environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443")),
                CredentialSource.ofFile(serviceAccount.resolve("ca.crt")),
                Optional.of(CredentialSource.ofFile(serviceAccount.resolve("token"))),
                Optional.empty());
    }

    static int port(String text) throws IOException {
        if (text.strip().matches("[0-9]{1,5}")) {
            int port = Integer.parseInt(text.strip());
            if (port > 0 && port <= PORT_MAX) {
                return port;
            }
        }
        throw new IOException("invalid API server port: " + text.replaceAll("\\W", "?"));
    }

    /** Returns {@code host:port}, never the credentials. */
    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
