package weave.tools.support.http;

/**
 * Tracks the position in the body of one HTTP/1 message: which bytes are content, which are chunk
 * framing, and where the body ends. Chunk lines must end in CRLF, because parsers disagree on a
 * bare CR or LF.
 */
public final class BodyFraming {
    private static final int LINE_LENGTH_MAX = 4_096;
    private static final int HEX_DIGITS_MAX = 15;

    /** What the next byte belongs to. */
    private enum State {
        CONTENT,
        CHUNK_SIZE,
        CHUNK_EXTENSION,
        CHUNK_CONTENT,
        CHUNK_END,
        TRAILER,
        COMPLETE
    }

    private final boolean lastsUntilClose;
    private State state;

    /** Content bytes left in the current chunk, or in the whole body. */
    private long remaining;

    private int digits;
    private int lineLength;
    private byte previous;

    private BodyFraming(State state, long remaining, boolean lastsUntilClose) {
        this.state = state;
        this.remaining = remaining;
        this.lastsUntilClose = lastsUntilClose;
    }

    static BodyFraming ofLength(long length) {
        return new BodyFraming(length == 0 ? State.COMPLETE : State.CONTENT, length, false);
    }

    static BodyFraming chunked() {
        return new BodyFraming(State.CHUNK_SIZE, 0, false);
    }

    static BodyFraming untilClose() {
        return new BodyFraming(State.CONTENT, Long.MAX_VALUE, true);
    }

    /** Whether the rest of the connection belongs to this body, as after a protocol upgrade. */
    public boolean lastsUntilClose() {
        return lastsUntilClose;
    }

    boolean isComplete() {
        return state == State.COMPLETE;
    }

    /** The number of bytes that the sender has announced and not sent yet. */
    long announcedLength() {
        return lastsUntilClose ? 0 : remaining;
    }

    /** Whether the next byte is content. */
    boolean isAtContent() {
        return state == State.CONTENT || state == State.CHUNK_CONTENT;
    }

    /**
     * Consumes a run of content or one byte of framing, as {@link #isAtContent} indicates.
     *
     * @param length of the available bytes, at least 1
     * @return the number of bytes consumed
     * @throws InvalidMessageException if the framing is malformed
     */
    int consume(byte[] bytes, int from, int length) throws InvalidMessageException {
        if (!isAtContent()) {
            consumeFraming(bytes[from]);
            return 1;
        }
        int consumed = (int) Math.min(remaining, length);
        remaining -= consumed;
        if (remaining == 0) {
            state = state == State.CONTENT ? State.COMPLETE : State.CHUNK_END;
        }
        return consumed;
    }

    private void consumeFraming(byte next) throws InvalidMessageException {
        if (++lineLength > LINE_LENGTH_MAX || (previous == '\r') != (next == '\n')) {
            throw malformed();
        }
        previous = next;
        if (next == '\n') {
            endLine();
            lineLength = 0;
        } else if (state == State.CHUNK_END && next != '\r') {
            throw malformed();
        } else if (state == State.CHUNK_SIZE && next != '\r') {
            readDigit(next);
        }
    }

    private void readDigit(byte next) throws InvalidMessageException {
        int digit = Character.digit(next, 16);
        if (digit >= 0 && digits < HEX_DIGITS_MAX) {
            remaining = remaining << 4 | digit;
            digits++;
        } else if (digits > 0 && (next == ';' || next == ' ' || next == '\t')) {
            state = State.CHUNK_EXTENSION;
        } else {
            throw malformed();
        }
    }

    private void endLine() throws InvalidMessageException {
        switch (state) {
            case CHUNK_SIZE, CHUNK_EXTENSION -> {
                if (digits == 0) {
                    throw malformed();
                }
                digits = 0;
                state = remaining == 0 ? State.TRAILER : State.CHUNK_CONTENT;
            }
            case CHUNK_END -> state = State.CHUNK_SIZE;
            case TRAILER -> state = lineLength == 2 ? State.COMPLETE : State.TRAILER;
            default -> throw new IllegalStateException();
        }
    }

    private static InvalidMessageException malformed() {
        return InvalidMessageException.badRequest("malformed chunked encoding");
    }
}
