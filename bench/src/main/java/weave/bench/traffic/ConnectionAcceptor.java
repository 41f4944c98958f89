package weave.bench.traffic;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.concurrent.FutureTask;
import weave.bench.lab.Namespace;

/** Accepts and closes the connections of a {@link ConnectionProbe}, from each port in turn. */
final class ConnectionAcceptor implements Responder {
    /** After a lost handshake it waits for one port, while the others' queues grow. */
    private static final int BACKLOG = 4096;

    private final List<ServerSocketChannel> listeners;
    private final FutureTask<Void> task;

    ConnectionAcceptor(Endpoint endpoint) {
        int firstPort = endpoint.ports().connection(0);
        listeners = TcpStreams.listeners(endpoint, firstPort, Ports.CONNECTIONS, BACKLOG);
        task = endpoint.namespace().begin("bench-server", () -> run(endpoint.affinity()));
    }

    private Void run(Affinity affinity) throws IOException {
        affinity.pinToLast();
        try (AcceptedConnections connections = new AcceptedConnections()) {
            for (int i = 0; ; i = (i + 1) % listeners.size()) {
                connections.accept(listeners.get(i));
            }
        } catch (ClosedChannelException _) {
            return null;
        }
    }

    @Override
    public void close() {
        listeners.forEach(TcpStreams::closeQuietly);
        Namespace.await(task);
    }
}
