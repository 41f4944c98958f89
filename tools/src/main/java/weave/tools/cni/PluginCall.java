package weave.tools.cni;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import weave.tools.support.http.InvalidMessageException;
import weave.tools.support.http.MessageHead;
import weave.tools.support.http.MessageReader;
import weave.tools.support.http.Request;
import weave.tools.support.http.RequestLine;
import weave.tools.support.http.Response;

/**
 * One HTTP/1.1 request from a CNI plugin, and its response. The worker thread reads and writes the
 * connection itself: every call comes from a new process, and setting up a connection in {@link
 * weave.tools.support.http.HttpServer} would take longer than attaching the container.
 */
final class PluginCall implements AutoCloseable {
    /** The plugin's own limit is 3900 bytes and some short fields. */
    private static final int HEAD_MAX = 8_192;

    /**
     * The plugin's own limits for the configuration, in which a pod may have 256 KiB of
     * annotations, and for a delegate's result.
     */
    private static final int BODY_MAX = (1 << 20) + (1 << 16);

    private static final int ACCEPTED = 202;

    private final SocketChannel plugin;
    private volatile boolean hasRequest;
    private boolean isLate;

    /**
     * @param plugin closed after the response
     */
    PluginCall(SocketChannel plugin) {
        this.plugin = plugin;
    }

    /**
     * Reads the request.
     *
     * @throws IOException if the plugin has exited
     * @throws CniException if the request is malformed
     */
    Request question() throws IOException {
        MessageReader reader =
                new MessageReader(into -> plugin.read(ByteBuffer.wrap(into)), HEAD_MAX);
        try {
            MessageHead head = reader.readRequestHead();
            byte[] configuration = reader.readBody(head.requestBody(), BODY_MAX).content();
            if (reader.hasBuffered()) {
                throw malformed("the body is longer than its Content-Length");
            }
            hasRequest = true;
            return request(head.requestLine()).withBody(configuration);
        } catch (InvalidMessageException e) {
            throw malformed(e.getMessage());
        }
    }

    /**
     * Parses a request line that a plugin has saved.
     *
     * @throws CniException if it is malformed
     */
    static Request asked(String line) {
        try {
            return request(RequestLine.parse(line));
        } catch (InvalidMessageException e) {
            throw malformed(e.getMessage());
        }
    }

    private static Request request(RequestLine line) {
        if (!line.method().equals("POST")) {
            throw malformed("expected POST /weave-net?… HTTP/1.1");
        }
        return Request.of(line.method(), line.target(), "");
    }

    private static CniException malformed(String reason) {
        return new CniException(CniException.BAD_ENVIRONMENT, "malformed request: " + reason);
    }

    /**
     * Sends the response. Later calls have no effect.
     *
     * @param json may be empty
     * @return whether the plugin was still connected
     */
    boolean answer(String json) {
        return answer(Response.OK, json);
    }

    /**
     * Tells the plugin to run its {@linkplain Delegation delegate}.
     *
     * @return whether the plugin was still connected
     */
    boolean proceed() {
        return answer(ACCEPTED, "");
    }

    /** Sends an error response. */
    void refuse(String json) {
        answer(Response.BAD_REQUEST, json + "\n");
    }

    private boolean answer(int status, String json) {
        byte[] body = json.getBytes(StandardCharsets.UTF_8);
        String head =
                "HTTP/1.1 "
                        + status
                        + " \r\nconnection: close\r\ncontent-type: application/json\r\n"
                        + "content-length: "
                        + body.length
                        + "\r\n\r\n";
        ByteBuffer all =
                ByteBuffer.allocate(head.length() + body.length)
                        .put(head.getBytes(StandardCharsets.US_ASCII))
                        .put(body)
                        .flip();
        try {
            while (all.hasRemaining()) {
                plugin.write(all);
            }
            // The plugin reads until the connection closes.
            plugin.close();
            return true;
        } catch (IOException gone) {
            return false;
        }
    }

    /** Closes the connection if there is no request by the second call. Not thread-safe. */
    void hurry() {
        if (isLate && !hasRequest) {
            close();
        }
        isLate = true;
    }

    /** Closes the connection, with or without a response. Thread-safe. */
    @Override
    public void close() {
        try {
            plugin.close();
        } catch (IOException _) {
            // It is closed nevertheless.
        }
    }
}
