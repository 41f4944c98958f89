package weave.tools.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.gossip.ipam.Cidr;
import weave.tools.docker.DockerClient.Summary;
import weave.tools.support.http.HttpAddress;
import weave.tools.workload.registry.RuntimeContainer;
import weave.tools.workload.registry.RuntimeContainer.Endpoint;

/** The client against a server that says what it is told to. */
class DockerClientTest {
    private HttpServer server;
    private String asked = "";
    private int status = 200;
    private String body = "";
    private String version = "";

    @BeforeEach
    void listen() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    asked = exchange.getRequestMethod() + " " + exchange.getRequestURI();
                    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
                    if (asked.endsWith("/_ping") && !version.isEmpty()) {
                        exchange.getResponseHeaders().set("Api-Version", version);
                    }
                    exchange.sendResponseHeaders(status, bytes.length);
                    exchange.getResponseBody().write(bytes);
                    exchange.close();
                });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void shouldReadAContainer() throws IOException {
        body =
                """
                {"Id":"f00d","Name":"/web","State":{"Running":true,"Pid":1234},
                 "Config":{"Hostname":"a1","Domainname":"weave.local","Labels":{"tier":"front"}},
                 "HostsPath":"/x/hosts"}
                """;
        assertEquals(
                Optional.of(
                        new RuntimeContainer(
                                "f00d",
                                "web",
                                1234,
                                "a1",
                                "weave.local",
                                Path.of("/x/hosts"),
                                Map.of("tier", "front"),
                                List.of(),
                                List.of())),
                client().container("web"));
        assertEquals("GET /containers/web/json", asked);
        client().container("../images/x");
        assertEquals("GET /containers/..%2Fimages%2Fx/json", asked);
    }

    @Test
    void shouldReadEndpointsWhenSomeOfTheirFieldsAreMissingOrMalformed() throws IOException {
        // The server gives the same response about the network.
        body =
                """
                {"Id":"%s","Internal":true,"NetworkSettings":{"Networks":{
                 "front":{"NetworkID":"n","EndpointID":"e","MacAddress":"02:00:00:00:00:07",
                  "IPAddress":"10.32.0.1","IPPrefixLen":12,"Aliases":["dbdbdbdbdbdb","db"]},
                 "odd":{"MacAddress":7,"IPAddress":"10.1","IPPrefixLen":99,"Aliases":null}}}}
                """
                        .formatted("db".repeat(32));
        List<Cidr> addresses = List.of(Cidr.parse("10.32.0.1/12"));
        assertEquals(
                List.of(
                        new Endpoint("front", "e", 0x020000000007L, addresses, Set.of("db"), true),
                        new Endpoint("odd", "", 0, List.of(), Set.of(), false)),
                client().container("db").orElseThrow().endpoints());
    }

    @Test
    void shouldTellAContainerThatDoesNotRun() throws IOException {
        body = "{\"Id\":\"f00d\",\"State\":{\"Pid\":0},\"HostsPath\":\"\"}";
        RuntimeContainer container = client().container("f00d").orElseThrow();
        assertFalse(container.isRunning());
        assertEquals(null, container.hostsFile());
        assertEquals(Map.of(), container.labels());
    }

    @Test
    void shouldTellAContainerWithoutLabels() throws IOException {
        for (String labels : List.of("null", "{}", "[]", "\"\"")) {
            body = "{\"Id\":\"f00d\",\"Config\":{\"Labels\":" + labels + "}}";
            assertEquals(Map.of(), client().container("f00d").orElseThrow().labels(), labels);
        }
    }

    @Test
    void shouldTellWhatIsNotThereFromWhatIsWrong() throws IOException {
        status = 404;
        assertEquals(Optional.empty(), client().container("nothing"));
        status = 500;
        body = "{\"message\":\"out of\\nsorts\"}";
        IOException e = assertThrows(IOException.class, () -> client().container("web"));
        assertEquals("Docker: out of sorts", e.getMessage());
        status = 200;
        for (String wrong : new String[] {"", "<html>", "{}", "[]", "{\"Id\":"}) {
            body = wrong;
            e = assertThrows(IOException.class, () -> client().container("web"), wrong);
            assertEquals(1, e.getMessage().lines().count());
        }
    }

    /** Docker is going to answer no others. */
    @Test
    void shouldAskInTheNewestVersionThatTheOtherSideHas() throws IOException {
        version = "1.52";
        body = "{\"Id\":\"f00d\"}";
        client().container("web");
        assertEquals("GET /v1.52/containers/web/json", asked);
        DockerClient client = client();
        body = "[]";
        client.list();
        assertEquals("GET /v1.52/containers/json?all=true", asked);
        // It was replaced.
        version = "1.44";
        client.list();
        assertEquals("GET /v1.44/containers/json?all=true", asked);
    }

    @Test
    void shouldTellWhoRuns() throws IOException {
        body =
                """
                [{"Id":"a","State":"running"},{"Id":"b","State":"exited"},
                 {"Id":"c","State":"paused"},{"Id":"d","State":"created"}]
                """;
        assertEquals(
                Map.of("a", true, "b", false, "c", true, "d", false),
                client().list().stream()
                        .collect(Collectors.toMap(Summary::id, Summary::isRunning)));
    }

    @Test
    void shouldHearOfContainersInTheWordsOfDockerAndOfPodman() {
        version = "1.41";
        body =
                """
                {"Type":"container","Action":"start","Actor":{"ID":"a"}}
                {"Type":"container","Action":"die","Actor":{"ID":"a"}}
                {"Type":"container","Action":"died","Actor":{"ID":"b"}}
                {"Type":"container","Action":"destroy","Actor":{"ID":"a"}}
                {"Type":"container","Action":"remove","Actor":{"ID":"b"}}
                """;
        List<String> told = new ArrayList<>();
        DockerClient.Events events =
                new DockerClient.Events() {
                    @Override
                    public void begun() {
                        told.add("begun");
                    }

                    @Override
                    public void started(String id) {
                        told.add("started " + id);
                    }

                    @Override
                    public void died(String id) {
                        told.add("died " + id);
                    }

                    @Override
                    public void destroyed(String id) {
                        told.add("destroyed " + id);
                    }
                };
        assertThrows(IOException.class, () -> client().follow(events));
        assertTrue(asked.startsWith("GET /v1.41/events?filters="), asked);
        assertTrue(asked.contains("remove"), asked);
        assertEquals(
                List.of("begun", "started a", "died a", "died b", "destroyed a", "destroyed b"),
                told);
    }

    @Test
    void shouldReadEndpointsAsDockerWritesThem() {
        assertEquals("/var/run/docker.sock", text("unix:///var/run/docker.sock"));
        assertEquals("/var/run/docker.sock", text("/var/run/docker.sock"));
        assertEquals("127.0.0.1:2375", text("tcp://127.0.0.1:2375"));
        assertTrue(HttpAddress.parseEndpoint("") instanceof HttpAddress.Off);
        assertThrows(IllegalArgumentException.class, () -> HttpAddress.parseEndpoint("npipe://x"));
    }

    private static String text(String endpoint) {
        return HttpAddress.parseEndpoint(endpoint).toString();
    }

    private DockerClient client() {
        return new DockerClient(new HttpAddress.Tcp(server.getAddress()));
    }
}
