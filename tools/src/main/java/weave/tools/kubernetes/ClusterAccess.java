package weave.tools.kubernetes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Where the API server is, and as whom it is asked.
 *
 * @param host a name or an address
 * @param authorities whose certificates the server may have, as PEM
 * @param token what says who we are
 * @param identity what says it instead, or too
 */
public record ClusterAccess(
        String host,
        int port,
        Material authorities,
        Optional<Material> token,
        Optional<Identity> identity) {
    private static final Path SERVICE_ACCOUNT =
            Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

    private static final int PORT_MAX = 65_535;

    /** A certificate of ours and its key, as PEM. */
    record Identity(Material certificate, Material key) {}

    /**
     * What every pod is told.
     *
     * @throws IOException if this is no pod; the message is one line
     */
    public static ClusterAccess ofPod(Map<String, String> environment) throws IOException {
        return ofPod(environment, SERVICE_ACCOUNT);
    }

    /**
     * What a file for {@code kubectl} says.
     *
     * @throws IOException if it does not lead to a cluster; the message is one line
     */
    public static ClusterAccess ofFile(Path kubeconfig) throws IOException {
        return Kubeconfig.read(kubeconfig);
    }

    static ClusterAccess ofPod(Map<String, String> environment, Path serviceAccount)
            throws IOException {
        String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
        if (host.isBlank()) {
            throw new IOException(
                    "this is no pod, as KUBERNETES_SERVICE_HOST is not set: choose --kubeconfig");
        }
        return new ClusterAccess(
                host.strip(),
                port(environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443")),
                Material.in(serviceAccount.resolve("ca.crt")),
                Optional.of(Material.in(serviceAccount.resolve("token"))),
                Optional.empty());
    }

    static int port(String text) throws IOException {
        if (text.strip().matches("[0-9]{1,5}")) {
            int port = Integer.parseInt(text.strip());
            if (port > 0 && port <= PORT_MAX) {
                return port;
            }
        }
        throw new IOException("the API server's port is no port: " + text.replaceAll("\\W", "?"));
    }

    /** As in an address; the secrets are left out. */
    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
