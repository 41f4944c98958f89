package weave.tools.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code weave policy} against a server that says what it was asked. */
class PolicyCommandTest {
    private static final String HEAD = "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\n";

    private final List<String> asked = new ArrayList<>();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    @TempDir private Path folder;
    private HttpServer daemon;
    private int status = 200;
    private String body = "body\n";

    @BeforeEach
    void listen() throws IOException {
        daemon = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        daemon.createContext(
                "/",
                exchange -> {
                    asked.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
                    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(status, bytes.length);
                    exchange.getResponseBody().write(bytes);
                    exchange.close();
                });
        daemon.start();
    }

    @AfterEach
    void stop() {
        daemon.stop(0);
    }

    private int run(String... arguments) {
        return WeaveCommand.run(
                arguments,
                Map.of("WEAVE_HTTP_ADDR", "127.0.0.1:" + daemon.getAddress().getPort()),
                new PrintWriter(out, true),
                new PrintWriter(err, true));
    }

    @Test
    void shouldAskTheDaemon() {
        assertEquals(0, run("policy", "status"));
        assertEquals(0, run("policy", "explain", "shop/web", "fd00::1", "udp/53"));
        assertEquals(0, run("policy", "explain", "a b", "c"));
        assertEquals("body\n\nbody\nbody\nbody\n", out.toString());
        assertEquals(
                List.of(
                        "GET /policy",
                        "GET /policy/members",
                        "GET /policy/explain?from=shop%2Fweb&to=fd00%3A%3A1&port=udp%2F53",
                        "GET /policy/explain?from=a+b&to=c"),
                asked);
    }

    @Test
    void shouldShowWhatIsBlockedUntilTheDaemonEnds() {
        body = "event: begun\ndata: \n\n: alive\n\nevent: drop\ndata: blocked TCP\n\n";
        assertEquals(1, run("policy", "log"));
        assertEquals("blocked TCP\n", out.toString());
        assertEquals("weave: the daemon has exited\n", err.toString());
    }

    @Test
    void shouldSayWhereNothingIsEnforced() {
        status = 404;
        assertEquals(1, run("policy", "log"));
        assertEquals(
                "weave: no policies are enforced here: start weaved with --policy=<file> or"
                        + " --network-policy, or run this on a host that has them\n",
                err.toString());
    }

    @Test
    void shouldCheckAFileWithoutTheDaemon() throws IOException {
        Path file = folder.resolve("p.yaml");
        Files.writeString(file, HEAD + "metadata: {name: quiet}\nspec: {podSelector: {}}\n");
        assertEquals(0, run("policy", "check", file.toString()));
        assertEquals(
                """
                default/quiet: for all containers in namespace default
                  they take connections from nobody
                %s: no mistake; policies: 1
                """
                        .formatted(file),
                out.toString());
        Files.writeString(file, "kind: NetworkPolicy\nmetadata: {}\n");
        assertEquals(1, run("policy", "check", file.toString()));
        assertEquals("weave: " + file + ", line 2: metadata: name is missing\n", err.toString());
        assertEquals(List.of(), asked);
    }

    @Test
    void shouldListTheErrorsOfAllPoliciesWithTheirLines() throws IOException {
        Path file = folder.resolve("p.yaml");
        Files.writeString(
                file,
                """
                kind: Pod
                ---
                %smetadata: {name: db}
                spec:
                  podSelector:
                    matchLabels:
                      tier: “db”
                  ingress:
                  - ports:
                    - port: 8000-8100
                """
                        .formatted(HEAD));
        assertEquals(1, run("policy", "check", file.toString()));
        assertLinesMatch(
                List.of(
                        ".*, line 1: kind is .Pod.: expected NetworkPolicy or ClusterNetworkPolicy",
                        ".*, line 9: default/db: .*tier is .*U\\+201C LEFT DOUBLE QUOTATION MARK",
                        ".*, line 12: default/db: .*: expected port: 8000 and endPort: 8100"),
                err.toString().lines().toList());
    }

    @Test
    void shouldFailOnWarningsOnlyWhenStrict() throws IOException {
        Path file = folder.resolve("p.yaml");
        String spec = "spec:\n  podSelector: {}\n  policyTypes: [Ingress]\n  egress: [{}]\n";
        Files.writeString(file, HEAD + "metadata: {name: a}\n" + spec);
        assertEquals(0, run("policy", "check", file.toString()));
        assertLinesMatch(
                List.of(".*, line 7: warning: default/a: spec.egress has no effect.*"),
                err.toString().lines().toList());
        assertEquals(1, run("policy", "check", "--strict", file.toString()));
    }

    @Test
    void shouldWantToKnowWhat() {
        assertEquals(2, run("policy"));
        assertEquals(
                "weave policy: want apply, show, rollback, status, explain, log, check or suggest;"
                        + " see weave policy --help\n",
                err.toString());
    }
}
