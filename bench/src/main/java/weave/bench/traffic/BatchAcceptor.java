package weave.bench.traffic;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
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
        return new BatchAcceptor(
                ends.right(), ends.right().call(() -> listen(ends.rightIp(), firstPort, count)));
    }

    private static List<ServerSocketChannel> listen(String ip, int firstPort, int count)
            throws IOException {
        List<ServerSocketChannel> listeners = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                ServerSocketChannel listener =
                        ServerSocketChannel.open(StandardProtocolFamily.INET);
                listeners.add(listener);
                listener.bind(new InetSocketAddress(ip, firstPort + i), BACKLOG);
                listener.configureBlocking(false);
            }
            return listeners;
        } catch (IOException e) {
            listeners.forEach(BatchAcceptor::closeListener);
            throw e;
        }
    }

    private Void run() throws IOException {
        Affinity.pinToLast();
        while (!isClosed) {
            for (ServerSocketChannel listener : listeners) {
                drain(listener);
            }
            Patience.pause(INTERVAL);
        }
        return null;
    }

    private static void drain(ServerSocketChannel listener) throws IOException {
        for (SocketChannel next = listener.accept(); next != null; next = listener.accept()) {
            next.close();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            Namespace.await(task);
        } finally {
            listeners.forEach(BatchAcceptor::closeListener);
        }
    }

    private static void closeListener(ServerSocketChannel listener) {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
