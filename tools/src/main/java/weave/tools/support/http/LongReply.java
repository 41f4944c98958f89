package weave.tools.support.http;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * An answer that is read while it comes, however long it is or takes. Closing it ends the
 * connection, and so does interrupting the thread that reads. One that breaks off throws.
 */
public final class LongReply extends InputStream {
    private static final int LINE_LENGTH_MAX = 65_536;
    private static final int HEADERS_MAX = 1_000;
    private static final int SUCCESS_MAX = 299;
    private static final int HEX = 16;

    /** As long as the connection. */
    private static final long UNTIL_THE_END = Long.MAX_VALUE;

    private final InputStream in;
    private final int status;
    private boolean isChunked;

    /** Of the present chunk, or of all. */
    private long left = UNTIL_THE_END;

    /**
     * Reads the head.
     *
     * @param connection on which a request has been sent
     */
    public LongReply(InputStream connection) throws IOException {
        in = new BufferedInputStream(connection);
        String first = line();
        if (!first.matches("HTTP/1\\.[01] [1-5][0-9]{2}( .*)?")) {
            throw malformed();
        }
        status = BareHttp.status(first);
        int headers = 0;
        for (String header = line(); !header.isEmpty(); header = line()) {
            String[] parts = header.toLowerCase(Locale.ROOT).split(":", 2);
            if (parts.length < 2 || ++headers > HEADERS_MAX) {
                throw malformed();
            }
            String value = parts[1].strip();
            if (parts[0].equals("transfer-encoding") && value.endsWith("chunked")) {
                isChunked = true;
            } else if (parts[0].equals("content-length")) {
                left = number(value, 10);
            }
        }
        if (isChunked) {
            left = 0;
        }
    }

    /** The HTTP status code. */
    public int status() {
        return status;
    }

    public boolean isSuccess() {
        return status <= SUCCESS_MAX;
    }

    /** The answer as text, each line as soon as it is there. */
    public Stream<String> lines() {
        return new BufferedReader(new InputStreamReader(this, StandardCharsets.UTF_8)).lines();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    /** What is there; waits only if there is nothing. */
    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (left == 0 && isChunked) {
            beginChunk();
        }
        if (left == 0) {
            return -1;
        }
        int read = in.read(into, from, (int) Math.min(length, left));
        if (left == UNTIL_THE_END) {
            return read;
        }
        if (read < 0) {
            throw new EOFException("the answer broke off");
        }
        left -= read;
        return read;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    /** The last one is empty. */
    private void beginChunk() throws IOException {
        String length = line();
        // Each chunk but the first has the end of the previous one before it.
        left = number((length.isEmpty() ? line() : length).split(";", 2)[0].strip(), HEX);
        isChunked = left > 0;
    }

    private String line() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the answer broke off");
            }
            if (line.size() == LINE_LENGTH_MAX) {
                throw malformed();
            }
            line.write(next);
        }
        return line.toString(StandardCharsets.ISO_8859_1).stripTrailing();
    }

    private static long number(String digits, int radix) throws IOException {
        try {
            long number = Long.parseLong(digits, radix);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException _) {
            // Refused like a negative one.
        }
        throw malformed();
    }

    private static IOException malformed() {
        return new ProtocolException("the answer is no HTTP");
    }
}
