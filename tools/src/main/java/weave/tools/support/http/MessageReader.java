package weave.tools.support.http;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;

/**
 * Reads HTTP/1 messages from a blocking connection, for the client, the Docker proxy and the CNI
 * socket. Netty's codec would not do: it cannot reproduce the received bytes, and loading it takes
 * longer than a {@code weave} command runs.
 *
 * <p>A streamed body passes through one fixed buffer, so a slow receiver slows the sender down. If
 * the connection ends within a message, the methods throw {@link EOFException}.
 */
public final class MessageReader {
    /** Docker clients send the credentials of all their registries in one header. */
    public static final int HEAD_LENGTH_MAX = 1 << 20;

    private static final int BUFFER_LENGTH = 16_384;
    private static final int HEADERS_TOO_LARGE = 431;

    /** The receiving side of a connection. */
    @FunctionalInterface
    public interface Source {
        /** Blocks until bytes arrive, and returns their number; -1 at the end of the stream. */
        int read(byte[] into) throws IOException;
    }

    /** The sending side of a connection. */
    @FunctionalInterface
    public interface Sink {
        /** Blocks until all bytes are written. */
        void write(byte[] bytes, int from, int length) throws IOException;
    }

    /** A complete body. */
    public static final class BufferedBody {
        private final ByteArrayOutputStream raw = new ByteArrayOutputStream();
        private final ByteArrayOutputStream content = new ByteArrayOutputStream();

        private BufferedBody() {}

        /** As received, including chunk framing. */
        public byte[] raw() {
            return raw.toByteArray();
        }

        /** Without chunk framing. */
        public byte[] content() {
            return content.toByteArray();
        }
    }

    private final Source source;
    private final int headLengthMax;
    private final byte[] buffer = new byte[BUFFER_LENGTH];
    private int position;
    private int limit;

    public MessageReader(Source source) {
        this(source, HEAD_LENGTH_MAX);
    }

    public MessageReader(Source source, int headLengthMax) {
        this.source = source;
        this.headLengthMax = headLengthMax;
    }

    /** Whether bytes have been received and not consumed. Does not block. */
    public boolean hasBuffered() {
        return position < limit;
    }

    /** Blocks until there are unconsumed bytes; returns false at the end of the stream. */
    public boolean awaitMore() throws IOException {
        while (!hasBuffered()) {
            int length = source.read(buffer);
            if (length < 0) {
                return false;
            }
            position = 0;
            limit = length;
        }
        return true;
    }

    /**
     * Reads the head of a request.
     *
     * @throws InvalidMessageException if it is malformed or too long
     */
    public MessageHead readRequestHead() throws IOException {
        return readHead("");
    }

    /**
     * Reads the head of a response. A server of another protocol is detected by its first bytes,
     * because it may never send an empty line.
     *
     * @throws InvalidMessageException if it is malformed or too long
     */
    public MessageHead readResponseHead() throws IOException {
        return readHead("HTTP/1.");
    }

    private MessageHead readHead(String prefix) throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        int matched = 0;
        int lineLength = 0;
        boolean isComplete = false;
        while (!isComplete) {
            if (!awaitMore()) {
                throw truncated();
            }
            int start = position;
            while (hasBuffered() && !isComplete) {
                byte next = buffer[position++];
                if (matched < prefix.length() && next != prefix.charAt(matched++)) {
                    throw MessageHead.notAResponse();
                }
                if (next == '\n') {
                    isComplete = lineLength == 0;
                    lineLength = 0;
                } else if (next != '\r') {
                    lineLength++;
                }
            }
            head.write(buffer, start, position - start);
            if (head.size() > headLengthMax) {
                throw new InvalidMessageException(
                        HEADERS_TOO_LARGE, "headers longer than " + headLengthMax + " bytes");
            }
        }
        return MessageHead.parse(head.toByteArray());
    }

    /** Forwards a body as it arrives, including its framing. */
    public void forward(BodyFraming body, Sink sink) throws IOException {
        while (awaitBody(body)) {
            int start = position;
            while (hasBuffered() && !body.isComplete()) {
                position += body.consume(buffer, position, limit - position);
            }
            sink.write(buffer, start, position - start);
        }
    }

    /** Forwards all bytes up to the end of the stream. */
    public void forwardRest(Sink sink) throws IOException {
        forward(BodyFraming.untilClose(), sink);
    }

    /**
     * Reads a complete body.
     *
     * @param lengthMax including chunk framing
     * @throws InvalidMessageException if it is malformed, or as soon as it is known to be too long
     */
    public BufferedBody readBody(BodyFraming body, int lengthMax) throws IOException {
        BufferedBody read = new BufferedBody();
        while (read.raw.size() + body.announcedLength() <= lengthMax) {
            if (!awaitBody(body)) {
                return read;
            }
            boolean isContent = body.isAtContent();
            int length = body.consume(buffer, position, limit - position);
            read.raw.write(buffer, position, length);
            if (isContent) {
                read.content.write(buffer, position, length);
            }
            position += length;
        }
        throw new InvalidMessageException(
                Response.CONTENT_TOO_LARGE, "the body is longer than " + lengthMax + " bytes");
    }

    /**
     * Reads the next part of a body's content. Blocks only if none has arrived.
     *
     * @param length at least 1
     * @return the number of bytes read; -1 at the end of the body
     */
    int readContent(BodyFraming body, byte[] into, int from, int length) throws IOException {
        while (awaitBody(body)) {
            boolean isContent = body.isAtContent();
            int start = position;
            position += body.consume(buffer, start, Math.min(length, limit - start));
            if (isContent) {
                System.arraycopy(buffer, start, into, from, position - start);
                return position - start;
            }
        }
        return -1;
    }

    /** Blocks until more of the body has arrived; returns false at its end. */
    private boolean awaitBody(BodyFraming body) throws IOException {
        if (body.isComplete()) {
            return false;
        }
        boolean hasMore = awaitMore();
        if (!hasMore && !body.lastsUntilClose()) {
            throw truncated();
        }
        return hasMore;
    }

    private static EOFException truncated() {
        return new EOFException("the connection closed before the HTTP message was complete");
    }
}
