package weave.tools.packaged;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;

/**
 * Debian's docker-registry on the loopback of a namespace: with tokens on port 5000 and, with TLS,
 * on 443; without authentication on 5001, and read-only on 5002. Everybody may pull; the token
 * service lets {@code writer} and the identity token push below {@code team/}.
 */
final class TokenRegistry implements AutoCloseable {
    static final String PASSWORD = "pa55:w\\o\"rd $x";
    static final String IDENTITY_TOKEN = "refre5h-t0ken";

    private static final Pattern SCOPE = Pattern.compile("scope=repository:([^:]+):");
    private static final String PREPARE =
            """
            program=test; . ./setup.sh; install_missing push logins push-tests
            [ -x "$CACHE/registry/docker-registry" ] \\
                || unpack_program docker-registry docker-registry "$CACHE/registry"
            [ -x "$CACHE/registry/docker-credential-pass" ] || unpack_program \\
                docker-credential-pass golang-docker-credential-helpers "$CACHE/registry"
            cd "$0"; mkdir bin; cp "$CACHE"/registry/docker-* bin/
            openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=registry -keyout key.pem \\
                -addext subjectAltName=DNS:registry-1.docker.io,DNS:registry.test -out ca.crt
            """;

    private final Path folder;
    private final NetworkNamespace host = NetworkNamespace.create("registry");
    private final HttpServer tokens;

    TokenRegistry(Path folder) throws Exception {
        this.folder = folder;
        PushIT.outside("bash", "-ec", PREPARE, folder.toString());
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 5003);
        tokens = host.call(() -> HttpServer.create(address, 0));
        tokens.createContext("/", this::issueToken);
        tokens.start();
        String auth =
                """
                auth: {token: {realm: "http://127.0.0.1:5003/", service: registry, issuer: test,
                  rootcertbundle: %s/ca.crt}}
                """
                        .formatted(folder);
        serve(5000, "", "", auth);
        serve(
                443,
                "",
                ", tls: {certificate: %1$s/ca.crt, key: %1$s/key.pem}".formatted(folder),
                auth);
        serve(5001, "", "", "");
        serve(5002, ", maintenance: {readonly: {enabled: true}}", "", "");
    }

    NetworkNamespace host() {
        return host;
    }

    private void serve(int port, String storage, String http, String auth) throws IOException {
        Path config = folder.resolve(port + ".yml");
        Files.writeString(
                config,
                """
                version: 0.1
                storage: {filesystem: {rootdirectory: %s/data}%s}
                http: {addr: "127.0.0.1:%d"%s}
                %s
                """
                        .formatted(folder, storage, port, http, auth));
        host.start(
                folder.resolve("log"), folder + "/bin/docker-registry", "serve", config.toString());
        Await.until(
                "the registry listens on " + port,
                Duration.ofSeconds(30),
                () -> host.run("ss", "-Hltn").orFail().contains(":" + port + " "));
    }

    private void issueToken(HttpExchange exchange) throws IOException {
        String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        String request = URLDecoder.decode(exchange.getRequestURI() + "&" + form, UTF_8);
        String login = exchange.getRequestHeaders().getFirst("Authorization");
        boolean isWriter =
                basic("writer").equals(login)
                        || request.contains("refresh_token=" + IDENTITY_TOKEN);
        try (exchange) {
            if (login != null && !isWriter && !basic("reader").equals(login)) {
                exchange.sendResponseHeaders(401, -1);
                return;
            }
            Matcher scope = SCOPE.matcher(request);
            String name = scope.find() ? scope.group(1) : "";
            String token = token(name, isWriter && name.startsWith("team/") ? "push" : "pull");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody()
                    .write(("{\"access_token\": \"" + token + "\"}").getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private String token(String repository, String action)
            throws IOException, GeneralSecurityException {
        String header = "{\"alg\": \"RS256\", \"x5c\": [\"" + pem("ca.crt") + "\"]}";
        String claims =
                """
                {"iss": "test", "aud": "registry", "exp": 99999999999,
                 "access": [{"type": "repository", "name": "%s", "actions": ["pull", "%s"]}]}
                """
                        .formatted(repository, action);
        String signed = encode(header.getBytes(UTF_8)) + "." + encode(claims.getBytes(UTF_8));
        var key = new PKCS8EncodedKeySpec(Base64.getDecoder().decode(pem("key.pem")));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(KeyFactory.getInstance("RSA").generatePrivate(key));
        signature.update(signed.getBytes(UTF_8));
        return signed + "." + encode(signature.sign());
    }

    private String pem(String name) throws IOException {
        return Files.readString(folder.resolve(name)).replaceAll("-----.*-----|\n", "");
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** The field {@code auth} of a login file. */
    static String auth(String user) {
        return Base64.getEncoder().encodeToString((user + ":" + PASSWORD).getBytes(UTF_8));
    }

    private static String basic(String user) {
        return "Basic " + auth(user);
    }

    @Override
    public void close() {
        tokens.stop(0);
        host.close();
    }
}
