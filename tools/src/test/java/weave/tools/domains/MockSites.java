package weave.tools.domains;

import java.io.IOException;
import java.net.ServerSocket;
import weave.testkit.NetworkNamespace;

/** Echoes TCP streams on one port of all addresses of a namespace, and of whole ranges. */
public final class MockSites implements AutoCloseable {
    public static final int PORT = 443;

    private final Acceptor acceptor;

    /**
     * @param ranges become local addresses of the namespace; the caller routes them there
     */
    public MockSites(NetworkNamespace namespace, String... ranges) throws Exception {
        for (String range : ranges) {
            namespace.ip("route replace local " + range + " dev lo");
        }
        acceptor =
                new Acceptor(
                        namespace.call(() -> new ServerSocket(PORT, 4096)),
                        socket -> socket.getInputStream().transferTo(socket.getOutputStream()));
    }

    @Override
    public void close() throws IOException {
        acceptor.close();
    }
}
