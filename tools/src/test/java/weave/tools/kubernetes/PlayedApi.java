package weave.tools.kubernetes;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.SSLServerSocket;

/** An API server over TLS that answers as a test has it. One connection a request. */
public final class PlayedApi implements AutoCloseable {
    private static final ServerCertificate CERTIFICATE = certificate();

    private final SSLServerSocket listener;
    private final Player player;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final List<Asked> asked = new CopyOnWriteArrayList<>();

    /** Plays the server's part for one request. */
    @FunctionalInterface
    public interface Player {
        void play(Asked request, Answer answer) throws IOException;
    }

    /** A request. */
    public record Asked(String method, String path, Map<String, String> headers, String body) {
        /** The path before its question mark. */
        public String place() {
            return path.split("\\?", 2)[0];
        }

        public boolean isWatch() {
            return path.contains("watch=1");
        }
    }

    private PlayedApi(SSLServerSocket listener, Player player) {
        this.listener = listener;
        this.player = player;
    }

    private static ServerCertificate certificate() {
        try {
            return ServerCertificate.make();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    public static PlayedApi start(Player player) throws IOException {
        return start(0, player);
    }

    /** Starts one at a port where one was before. */
    public static PlayedApi start(int port, Player player) throws IOException {
        SSLServerSocket listener =
                (SSLServerSocket)
                        CERTIFICATE.context().getServerSocketFactory().createServerSocket();
        listener.setReuseAddress(true);
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        PlayedApi api = new PlayedApi(listener, player);
        Thread.ofVirtual().start(api::accept);
        return api;
    }

    /** How it is reached, by a token that never changes. */
    public ApiServerConfig access() throws IOException {
        return access(CredentialSource.of("secret".getBytes(StandardCharsets.US_ASCII)));
    }

    ApiServerConfig access(CredentialSource token) throws IOException {
        return new ApiServerConfig(
                "127.0.0.1",
                listener.getLocalPort(),
                CredentialSource.of(CERTIFICATE.certificate()),
                Optional.of(token),
                Optional.empty());
    }

    /** How it is reached, as a file for {@code kubectl}. */
    public String kubeconfig() throws IOException {
        return """
        {"current-context": "it", "contexts": [{"name": "it", "context":
          {"cluster": "played", "user": "weaved"}}],
         "clusters": [{"name": "played", "cluster": {"server": "https://127.0.0.1:%d",
          "certificate-authority-data": "%s"}}],
         "users": [{"name": "weaved", "user": {"token": "secret"}}]}
        """
                .formatted(
                        listener.getLocalPort(),
                        Base64.getEncoder().encodeToString(CERTIFICATE.certificate()));
    }

    public int port() {
        return listener.getLocalPort();
    }

    static ServerCertificate ownCertificate() {
        return CERTIFICATE;
    }

    /** All requests so far. */
    public List<Asked> asked() {
        return List.copyOf(asked);
    }

    /** Breaks all connections off. */
    void reset() throws IOException {
        for (Socket socket : open) {
            socket.close();
        }
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket socket = listener.accept();
                open.add(socket);
                if (listener.isClosed()) {
                    // Whoever closed it may have missed this one.
                    socket.close();
                }
                Thread.ofVirtual().start(() -> serve(socket));
            } catch (IOException _) {
                // Closed.
            }
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            Asked request = read(socket.getInputStream());
            asked.add(request);
            player.play(request, new Answer(socket.getOutputStream()));
        } catch (IOException _) {
            // The client has gone.
        } finally {
            open.remove(socket);
        }
    }

    private static Asked read(InputStream in) throws IOException {
        String[] first = line(in).split(" ");
        Map<String, String> headers = new HashMap<>();
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            String[] parts = line.split(": ", 2);
            headers.put(parts[0].toLowerCase(Locale.ROOT), parts[1]);
        }
        int length = Integer.parseInt(headers.getOrDefault("content-length", "0"));
        return new Asked(
                first[0],
                first[1],
                headers,
                new String(in.readNBytes(length), StandardCharsets.UTF_8));
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new IOException("nobody there");
            }
            line.append((char) c);
        }
        return line.toString().strip();
    }

    /** What goes back. */
    public static final class Answer {
        private final OutputStream out;

        private Answer(OutputStream out) {
            this.out = out;
        }

        /** One that never arrives. */
        static Answer lost() {
            return new Answer(OutputStream.nullOutputStream());
        }

        /** Sends all of it. */
        public void whole(int status, String body) throws IOException {
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            raw("HTTP/1.1 " + status + " X\r\nContent-Length: " + bytes.length + "\r\n\r\n");
            out.write(bytes);
            out.flush();
        }

        /** Sends all of it as a server does that has much to say. */
        void zipped(String body) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (OutputStream zip = new GZIPOutputStream(bytes)) {
                zip.write(body.getBytes(StandardCharsets.UTF_8));
            }
            raw("HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nContent-Length: ");
            raw(bytes.size() + "\r\n\r\n");
            bytes.writeTo(out);
            out.flush();
        }

        /** Begins an answer in chunks. */
        public Answer begin() throws IOException {
            raw("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
            return this;
        }

        public Answer chunk(String text) throws IOException {
            int length = text.getBytes(StandardCharsets.UTF_8).length;
            raw(Integer.toHexString(length) + "\r\n" + text + "\r\n");
            return this;
        }

        public void end() throws IOException {
            raw("0\r\n\r\n");
        }

        void raw(String text) throws IOException {
            out.write(text.getBytes(StandardCharsets.UTF_8));
            out.flush();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        reset();
    }
}
