package weave.tools.support.http;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A response whose body is read as it arrives, with no limit on its size or duration. Closing it
 * closes the connection, and so does interrupting the reading thread. Reading a truncated body
 * throws {@link java.io.EOFException}.
 */
public final class LongReply extends InputStream {
    private static final int HEAD_LENGTH_MAX = 65_536;
    private static final int SUCCESS_MAX = 299;

    private final InputStream connection;
    private final MessageReader reader;
    private final MessageHead head;
    private final int status;
    private final BodyFraming body;

    /**
     * Reads the head.
     *
     * @param connection on which a request other than HEAD has been sent
     */
    public LongReply(InputStream connection) throws IOException {
        this(connection, "GET");
    }

    LongReply(InputStream connection, String method) throws IOException {
        this.connection = connection;
        reader = new MessageReader(connection::read, HEAD_LENGTH_MAX);
        MessageHead received;
        do {
            received = reader.readResponseHead();
        } while (received.isInterim());
        head = received;
        status = head.status();
        body = head.responseBody(method);
    }

    MessageHead head() {
        return head;
    }

    /** The HTTP status code. */
    public int status() {
        return status;
    }

    /** The value of the first header with this name, in any case. */
    public Optional<String> header(String name) {
        return head.header(name);
    }

    /** Whether the body has been read to its end, and the server accepts another request. */
    public boolean isConnectionReusable() {
        return body.isComplete()
                && !reader.hasBuffered()
                && !header("Connection").orElse("").equalsIgnoreCase("close");
    }

    public boolean isSuccess() {
        return status <= SUCCESS_MAX;
    }

    /** The body as UTF-8 text; each line is available as soon as it has arrived. */
    public Stream<String> lines() {
        return new BufferedReader(new InputStreamReader(this, StandardCharsets.UTF_8)).lines();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    /** Blocks only if no content has arrived. */
    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        return length == 0 ? 0 : reader.readContent(body, into, from, length);
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
