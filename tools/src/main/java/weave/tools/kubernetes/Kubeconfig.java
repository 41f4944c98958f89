package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import weave.tools.policy.YamlText;

/**
 * Reads the file by which {@code kubectl} finds a cluster, as YAML or JSON. Only the current
 * context counts; a login by another program is not possible for a daemon.
 */
final class Kubeconfig {
    private static final int HTTPS_PORT = 443;
    private static final int DEPTH_MAX = 100;

    private final Path file;
    private final JsonNode config;

    private Kubeconfig(Path file, JsonNode config) {
        this.file = file;
        this.config = config;
    }

    /**
     * @throws IOException if it does not lead to a cluster; the message is one line
     */
    static ClusterAccess read(Path file) throws IOException {
        byte[] text = Material.in(file).read();
        try {
            return new Kubeconfig(file, parse(text)).access();
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(file + ": " + ApiClient.oneLine(e.getMessage()), e);
        }
    }

    /** The parser's exceptions quote the file, which has secrets, so none is passed on. */
    @SuppressWarnings("UnusedException")
    private static JsonNode parse(byte[] text) throws IOException {
        YAMLMapper yaml = new YAMLMapper();
        yaml.getFactory()
                .setStreamReadConstraints(
                        StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build());
        try {
            // JSON is YAML, too.
            return yaml.readTree(new YamlText(new ByteArrayInputStream(text)));
        } catch (StreamConstraintsException e) {
            throw new IOException(
                    "it is nested deeper than " + DEPTH_MAX + " levels, or a number is too long");
        } catch (JsonProcessingException e) {
            if (e.getCause() != null
                    && e.getCause().getCause() instanceof YamlText.Unreadable why) {
                throw why;
            }
            JsonLocation at = e.getLocation();
            throw new IOException(
                    "this is no YAML" + (at == null ? "" : " around line " + at.getLineNr()));
        } catch (RuntimeException e) {
            throw new IOException("this is no YAML");
        }
    }

    private ClusterAccess access() throws IOException {
        String current = config.path("current-context").asText("");
        JsonNode context = named("contexts", current).path("context");
        JsonNode cluster = named("clusters", context.path("cluster").asText("")).path("cluster");
        JsonNode user = named("users", context.path("user").asText("")).path("user");
        URI server = URI.create(cluster.path("server").asText(""));
        if (!"https".equals(server.getScheme()) || server.getHost() == null) {
            throw new IOException("the cluster's server is no https://host:port");
        }
        Optional<Material> certificate = material(user, "client-certificate");
        Optional<Material> key = material(user, "client-key");
        Optional<Material> token = token(user);
        if (token.isEmpty() && (certificate.isEmpty() || key.isEmpty())) {
            throw new IOException("the user has neither a token nor a certificate with its key");
        }
        return new ClusterAccess(
                server.getHost().replaceAll("[\\[\\]]", ""),
                server.getPort() < 0 ? HTTPS_PORT : ClusterAccess.port("" + server.getPort()),
                material(cluster, "certificate-authority")
                        .orElseThrow(
                                () -> new IOException("the cluster has no certificate-authority")),
                token,
                certificate.flatMap(mine -> key.map(its -> new ClusterAccess.Identity(mine, its))));
    }

    private JsonNode named(String list, String name) throws IOException {
        for (JsonNode each : config.path(list)) {
            if (each.path("name").asText("").equals(name)) {
                return each;
            }
        }
        throw new IOException("there is no \"" + name + "\" among its " + list);
    }

    private Optional<Material> token(JsonNode user) {
        String path = user.path("tokenFile").asText("");
        String token = user.path("token").asText("");
        if (!path.isEmpty()) {
            return Optional.of(Material.in(beside(path)));
        }
        return token.isEmpty()
                ? Optional.empty()
                : Optional.of(Material.of(token.getBytes(StandardCharsets.UTF_8)));
    }

    /** Named by a path, or there itself in Base64. */
    private Optional<Material> material(JsonNode from, String name) {
        String data = from.path(name + "-data").asText("");
        String path = from.path(name).asText("");
        if (!data.isEmpty()) {
            return Optional.of(Material.of(Base64.getDecoder().decode(data)));
        }
        return path.isEmpty() ? Optional.empty() : Optional.of(Material.in(beside(path)));
    }

    private Path beside(String path) {
        return file.toAbsolutePath().resolveSibling(path);
    }
}
