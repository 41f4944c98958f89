package weave.bench.kubernetes;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.bench.lab.Lab;
import weave.bench.lab.Side;

/**
 * Serves fixed lists of objects over the Kubernetes API, on the loopback interface of one of a
 * lab's hosts. Watches get only bookmarks, and writes, such as events, are discarded.
 */
final class StubApiServer {
    private static final String ADDRESS = "127.0.0.1";
    private static final int PORT = 6443;
    private static final Pattern GET = Pattern.compile("GET ([^ ?]+)");
    private static final Pattern CONTENT_LENGTH = Pattern.compile("(?i)Content-Length: (\\d{1,9})");
    private static final Duration BOOKMARK_INTERVAL = Duration.ofMinutes(1);
    private static final String BOOKMARK =
            "{\"type\":\"BOOKMARK\",\"object\":{\"metadata\":{\"resourceVersion\":\""
                    + ClusterObjects.VERSION
                    + "\"}}}\n";

    private final ServerSocket listener;
    private final Map<String, String> lists;

    private StubApiServer(ServerSocket listener, Map<String, String> lists) {
        this.listener = listener;
        this.lists = lists;
    }

    /**
     * Starts a server on each host, until the lab is closed. Returns a kubeconfig file for both.
     *
     * @param lists the JSON text of each list, by its path
     */
    static Path start(Lab lab, Map<String, String> lists) {
        ServerCertificate certificate = ServerCertificate.create(lab.folder());
        for (Side side : Side.values()) {
            StubApiServer server =
                    new StubApiServer(lab.host(side).call(() -> listen(certificate)), lists);
            lab.onClose(server::stop);
            Thread.ofVirtual().name("bench-api").start(server::accept);
        }
        return lab.write(Side.LEFT, "kubeconfig", kubeconfig(certificate));
    }

    private static ServerSocket listen(ServerCertificate certificate) throws IOException {
        return certificate
                .context()
                .getServerSocketFactory()
                .createServerSocket(PORT, /* backlog= */ 0, InetAddress.ofLiteral(ADDRESS));
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Thread.ofVirtual().name("bench-api-client").start(() -> serve(client));
            }
        } catch (IOException _) {
            // Stopped.
        }
    }

    private void serve(Socket client) {
        try (client) {
            client.setSoTimeout((int) BOOKMARK_INTERVAL.toMillis());
            // One character per byte, so that Content-Length counts characters.
            BufferedReader in =
                    new BufferedReader(
                            new InputStreamReader(
                                    client.getInputStream(), StandardCharsets.ISO_8859_1));
            handle(readRequest(in), in, client.getOutputStream());
        } catch (IOException _) {
            // The client has disconnected.
        }
    }

    private void handle(String requestLine, BufferedReader in, OutputStream out)
            throws IOException {
        Matcher get = GET.matcher(requestLine);
        if (!get.lookingAt()) {
            respond(out, "201 Created", "{}");
        } else if (!lists.containsKey(get.group(1))) {
            respond(out, "404 Not Found", "{\"message\":\"not served by weave-bench\"}");
        } else if (requestLine.contains("watch=")) {
            respond(out, "200 OK", "");
            sendBookmarks(in, out);
        } else {
            respond(out, "200 OK", lists.get(get.group(1)));
        }
    }

    /** Reads a whole request, and returns its first line. */
    private static String readRequest(BufferedReader in) throws IOException {
        String first = readLine(in);
        long bodyLength = 0;
        for (String line = first; !line.isEmpty(); line = readLine(in)) {
            Matcher length = CONTENT_LENGTH.matcher(line);
            if (length.matches()) {
                bodyLength = Long.parseLong(length.group(1));
            }
        }
        if (in.skip(bodyLength) < bodyLength) {
            throw new EOFException();
        }
        return first;
    }

    private static String readLine(BufferedReader in) throws IOException {
        String line = in.readLine();
        if (line == null) {
            throw new EOFException();
        }
        return line;
    }

    /** The body ends when the connection is closed. */
    private static void respond(OutputStream out, String status, String body) throws IOException {
        String headers = "\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n";
        out.write(("HTTP/1.1 " + status + headers + body).getBytes(StandardCharsets.UTF_8));
    }

    /** Keeps a watch from timing out, until the client closes it. */
    private static void sendBookmarks(BufferedReader in, OutputStream out) throws IOException {
        boolean isOpen = true;
        while (isOpen) {
            try {
                isOpen = in.read() >= 0;
            } catch (SocketTimeoutException _) {
                out.write(BOOKMARK.getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private void stop() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String kubeconfig(ServerCertificate certificate) {
        return """
        current-context: lab
        contexts: [{name: lab, context: {cluster: lab, user: weaved}}]
        users: [{name: weaved, user: {token: unchecked}}]
        clusters:
        - name: lab
          cluster: {server: "https://%s:%s", certificate-authority: "%s"}
        """
                .formatted(ADDRESS, PORT, certificate.file());
    }
}
