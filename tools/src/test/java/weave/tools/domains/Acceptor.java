package weave.tools.domains;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Serves each connection to a socket on a thread of its own. */
final class Acceptor implements AutoCloseable {
    private final ServerSocket listener;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();

    @FunctionalInterface
    interface Handler {
        void serve(Socket socket) throws IOException;
    }

    Acceptor(ServerSocket listener, Handler handler) {
        this.listener = listener;
        Thread.ofPlatform().daemon().start(() -> accept(handler));
    }

    private void accept(Handler handler) {
        while (!listener.isClosed()) {
            try {
                Socket socket = listener.accept();
                open.add(socket);
                Thread.ofPlatform().daemon().start(() -> serve(socket, handler));
            } catch (IOException _) {
                // The listener was closed.
            }
        }
    }

    private void serve(Socket socket, Handler handler) {
        try (socket) {
            handler.serve(socket);
        } catch (IOException _) {
            // The client has gone.
        } finally {
            open.remove(socket);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : open) {
            socket.close();
        }
    }
}
