package weave.tools.kubernetes.api;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import weave.tools.policy.file.YamlDecoder;

/** Reads a kubeconfig file, YAML or JSON. Only the current context is used. */
public final class Kubeconfig {
    private static final int HTTPS_PORT = 443;
    private static final int DEPTH_MAX = 100;

    private final Path file;
    private final JsonNode config;

    private Kubeconfig(Path file, JsonNode config) {
        this.file = file;
        this.config = config;
    }

    /**
     * @throws IOException if it describes no usable cluster; the message is one line
     */
    public static ApiServerConfig read(Path file) throws IOException {
        byte[] text = CredentialSource.ofFile(file).read();
        try {
            return new Kubeconfig(file, parse(text)).access();
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(file + ": " + ApiClient.oneLine(e.getMessage()), e);
        }
    }

    /** The parser's exceptions quote the file, which holds secrets, so none is kept as a cause. */
    @SuppressWarnings("UnusedException")
    private static JsonNode parse(byte[] text) throws IOException {
        YAMLMapper yaml = new YAMLMapper();
        yaml.getFactory()
                .setStreamReadConstraints(
                        StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build());
        try {
            // The YAML parser also reads JSON.
            return yaml.readTree(new YamlDecoder(new ByteArrayInputStream(text)));
        } catch (StreamConstraintsException e) {
            throw new IOException(
                    "it is nested deeper than " + DEPTH_MAX + " levels, or a number is too long");
        } catch (JsonProcessingException e) {
            if (e.getCause() != null
                    && e.getCause().getCause() instanceof YamlDecoder.Unreadable unreadable) {
                throw unreadable;
            }
            JsonLocation at = e.getLocation();
            throw new IOException(
                    "invalid YAML" + (at == null ? "" : " around line " + at.getLineNr()));
        } catch (RuntimeException e) {
            throw new IOException("invalid YAML");
        }
    }

    private ApiServerConfig access() throws IOException {
        String current = config.path("current-context").asText("");
        JsonNode context = named("contexts", current).path("context");
        JsonNode cluster = named("clusters", context.path("cluster").asText("")).path("cluster");
        JsonNode user = named("users", context.path("user").asText("")).path("user");
        URI server = server(cluster.path("server").asText(""));
        HostPort address = HostPort.of(server, HTTPS_PORT);
        ApiServerConfig.port(Integer.toString(address.port()));
        String proxy = cluster.path("proxy-url").asText("");
        CredentialSource caCertificates =
                credential(cluster, "certificate-authority")
                        .orElseThrow(
                                () -> new IOException("the cluster has no certificate-authority"));
        return new ApiServerConfig(
                address,
                server.getRawPath().replaceFirst("/+$", ""),
                tlsServerName(cluster.path("tls-server-name").asText("")),
                proxy.isEmpty() ? Optional.empty() : Optional.of(ProxyTunnel.parse(proxy)),
                caCertificates,
                credentials(user, cluster, caCertificates));
    }

    /** The message omits the URL, which may hold a password. */
    private static URI server(String url) throws IOException {
        try {
            URI server = new URI(new URI(url).toASCIIString());
            if ("https".equals(server.getScheme()) && server.getHost() != null) {
                return server;
            }
        } catch (URISyntaxException _) {
            // Reported below.
        }
        throw new IOException("invalid cluster server: expected https://host:port");
    }

    private static Optional<String> tlsServerName(String name) throws IOException {
        if (!name.matches("[A-Za-z0-9._:-]{0,253}")) {
            throw new IOException("invalid tls-server-name: expected a host name or IP address");
        }
        return name.isEmpty() ? Optional.empty() : Optional.of(name);
    }

    /** As in client-go, a token or certificate in the file takes precedence over a plugin. */
    private Credentials.Provider credentials(
            JsonNode user, JsonNode cluster, CredentialSource caCertificates) throws IOException {
        Optional<CredentialSource> certificate = credential(user, "client-certificate");
        Optional<CredentialSource> key = credential(user, "client-key");
        Optional<CredentialSource> token = token(user);
        if (token.isPresent() || (certificate.isPresent() && key.isPresent())) {
            return Credentials.from(token, certificate, key);
        }
        if (!user.hasNonNull("exec")) {
            throw new IOException(
                    "the user has neither a token nor a certificate with its key, and no exec"
                            + " plugin");
        }
        return new ExecPlugin(
                ExecPluginConfig.parse(user.get("exec"), cluster, caCertificates, file),
                ExecPlugin.TIMEOUT);
    }

    private JsonNode named(String list, String name) throws IOException {
        for (JsonNode each : config.path(list)) {
            if (each.path("name").asText("").equals(name)) {
                return each;
            }
        }
        throw new IOException("no entry named \"" + name + "\" in " + list);
    }

    private Optional<CredentialSource> token(JsonNode user) {
        String path = user.path("tokenFile").asText("");
        String token = user.path("token").asText("");
        if (!path.isEmpty()) {
            return Optional.of(CredentialSource.ofFile(resolve(path)));
        }
        return token.isEmpty()
                ? Optional.empty()
                : Optional.of(CredentialSource.of(token.getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * Given inline as Base64, which may be wrapped, in {@code <name>-data}, or as a path in {@code
     * <name>}.
     */
    private Optional<CredentialSource> credential(JsonNode from, String name) throws IOException {
        String data = from.path(name + "-data").asText("");
        String path = from.path(name).asText("");
        if (!data.isEmpty()) {
            try {
                byte[] bytes = Base64.getDecoder().decode(data.replaceAll("\\s", ""));
                return Optional.of(CredentialSource.of(bytes));
            } catch (IllegalArgumentException _) {
                throw new IOException("invalid " + name + "-data: expected Base64");
            }
        }
        return path.isEmpty()
                ? Optional.empty()
                : Optional.of(CredentialSource.ofFile(resolve(path)));
    }

    private Path resolve(String path) {
        return file.toAbsolutePath().resolveSibling(path);
    }
}
