package weave.bench.traffic;

import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import weave.bench.carrier.Ends;
import weave.bench.lab.Namespace;
import weave.bench.lab.Patience;

/**
 * Accepts and closes TCP connections at the right end. It drains its accept queues periodically
 * instead of blocking on them, so a client neither waits for it nor pays for waking it.
 */
final class BatchAcceptor implements AutoCloseable {
    private static final int BACKLOG = 4096;
    private static final Duration INTERVAL = Duration.ofMillis(5);

    private final List<ServerSocketChannel> listeners;
    private final FutureTask<Void> task;
    private volatile boolean isClosed;

    private BatchAcceptor(Namespace namespace, List<ServerSocketChannel> listeners) {
        this.listeners = listeners;
        task = namespace.begin("bench-server", this::run);
    }

    /** Returns when it listens on {@code count} consecutive ports. */
    static BatchAcceptor start(Ends ends, int firstPort, int count) {
        Endpoint right = new Endpoint(ends.right(), ends.rightIp(), ends.leftIp(), Ports.LOCAL);
        return new BatchAcceptor(
                ends.right(), TcpStreams.listeners(right, firstPort, count, BACKLOG));
    }

    private Void run() throws IOException {
        Affinity.ANY.pinToLast();
        for (ServerSocketChannel listener : listeners) {
            listener.configureBlocking(false);
        }
        try (AcceptedConnections connections = new AcceptedConnections()) {
            while (!isClosed) {
                for (ServerSocketChannel listener : listeners) {
                    drain(listener, connections);
                }
                Patience.pause(INTERVAL);
            }
        }
        return null;
    }

    private static void drain(ServerSocketChannel listener, AcceptedConnections connections)
            throws IOException {
        boolean mayHaveMore = true;
        while (mayHaveMore) {
            mayHaveMore = connections.accept(listener);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            Namespace.await(task);
        } finally {
            listeners.forEach(TcpStreams::closeQuietly);
        }
    }
}
