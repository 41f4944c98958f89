package weave.tools.observe.page;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import weave.testkit.NetworkNamespace;

/** Forwards a loopback port to a server in a network namespace, as {@code ssh -L} would. */
final class NamespaceRelay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final NetworkNamespace namespace;
    private final URI server;

    NamespaceRelay(NetworkNamespace namespace, URI server) throws IOException {
        this.namespace = namespace;
        this.server = server;
        Thread.ofVirtual().start(this::accept);
    }

    /** The server's URL through this relay. */
    String url() {
        return server.toString()
                .replace(server.getRawAuthority(), "127.0.0.1:" + listener.getLocalPort());
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Thread.ofVirtual().start(() -> relay(client));
            }
        } catch (IOException _) {
            // The relay is closed.
        }
    }

    private void relay(Socket client) {
        try (client;
                Socket target =
                        namespace.call(() -> new Socket(server.getHost(), server.getPort()))) {
            Thread.ofVirtual().start(() -> copy(client, target));
            copy(target, client);
        } catch (Exception _) {
            // The browser sees a closed connection, and the page reports that.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One end has closed.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
