package weave.tools.docker.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import weave.testkit.Await;
import weave.tools.support.http.HttpAddress;

/** Listens at a unix socket as Docker does, and does with each connection what a test says. */
final class FakeDocker implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final ServerSocketChannel listener;
    private final Path socket;
    private final Part part;
    private final List<Thread> connections = Collections.synchronizedList(new ArrayList<>());
    private final CompletableFuture<Void> failure = new CompletableFuture<>();

    /** What it does with a connection. */
    interface Part {
        void play(Talk talk) throws Exception;
    }

    FakeDocker(Path socket, Part part) throws IOException {
        this.socket = socket;
        this.part = part;
        listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listener.bind(UnixDomainSocketAddress.of(socket));
        Thread.ofVirtual().start(this::accept);
    }

    HttpAddress address() {
        return new HttpAddress.Unix(socket);
    }

    private void accept() {
        try {
            while (true) {
                DuplexStream wire = new SocketStream(listener.accept());
                connections.add(Thread.ofVirtual().start(() -> play(wire)));
            }
        } catch (IOException _) {
            // Closed.
        }
    }

    private void play(DuplexStream wire) {
        try (Talk talk = new Talk(wire)) {
            part.play(talk);
        } catch (Throwable e) {
            failure.completeExceptionally(e);
        }
    }

    /** Fails if one of its parts did. */
    @Override
    public void close() throws IOException {
        listener.close();
        Files.deleteIfExists(socket);
        for (Thread connection : List.copyOf(connections)) {
            Await.until("a connection ends", PATIENCE, () -> !connection.isAlive());
        }
        if (failure.isCompletedExceptionally()) {
            failure.join();
        }
    }

    /** One end of a connection, with texts. */
    static final class Talk implements AutoCloseable {
        private final DuplexStream wire;
        private final byte[] buffer = new byte[50_000];
        private final ByteArrayOutputStream ahead = new ByteArrayOutputStream();

        Talk(DuplexStream wire) {
            this.wire = wire;
        }

        DuplexStream wire() {
            return wire;
        }

        Talk send(String text) throws IOException {
            return send(text.getBytes(ISO_8859_1));
        }

        Talk send(byte[] bytes) throws IOException {
            wire.write(bytes, 0, bytes.length);
            return this;
        }

        /** No more is sent. */
        Talk end() throws IOException {
            wire.shutdownOutput();
            return this;
        }

        /** All up to and with {@code end}; fails if that does not come. */
        String readTo(String end) throws IOException {
            while (true) {
                String text = ahead.toString(ISO_8859_1);
                int at = text.indexOf(end);
                if (at >= 0) {
                    ahead.reset();
                    ahead.writeBytes(text.substring(at + end.length()).getBytes(ISO_8859_1));
                    return text.substring(0, at + end.length());
                }
                int length = wire.read(buffer);
                if (length < 0) {
                    throw new AssertionError("ended with: " + text);
                }
                ahead.write(buffer, 0, length);
            }
        }

        String readHead() throws IOException {
            return readTo("\r\n\r\n");
        }

        /** All that still comes. */
        byte[] readAll() throws IOException {
            for (int length = wire.read(buffer); length >= 0; length = wire.read(buffer)) {
                ahead.write(buffer, 0, length);
            }
            byte[] all = ahead.toByteArray();
            ahead.reset();
            return all;
        }

        String readRest() throws IOException {
            return new String(readAll(), ISO_8859_1);
        }

        /** Some bytes; -1 at the end. */
        int readSome() throws IOException {
            return wire.read(buffer);
        }

        @Override
        public void close() throws IOException {
            wire.close();
        }
    }
}
