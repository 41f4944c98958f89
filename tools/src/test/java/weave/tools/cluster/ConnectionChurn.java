package weave.tools.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import weave.testkit.Await;

/** Opens 50 connections a second between pods, and empties their neighbour caches in turn. */
final class ConnectionChurn implements AutoCloseable {
    private static final int INTERVAL_MILLIS = 20;

    /** A busy machine may delay a connection; an outage lasts longer, or fails it. */
    private static final int TIMEOUT_MILLIS = 20_000;

    /** Connections from a client to an address, at which {@code server} responds. */
    record Route(Endpoint client, String address, Endpoint server) {}

    private final List<Route> routes;
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger completed = new AtomicInteger();
    private final ExecutorService clients = Executors.newCachedThreadPool();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private int started;

    ConnectionChurn(List<Route> routes) {
        this.routes = List.copyOf(routes);
        var _ = timer.scheduleAtFixedRate(this::startNext, 0, INTERVAL_MILLIS, MILLISECONDS);
        var _ = timer.scheduleWithFixedDelay(this::forgetNeighbours, 0, 2, TimeUnit.SECONDS);
    }

    private void startNext() {
        Route route = routes.get(started++ % routes.size());
        clients.execute(() -> connect(route));
    }

    private void forgetNeighbours() {
        Route route = routes.get(started % routes.size());
        // Only resolved entries: flushing one that is being resolved drops its queued packets.
        clients.execute(() -> route.client().namespace().ip("neighbour flush nud reachable"));
    }

    private void connect(Route route) {
        String response = route.client().tcp(route.address(), Endpoint.TCP_PORT, TIMEOUT_MILLIS);
        if (!response.startsWith(route.server().name() + " ")) {
            failures.add(
                    "%s: %s to %s: %s"
                            .formatted(
                                    Instant.now(),
                                    route.client().name(),
                                    route.address(),
                                    response));
        }
        completed.incrementAndGet();
    }

    /** Waits for this many further connections. */
    void awaitMore(int count) {
        int target = completed.get() + count;
        Await.until(
                count + " more connections",
                Endpoint.SOON.plusMillis((long) count * INTERVAL_MILLIS),
                () -> completed.get() >= target || !failures.isEmpty());
        assertEquals(List.of(), List.copyOf(failures));
    }

    /** Waits for the open connections, and fails if any connection has failed. */
    @Override
    public void close() {
        timer.close();
        clients.close();
        assertEquals(List.of(), List.copyOf(failures));
        System.out.println("ConnectionChurn: " + completed + " connections, none failed");
    }
}
