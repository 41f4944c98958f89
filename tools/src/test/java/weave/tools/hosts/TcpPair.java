package weave.tools.hosts;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import weave.testkit.NetworkNamespace;

/** Both ends of a TCP connection between two namespaces. It is idle unless a test sends. */
record TcpPair(Socket client, Socket server) implements AutoCloseable {
    /** Allows for one lost ARP request or SYN. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(1500);

    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(20);
    private static final int BACKLOG = 1000;

    static ServerSocket listen(NetworkNamespace at, int port) throws Exception {
        ServerSocket listener = at.call(ServerSocketChannel::open).socket();
        listener.bind(new InetSocketAddress(port), BACKLOG);
        listener.setSoTimeout((int) TRANSFER_TIMEOUT.toMillis());
        return listener;
    }

    /** Connects to an address that leads to the listener, directly or by DNAT. */
    static TcpPair open(NetworkNamespace from, String address, int port, ServerSocket listener)
            throws Exception {
        Socket client = from.call(SocketChannel::open).socket();
        client.connect(new InetSocketAddress(address, port), (int) TRANSFER_TIMEOUT.toMillis());
        client.getOutputStream().write(1);
        // Connections of earlier probes are closed and empty, and may still be queued.
        while (true) {
            Socket server = listener.accept();
            if (receives(server)) {
                return new TcpPair(client, server);
            }
            server.close();
        }
    }

    /** Whether a new connection is established in time. */
    static boolean connects(NetworkNamespace from, String address, int port) {
        try (SocketChannel channel = from.call(SocketChannel::open)) {
            channel.socket()
                    .connect(
                            new InetSocketAddress(address, port), (int) CONNECT_TIMEOUT.toMillis());
            return true;
        } catch (SocketTimeoutException | NoRouteToHostException blocked) {
            return false;
        } catch (Exception unexpected) {
            throw new AssertionError(address + ":" + port, unexpected);
        }
    }

    /** Whether a byte gets from the client to the server. */
    boolean clientSends() throws IOException {
        client.getOutputStream().write(1);
        return receives(server);
    }

    /** Whether a byte gets from the server to the client. */
    boolean serverSends() throws IOException {
        server.getOutputStream().write(1);
        return receives(client);
    }

    private static boolean receives(Socket socket) throws IOException {
        socket.setSoTimeout((int) TRANSFER_TIMEOUT.toMillis());
        try {
            return socket.getInputStream().read() == 1;
        } catch (SocketTimeoutException blocked) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        client.close();
        server.close();
    }
}
