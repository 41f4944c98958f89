package weave.tools.hosts;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.SocketFactory;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.tools.support.http.TlsContexts;

/** A client without a certificate that keeps calling Docker's API, with TLS and without. */
final class ProxyIntruder implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final long PAUSE_NANOS = 20_000_000;

    private final AtomicInteger attempts = new AtomicInteger();
    private final AtomicInteger served = new AtomicInteger();
    private final Thread thread;
    private volatile boolean isEnding;

    /**
     * @param authority the CA of the server's certificate
     */
    ProxyIntruder(NetworkNamespace from, InetSocketAddress target, Path authority)
            throws Exception {
        SocketFactory tls =
                TlsContexts.of(null, null, Files.readAllBytes(authority)).getSocketFactory();
        thread =
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> {
                            from.enter();
                            while (!isEnding) {
                                attempt(SocketFactory.getDefault(), target);
                                attempt(tls, target);
                                attempts.incrementAndGet();
                                LockSupport.parkNanos(PAUSE_NANOS);
                            }
                        });
    }

    private void attempt(SocketFactory sockets, InetSocketAddress target) {
        try (Socket socket = sockets.createSocket()) {
            socket.connect(target, TIMEOUT_MILLIS);
            served.addAndGet(isServed(socket) ? 1 : 0);
        } catch (IOException _) {
            // Refused.
        }
    }

    /** Whether Docker responds to one request on this connection. */
    static boolean isServed(Socket socket) {
        try {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream()
                    .write("GET /_ping HTTP/1.1\r\nHost: docker\r\n\r\n".getBytes(US_ASCII));
            return new String(socket.getInputStream().readNBytes(12), US_ASCII).endsWith(" 200");
        } catch (IOException _) {
            return false;
        }
    }

    /** Waits for some more attempts; returns how many of all were served. */
    int served() {
        int wanted = attempts.get() + 3;
        Await.until("the client keeps trying", Host.SOON, () -> attempts.get() >= wanted);
        return served.get();
    }

    @Override
    public void close() {
        isEnding = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
