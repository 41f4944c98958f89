package weave.tools.cni;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;

/**
 * A question of a plugin and the answer to it: HTTP/1.1, one request a connection, whose length is
 * told beforehand. The thread that does the work reads and writes it by itself: a plugin is a new
 * process for each call, and to set up a client of {@link weave.tools.support.http.HttpServer}
 * would take longer than all that the daemon does for a container.
 */
final class PluginCall implements AutoCloseable {
    /** The plugin's own limit is 3500 bytes and some short fields. */
    private static final int HEAD_MAX = 8_192;

    /** As much as the plugin passes on: a pod may have 256 KiB of annotations. */
    private static final int CONFIGURATION_MAX = 1 << 20;

    private static final String LINE_END = "\r\n";
    private static final String HEAD_END = LINE_END + LINE_END;
    private static final String LENGTH = LINE_END + "content-length:";

    private final SocketChannel plugin;
    private volatile boolean hasAsked;
    private boolean isLate;

    /**
     * @param plugin closed by the answer
     */
    PluginCall(SocketChannel plugin) {
        this.plugin = plugin;
    }

    /**
     * Waits for the question.
     *
     * @throws IOException if the plugin is gone
     * @throws CniException if it asks otherwise than plugins do
     */
    Request question() throws IOException {
        ByteBuffer received = ByteBuffer.allocate(HEAD_MAX);
        String head = "";
        int end = -1;
        while (end < 0) {
            if (!received.hasRemaining()) {
                throw malformed("its head is longer than " + HEAD_MAX + " bytes");
            }
            receive(received);
            head = new String(received.array(), 0, received.position(), StandardCharsets.US_ASCII);
            end = head.indexOf(HEAD_END);
        }
        ByteBuffer configuration = ByteBuffer.allocate(length(head.substring(0, end)));
        received.flip().position(end + HEAD_END.length());
        if (received.remaining() > configuration.remaining()) {
            throw malformed("more follows than it says");
        }
        configuration.put(received);
        while (configuration.hasRemaining()) {
            receive(configuration);
        }
        hasAsked = true;
        Request asked = asked(head.substring(0, head.indexOf(LINE_END)));
        return new Request(
                asked.method(),
                asked.path(),
                asked.parameters(),
                Map.of(),
                asked.headers(),
                configuration.array());
    }

    /**
     * What the first line of a question asks for.
     *
     * @throws CniException if it is none
     */
    static Request asked(String line) {
        String[] parts = line.split(" ");
        if (parts.length != 3 || !parts[0].equals("POST") || line.chars().anyMatch(c -> c < ' ')) {
            throw malformed("want POST /weave-net?… HTTP/1.1");
        }
        return Request.of(parts[0], parts[1], "");
    }

    private static int length(String head) {
        int field = head.toLowerCase(Locale.ROOT).indexOf(LENGTH);
        if (field < 0) {
            return 0;
        }
        int start = field + LENGTH.length();
        int end = head.indexOf(LINE_END, start);
        String text = head.substring(start, end < 0 ? head.length() : end).strip();
        try {
            int length = Integer.parseInt(text);
            if (length >= 0 && length <= CONFIGURATION_MAX) {
                return length;
            }
        } catch (NumberFormatException _) {
            // Refused like one that is out of range.
        }
        String shown = text.matches("[ -~]{1,20}") ? text : "invalid";
        throw malformed("its content-length is " + shown + ": want 0 to " + CONFIGURATION_MAX);
    }

    private static CniException malformed(String reason) {
        return new CniException(CniException.BAD_ENVIRONMENT, "malformed request: " + reason);
    }

    private void receive(ByteBuffer into) throws IOException {
        if (plugin.read(into) < 0) {
            throw new EOFException("the plugin has ended");
        }
    }

    /**
     * Answers. Only the first answer is one.
     *
     * @param json may be empty
     * @return whether the plugin is still there to pass it on
     */
    boolean answer(String json) {
        return answer(Response.OK, json);
    }

    /** The same with an error. */
    void refuse(CniException reason) {
        answer(Response.BAD_REQUEST, reason.json() + "\n");
    }

    private boolean answer(int status, String json) {
        byte[] body = json.getBytes(StandardCharsets.UTF_8);
        String head =
                "HTTP/1.1 "
                        + status
                        + " \r\nconnection: close\r\ncontent-type: application/json\r\n"
                        + "content-length: "
                        + body.length
                        + HEAD_END;
        ByteBuffer all =
                ByteBuffer.allocate(head.length() + body.length)
                        .put(head.getBytes(StandardCharsets.US_ASCII))
                        .put(body)
                        .flip();
        try {
            while (all.hasRemaining()) {
                plugin.write(all);
            }
            // The plugin reads up to the end.
            plugin.close();
            return true;
        } catch (IOException gone) {
            return false;
        }
    }

    /** Closes it if it has not asked by the second time. One thread calls this. */
    void hurry() {
        if (isLate && !hasAsked) {
            close();
        }
        isLate = true;
    }

    /** Leaves the plugin without an answer if it has none yet. Any thread may call this. */
    @Override
    public void close() {
        try {
            plugin.close();
        } catch (IOException _) {
            // It is closed nevertheless.
        }
    }
}
