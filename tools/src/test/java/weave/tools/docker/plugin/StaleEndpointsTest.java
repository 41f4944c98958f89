package weave.tools.docker.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.tools.docker.DockerClient;
import weave.tools.support.http.HttpAddress;

/** {@link StoppedContainers} and a fake Docker that lists an endpoint without its container. */
class StaleEndpointsTest {
    private static final String RENAME = "/containers/1/rename?name=web.weaved-repair";
    private static final String DISCONNECT = "/networks/n/disconnect";
    private static final String RENAME_BACK = "/containers/1/rename?name=web";
    private static final String GONE = "gone";

    private final List<String> changes = new CopyOnWriteArrayList<>();
    private volatile String endpoint = "ep-1";
    private volatile String endpointAfterInspection = "ep-1";
    private volatile String status = "exited";
    private volatile String statusAfterChange = "exited";
    private HttpServer docker;
    private StoppedContainers stopped;

    @BeforeEach
    void listen() throws IOException {
        docker = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        docker.createContext("/", this::serve);
        docker.start();
        DockerClient client = new DockerClient(new HttpAddress.Tcp(docker.getAddress()));
        stopped = new StoppedContainers(client, "weavemesh");
    }

    private void serve(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        if (exchange.getRequestMethod().equals("POST")) {
            changes.add(exchange.getRequestURI().toString());
            status = statusAfterChange;
        }
        byte[] body = respond(path).getBytes(StandardCharsets.UTF_8);
        boolean isMissing = status.equals(GONE) && path.equals("/containers/web/json");
        exchange.sendResponseHeaders(isMissing ? 404 : 200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private String respond(String path) {
        return switch (path) {
            case "/networks" -> "[{\"Id\": \"n\", \"Name\": \"weave\", \"Driver\": \"weavemesh\"}]";
            case "/networks/n" ->
                    endpoint.equals(GONE)
                            ? "{}"
                            : "{\"Containers\": {\"%s\": {\"Name\": \"web\"}}}".formatted(endpoint);
            case "/containers/web/json", "/containers/1/json" -> {
                endpoint = endpointAfterInspection;
                yield "{\"Id\": \"1\", \"Name\": \"/web\", \"State\": {\"Status\": \"%s\"}}"
                        .formatted(status);
            }
            default -> "[]";
        };
    }

    @AfterEach
    void stop() {
        docker.stop(0);
    }

    @Test
    void shouldRemoveTheEndpointWhenItOutlastsItsContainersExit() throws IOException {
        assertFalse(stopped.restart());
        assertEquals(List.of(RENAME, DISCONNECT, RENAME_BACK), changes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"exited", "removing", GONE})
    void shouldChangeNothingWhenDockerWasDeletingTheEndpoint(String state) throws IOException {
        status = state;
        endpointAfterInspection = GONE;
        assertFalse(stopped.restart());
        assertEquals(List.of(), changes);
    }

    @Test
    void shouldChangeNothingWhenANewEndpointHasTheSameName() throws IOException {
        endpointAfterInspection = "ep-2";
        assertFalse(stopped.restart());
        assertEquals(List.of(), changes);
    }

    @Test
    void shouldRemoveTheEndpointLaterWhenItsContainerIsBeingRemoved() throws IOException {
        status = "removing";
        assertTrue(stopped.restart());
        assertEquals(List.of(), changes);

        status = GONE;
        assertFalse(stopped.restart());
        assertEquals(List.of(DISCONNECT), changes);
    }

    @Test
    void shouldNotRenameBackWhenTheRemovalHasBegunMeanwhile() throws IOException {
        statusAfterChange = "removing";
        assertFalse(stopped.restart());
        assertEquals(List.of(RENAME, DISCONNECT), changes);
    }
}
