package weave.bench.traffic;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.Map;

/**
 * Accepts connections whose client resets each before it opens the next, and closes them only after
 * that. An earlier FIN could cross the client's reset and leave a socket in FIN-WAIT-2 for a
 * minute; an earlier reset could fail the client's {@code connect}. For one thread.
 */
final class AcceptedConnections implements AutoCloseable {
    /** Each listener's latest connection, which its client may not have reset yet. */
    private final Map<ServerSocketChannel, SocketChannel> latest = new HashMap<>();

    /** Returns false if the listener is non-blocking and has no connection waiting. */
    boolean accept(ServerSocketChannel listener) throws IOException {
        SocketChannel next = listener.accept();
        if (next == null) {
            return false;
        }
        SocketChannel previous = latest.put(listener, next);
        // The client's reset may be lost, so this end resets too.
        next.setOption(StandardSocketOptions.SO_LINGER, 0);
        if (previous != null) {
            previous.close();
        }
        return true;
    }

    @Override
    public void close() {
        latest.values().forEach(TcpStreams::closeQuietly);
    }
}
