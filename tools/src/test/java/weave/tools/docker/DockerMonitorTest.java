package weave.tools.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.testkit.Await;
import weave.tools.support.http.HttpAddress;
import weave.tools.support.log.CapturedLog;
import weave.tools.support.task.TestScheduler;
import weave.tools.workload.registry.ContainerRuntime;
import weave.tools.workload.registry.RuntimeContainer;

/** The monitor against a Docker that loses events, refuses and hangs. */
class DockerMonitorTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Duration NEVER = Duration.ofHours(1);
    private static final String END_OF_STREAM = "";

    /** Above every real pid. */
    private static final long PID = 1L << 23;

    private final Map<String, State> containers = new ConcurrentHashMap<>();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final List<String> reported = new CopyOnWriteArrayList<>();
    private final AtomicInteger refusals = new AtomicInteger();
    private final CountDownLatch slowStarted = new CountDownLatch(1);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private HttpServer server;
    private DockerMonitor monitor;

    private record State(String name, long pid) {
        String networks() {
            return "\"NetworkSettings\":{\"Networks\":{\"n\":{\"EndpointID\":\"" + pid + "\"}}}";
        }
    }

    private record Recorder(List<String> reported) implements ContainerRuntime.Listener {
        @Override
        public void started(String id) {
            reported.add("started " + id);
        }

        @Override
        public void died(String id) {
            reported.add("died " + id);
        }

        @Override
        public void destroyed(String id) {
            reported.add("destroyed " + id);
        }

        @Override
        public void updated(RuntimeContainer container) {
            reported.add("updated " + container.name());
        }

        @Override
        public void reconciled(boolean isFull) {
            reported.add(isFull ? "full" : "periodic");
        }
    }

    @BeforeEach
    void listen() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/events", this::stream);
        server.createContext("/containers/json", this::list);
        server.createContext("/containers/", this::inspect);
        server.start();
        containers.put("a", new State("blue", PID));
    }

    @AfterEach
    void stop() {
        monitor.close();
        server.stop(0);
        threads.shutdownNow();
    }

    private void begin(Duration interval) {
        monitor =
                new DockerMonitor(
                        new DockerClient(new HttpAddress.Tcp(server.getAddress())), interval);
        monitor.subscribe(new Recorder(reported));
        monitor.begin(TestScheduler.SHARED);
        await("started a", "updated blue", "full");
        reported.clear();
    }

    private void await(String... expected) {
        Await.until(
                () -> List.of(expected) + " among " + reported,
                SOON,
                () -> reported.containsAll(List.of(expected)));
    }

    private void event(String type, String action, String id, String container) {
        events.add(
                "{\"Type\":\"%s\",\"Action\":\"%s\",".formatted(type, action)
                        + "\"Actor\":{\"ID\":\"%s\",\"Attributes\":{\"container\":\"%s\"}}}\n"
                                .formatted(id, container));
    }

    @Test
    void shouldInspectAgainWhenAContainerIsRenamedOrConnected() {
        begin(NEVER);
        containers.put("a", new State("green", PID));
        event("container", "rename", "a", "");
        await("updated green");

        containers.put("a", new State("red", PID));
        event("network", "connect", "n", "a");
        event("network", "destroy", "n", "");
        await("updated red", "periodic");
        assertFalse(reported.contains("destroyed n"), reported.toString());
    }

    @Test
    void shouldFindChangesPeriodicallyWhenTheirEventsAreLost() {
        begin(Duration.ofMillis(50));
        containers.put("a", new State("green", PID));
        await("updated green");
        assertFalse(reported.contains("started a") || reported.contains("died a"));

        containers.put("a", new State("green", PID + 1));
        await("died a", "started a");

        containers.remove("a");
        await("destroyed a");
    }

    /** Docker connects a container to its network first, and reports the start afterwards. */
    @Test
    void shouldReportAStartWhenOnlyTheNetworkEventArrives() {
        begin(NEVER);
        containers.put("a", new State("restarted", PID + 1));
        containers.put("b", new State("new", PID));
        containers.put("c", new State("usual", PID));
        List.of("a", "b", "c").forEach(id -> event("network", "connect", "n", id));
        event("container", "start", "c", "");
        await("updated restarted", "updated new", "updated usual", "started c");

        reported.clear();
        event("network", "destroy", "other", "");
        await("periodic");
        assertEquals(List.of("started a", "started b"), reportedStarts());

        reported.clear();
        event("network", "destroy", "other", "");
        await("periodic");
        assertEquals(List.of(), reportedStarts());
    }

    private List<String> reportedStarts() {
        return reported.stream().filter(line -> line.startsWith("started ")).sorted().toList();
    }

    @Test
    void shouldCompareInFullWhenTheStreamIsReconnected() {
        begin(NEVER);
        monitor.subscribe(new ContainerRuntime.Listener() {});
        await("periodic");
        assertFalse(reported.contains("started a"), "only a new subscriber is told again");

        containers.put("a", new State("blue", 0));
        containers.put("b", new State("new", PID));
        events.add(END_OF_STREAM);
        await("died a", "started b", "updated new", "full");
    }

    @Test
    void shouldRetryAndLogOnceWhenDockerRefusesTheList() {
        refusals.set(2);
        try (CapturedLog log = new CapturedLog()) {
            begin(NEVER);
            assertEquals(1, log.text().lines().count(), log.text());
        }
        assertTrue(monitor.outage().isEmpty());
    }

    @Test
    void shouldReportOtherContainersWhenOneInspectionHangs() {
        begin(NEVER);
        containers.put("slow", new State("slow", PID));
        containers.put("b", new State("quick", PID));
        event("container", "start", "slow", "");
        event("container", "die", "slow", "");
        event("container", "start", "b", "");
        await("started slow", "updated quick");
        assertFalse(reported.contains("died slow"), "in order for each container");

        slowStarted.countDown();
        await("updated slow", "died slow");
    }

    private void stream(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            for (String line = "\n"; !line.equals(END_OF_STREAM); line = events.take()) {
                exchange.getResponseBody().write(line.getBytes(StandardCharsets.UTF_8));
                exchange.getResponseBody().flush();
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    private void list(HttpExchange exchange) throws IOException {
        if (refusals.getAndDecrement() > 0) {
            respond(exchange, 500, "{\"message\":\"busy\"}");
            return;
        }
        respond(
                exchange,
                200,
                containers.entrySet().stream()
                        .map(one -> summary(one.getKey(), one.getValue()))
                        .collect(Collectors.joining(",", "[", "]")));
    }

    private static String summary(String id, State state) {
        return "{\"Id\":\"%s\",\"Names\":[\"/%s\"],\"State\":\"%s\",%s}"
                .formatted(id, state.name, state.pid > 0 ? "running" : "exited", state.networks());
    }

    private void inspect(HttpExchange exchange) throws IOException {
        String id = exchange.getRequestURI().getPath().replaceAll("^/containers/|/json$", "");
        try {
            if (id.equals("slow")) {
                slowStarted.await();
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
        State state = containers.get(id);
        if (state == null) {
            respond(exchange, 404, "{}");
            return;
        }
        respond(
                exchange,
                200,
                "{\"Id\":\"%s\",\"Name\":\"/%s\",\"State\":{\"Pid\":%d},%s}"
                        .formatted(id, state.name, state.pid, state.networks()));
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }
}
