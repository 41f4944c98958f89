package weave.tools.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.FlowJson;
import weave.tools.flows.policy.ReportFixture;

/** The commands that read flows, against a server with a prepared report. */
class FlowCommandsTest {
    private static final int HANG_UP = 0;
    private static final String PERIOD =
            "from 1970-01-01T00:00:00Z to 1970-01-01T00:05:00Z (5m) on 2 hosts";

    private final ReportFixture mesh = new ReportFixture();
    private final FlowEnd web = mesh.pod("s/web", "app=web");
    private final FlowEnd db = mesh.pod("s/db", "app=db");
    private final List<String> queries = new CopyOnWriteArrayList<>();
    private final Queue<Integer> statuses = new ConcurrentLinkedQueue<>();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private PrintWriter stdout = new PrintWriter(out);
    private int hosts = 2;

    private int run(String line) throws IOException {
        out.getBuffer().setLength(0);
        err.getBuffer().setLength(0);
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext(
                "/policy/hosts", exchange -> respond(exchange, 200, new byte[] {'{', '}'}));
        server.createContext(
                "/flows",
                exchange -> {
                    queries.add(exchange.getRequestURI().getQuery());
                    respond(
                            exchange,
                            Objects.requireNonNullElse(statuses.poll(), 200),
                            FlowJson.write(mesh.report(hosts)));
                });
        server.start();
        try {
            String address = "127.0.0.1:" + server.getAddress().getPort();
            return WeaveCommand.run(
                    line.split(" "),
                    Map.of("WEAVE_HTTP_ADDR", address),
                    stdout,
                    new PrintWriter(err));
        } finally {
            server.stop(0);
        }
    }

    private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
        try (exchange) {
            if (status != HANG_UP) {
                exchange.sendResponseHeaders(status, body.length);
                exchange.getResponseBody().write(body);
            }
        }
    }

    private static void assertHas(StringWriter stream, String part) {
        assertTrue(stream.toString().contains(part), stream.toString());
    }

    @Test
    void shouldPrintATableAndItsGapsWhenFiltersAreGiven() throws IOException {
        mesh.call(web, db, 80);
        mesh.gap("three", "timeout");
        assertEquals(
                0, run("flows --from a --to b -n s --port 80 --denied --since 5m --by-workload"));
        assertEquals(
                List.of("since=300&from=a&to=b&namespace=s&port=80&denied=true&by=workload"),
                queries);
        assertEquals(
                """
                LAST (UTC)  SOURCE   DESTINATION  PORT    CONNS  FAILED  PACKETS  BYTES  VERDICT
                00:05:00    s/web-1  s/db-2       TCP/80      2       0       40  52.3k  allowed
                """,
                out.toString());
        assertEquals(
                "weave: incomplete: three: timeout\nweave: 1 flow " + PERIOD + "\n",
                err.toString());
    }

    @Test
    void shouldCheckTiersAgainstFlowsWhenTheFileHasThem(@TempDir Path folder) throws IOException {
        mesh.call(web, FlowEnd.of(FlowEnd.Kind.EXTERNAL, "site", List.of("203.0.113.1")), 443);
        mesh.call(web, db, 80);
        String policy =
                """
                apiVersion: policy.networking.k8s.io/v1alpha2
                kind: ClusterNetworkPolicy
                metadata: {name: guard}
                spec:
                  tier: Admin
                  priority: 1
                  subject: {namespaces: {}}
                  egress:
                  - {action: Accept, to: [{nodes: {}}, {domainNames: [example.com]}]}
                  - {action: Deny, to: [{networks: [0.0.0.0/0]}]}
                """;
        Path file = Files.writeString(folder.resolve("tiers.yaml"), policy);
        assertEquals(1, run("policy check --against-flows " + file));
        assertHas(out, "DENIED at egress by guard");
        assertHas(out, "would block 1 of 2 flows");
        assertHas(err, "cannot decide 1 flow");
    }

    @Test
    void shouldKeepNamesAsTextWhenTheyHaveControlCharacters() throws IOException {
        FlowEnd odd = mesh.pod("s/a\033[2J\n");
        mesh.deny(odd, db, 80);
        assertEquals(0, run("flows"));
        assertHas(out, "s/a?[2J?-3");
        assertHas(out, "DENIED at ingress by a/b\n");
        assertEquals(0, run("flows --json"));
        JsonNode flow = new ObjectMapper().readTree(out.toString()).at("/flows/0");
        assertEquals(odd.name(), flow.at("/source/name").asText());
        assertFalse(flow.has("masqueradedAs"));
    }

    @Test
    void shouldFailWithTheReasonWhenFlowsAreUnavailable() throws IOException {
        statuses.add(404);
        assertEquals(1, run("flows --follow"));
        assertHas(err, "older release, or --page");
        hosts = 0;
        mesh.gap("one", "no BPF");
        mesh.gap("two", "no BPF");
        assertEquals(1, run("flows"));
        assertEquals("weave: flows are unavailable: one: no BPF\n", err.toString());
    }

    @Test
    void shouldFollowUntilThePipeClosesWhenTheDaemonRestarts() throws IOException {
        mesh.call(web, db, 80);
        statuses.addAll(List.of(200, HANG_UP, HANG_UP));
        stdout =
                new PrintWriter(out) {
                    @Override
                    public boolean checkError() {
                        return queries.size() == 4;
                    }
                };
        assertEquals(1, run("flows --follow --json"));
        assertEquals(2, out.toString().lines().count());
        assertEquals(1, err.toString().lines().filter(line -> line.endsWith("retrying")).count());
        assertEquals(
                1,
                queries.stream()
                        .map(query -> query.substring(query.indexOf("follower=")))
                        .distinct()
                        .count());
    }

    @Test
    void shouldSuggestNothingWhenNoConnectionSucceeded() throws IOException {
        mesh.deny(web, db, 80);
        assertEquals(1, run("policy suggest"));
        assertEquals("", out.toString());
        assertHas(err, "no successful connections");
    }

    @Test
    void shouldFailTheCheckWhenNewTrafficWouldBeBlocked(@TempDir Path folder) throws IOException {
        mesh.call(web, db, 80);
        assertEquals(0, run("policy suggest --namespace s"));
        assertHas(out, "# Allows DNS and the traffic in s " + PERIOD);
        Path file = Files.writeString(folder.resolve("policy.yaml"), out.toString());
        String check = "policy check --against-flows " + file;
        assertEquals(0, run(check + " --strict --since 5m"));
        assertEquals(file + " would block 0 of 1 flow " + PERIOD + "\n", out.toString());
        mesh.call(web, db, 0);
        assertEquals(0, run(check));
        assertHas(out, "ICMP");
        assertEquals(1, run(check + " --strict"));
        mesh.call(mesh.pod("s/new", "app=new"), db, 80);
        assertEquals(1, run(check));
        assertHas(out, "DENIED at ingress by s/observed-db");
        assertEquals(2, run("policy check --since 5m " + file));
    }
}
