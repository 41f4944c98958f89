package weave.tools.docker.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.tools.docker.DockerClient;
import weave.tools.support.http.HttpAddress;

/** A fake Docker API with containers whose starts have failed for different reasons. */
class StoppedContainersTest {
    private static final String AWAY =
            "legacy plugin: dial unix /run/docker/plugins/weavemesh.sock: connection refused";

    private static final Map<String, String> CONTAINERS =
            Map.of(
                    "a", container("always", AWAY),
                    "b", container("no", AWAY),
                    "c", container("always", ""),
                    "d", container("unless-stopped", AWAY),
                    "e", container("on-failure", AWAY),
                    "f", container("always", "no such mount"));

    private final List<String> changes = new ArrayList<>();
    private HttpServer docker;

    private static String container(String policy, String trouble) {
        return """
        {"Name": "/x", "HostConfig": {"RestartPolicy": {"Name": "%s"}}, "State": {"Error": "%s"}}
        """
                .formatted(policy, trouble);
    }

    @BeforeEach
    void listen() throws IOException {
        docker = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        docker.createContext(
                "/",
                exchange -> {
                    String path = exchange.getRequestURI().getPath();
                    byte[] answer = answer(path).getBytes(StandardCharsets.UTF_8);
                    if (exchange.getRequestMethod().equals("POST")) {
                        changes.add(path);
                    }
                    // The first start fails, as its port may be taken.
                    boolean isRefused = path.equals("/containers/a/start");
                    exchange.sendResponseHeaders(isRefused ? 500 : 200, answer.length);
                    exchange.getResponseBody().write(answer);
                    exchange.close();
                });
        docker.start();
    }

    private static String answer(String path) {
        if (path.equals("/containers/json")) {
            return CONTAINERS.keySet().stream()
                    .sorted(Comparator.reverseOrder())
                    .map(id -> "{\"Id\": \"" + id + "\"}")
                    .collect(Collectors.joining(",", "[", "]"));
        }
        return path.endsWith("/json") ? CONTAINERS.get(path.split("/")[2]) : "{}";
    }

    @AfterEach
    void stop() {
        docker.stop(0);
    }

    @Test
    void shouldStartRestartableContainersWhenTheyFailedWithoutTheDriver() throws IOException {
        DockerClient client = new DockerClient(new HttpAddress.Tcp(docker.getAddress()));
        new StoppedContainers(client, "weavemesh").restart();
        assertEquals(
                List.of("/containers/a/start", "/containers/d/start", "/containers/e/start"),
                changes);
    }
}
