package weave.tools.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import weave.testkit.NetworkNamespace;

/** A request to a daemon that may block, and that the client cancels by closing the connection. */
final class CancellableRequest {
    private static final int POLL_MILLIS = 200;

    private CancellableRequest() {}

    /**
     * Sends a request to the daemon in this namespace.
     *
     * @param cancel polled with the time for which the request has been open
     * @return empty if it was cancelled
     */
    static Optional<HttpAnswer> send(
            NetworkNamespace namespace,
            String method,
            String path,
            String form,
            Predicate<Duration> cancel) {
        try (Socket socket = namespace.call(() -> new Socket("127.0.0.1", Host.HTTP_PORT))) {
            socket.setSoTimeout(POLL_MILLIS);
            socket.getOutputStream().write(HttpAnswer.request(method, path, form));
            long began = System.nanoTime();
            ByteArrayOutputStream response = new ByteArrayOutputStream();
            while (!isComplete(socket, response)) {
                if (cancel.test(Duration.ofNanos(System.nanoTime() - began))) {
                    return Optional.empty();
                }
            }
            return Optional.of(HttpAnswer.parse(response.toString(UTF_8)));
        } catch (Exception e) {
            throw new IllegalStateException(method + " " + path + " in " + namespace.name(), e);
        }
    }

    private static boolean isComplete(Socket socket, ByteArrayOutputStream response)
            throws IOException {
        try {
            socket.getInputStream().transferTo(response);
            return true;
        } catch (SocketTimeoutException notYet) {
            return false;
        }
    }
}
