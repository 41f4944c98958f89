package weave.tools.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.policy.Workload;
import weave.tools.docker.DockerClient;
import weave.tools.support.http.HttpAddress;
import weave.tools.workload.RuntimeContainer;

class HostSourceTest {
    private static final String ID = "0123456789abcdef".repeat(4);
    private static final Map<String, String> LABELS = Map.of("tier", "web");

    private HttpServer server;
    private int status = 200;
    private int questions;
    private Optional<DockerClient> docker;

    @BeforeEach
    void listen() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    questions++;
                    byte[] body =
                            "{'Id':'%s','Name':'/web','Config':{'Labels':{'tier':'web'}}}"
                                    .replace("'", "\"")
                                    .formatted(ID)
                                    .getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(status, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        server.start();
        docker =
                Optional.of(
                        new DockerClient(
                                HttpAddress.parse("127.0.0.1:" + server.getAddress().getPort())));
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private static Tenant tenant(String ident, String who) {
        return new Tenant(7, ident, who, Texts.addresses("10.32.0.1"));
    }

    private static Optional<Workload> called(
            String namespace, String name, Map<String, String> labels) {
        return Optional.of(
                new Workload(namespace, name, labels, Texts.addresses("10.32.0.1"), List.of()));
    }

    @Test
    void shouldKnowContainersByWhatDockerTells() {
        HostSource source = new HostSource(docker, false);
        assertEquals(called("default", "web", LABELS), source.identify(tenant(ID, "")));
        int before = questions;
        RuntimeContainer told = new RuntimeContainer(ID, "db", 1, "h", "", null, Map.of("a", "b"));
        assertEquals(
                called("default", "db", Map.of("a", "b")),
                source.identify(
                        new Tenant(7, ID, "", Texts.addresses("10.32.0.1"), Optional.of(told))));
        assertEquals(before, questions);
    }

    @Test
    void shouldKnowNobodyWhileDockerDoesNotAnswer() {
        HostSource source = new HostSource(docker, false);
        status = 500;
        assertEquals(Optional.empty(), source.identify(tenant(ID, "")));
        status = 404;
        assertEquals(
                called("default", ID.substring(0, 12), Map.of()), source.identify(tenant(ID, "")));
    }

    @Test
    void shouldKnowOthersByTheirNames() {
        HostSource source = new HostSource(docker, false);
        assertEquals(called("shop", "web-1", Map.of()), source.identify(tenant(ID, "shop/web-1")));
        assertEquals(
                called("default", "lab", Map.of()), source.identify(tenant("weave:lab:eth0", "")));
        assertEquals(called("default", "box", Map.of()), source.identify(tenant("x", "box")));
        assertEquals(0, questions);
    }

    @Test
    void shouldLeavePodsToTheClusterWhereOneIsServed() {
        HostSource source = new HostSource(Optional.empty(), true);
        assertEquals(Optional.empty(), source.identify(tenant(ID, "shop/web-1")));
        assertEquals(called("default", "lab", Map.of()), source.identify(tenant("lab", "")));
    }
}
