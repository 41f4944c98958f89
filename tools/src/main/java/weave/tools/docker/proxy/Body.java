package weave.tools.docker.proxy;

import java.io.ByteArrayOutputStream;

/** Finds where the body of a message ends, byte by byte; they go on as they came. */
final class Body {
    private static final int LINE_LENGTH_MAX = 4_096;
    private static final int HEX_DIGITS_MAX = 15;
    private static final int BAD_REQUEST = 400;

    /** What comes next. */
    private enum Part {
        CONTENT,
        CHUNK_SIZE,
        CHUNK_EXTENSION,
        CHUNK_CONTENT,
        CHUNK_END,
        TRAILER,
        NOTHING
    }

    private final boolean lastsUntilClose;
    private Part part;
    private long left;
    private int digits;
    private int lineLength;
    private byte previous;
    private ByteArrayOutputStream content;

    private Body(Part part, long left, boolean lastsUntilClose) {
        this.part = part;
        this.left = left;
        this.lastsUntilClose = lastsUntilClose;
    }

    static Body ofLength(long length) {
        return new Body(length == 0 ? Part.NOTHING : Part.CONTENT, length, false);
    }

    static Body inChunks() {
        return new Body(Part.CHUNK_SIZE, 0, false);
    }

    /** What follows is no message: bytes, as long as there are any. */
    static Body untilClose() {
        return new Body(Part.CONTENT, Long.MAX_VALUE, true);
    }

    boolean lastsUntilClose() {
        return lastsUntilClose;
    }

    boolean isOver() {
        return part == Part.NOTHING;
    }

    /** Keeps what is left without the marks of chunks. */
    void collect(ByteArrayOutputStream kept) {
        content = kept;
    }

    /**
     * Looks at more of what came.
     *
     * @return the end of what belongs to the body
     * @throws MessageException if it is malformed
     */
    int follow(byte[] bytes, int from, int to) throws MessageException {
        int at = from;
        while (at < to && part != Part.NOTHING) {
            if (part == Part.CONTENT || part == Part.CHUNK_CONTENT) {
                at = pass(bytes, at, to);
            } else {
                mark(bytes[at++]);
            }
        }
        return at;
    }

    private int pass(byte[] bytes, int from, int to) {
        int length = (int) Math.min(left, to - from);
        if (content != null) {
            content.write(bytes, from, length);
        }
        left -= length;
        if (left == 0) {
            part = part == Part.CONTENT ? Part.NOTHING : Part.CHUNK_END;
            lineLength = 0;
        }
        return from + length;
    }

    private void mark(byte next) throws MessageException {
        if (++lineLength > LINE_LENGTH_MAX) {
            throw malformed();
        }
        boolean isLineEnd = next == '\n' && previous == '\r';
        if (previous == '\r' && !isLineEnd) {
            throw malformed();
        }
        previous = next;
        if (isLineEnd) {
            previous = 0;
            endLine();
            lineLength = 0;
        } else if (next == '\n' || part == Part.CHUNK_END && next != '\r') {
            throw malformed();
        } else if (part == Part.CHUNK_SIZE && next != '\r') {
            readDigit(next);
        }
    }

    private void readDigit(byte next) throws MessageException {
        int digit = Character.digit(next, 16);
        if (digit >= 0 && digits < HEX_DIGITS_MAX) {
            left = left << 4 | digit;
            digits++;
        } else if (digits > 0 && (next == ';' || next == ' ' || next == '\t')) {
            part = Part.CHUNK_EXTENSION;
        } else {
            throw malformed();
        }
    }

    private void endLine() throws MessageException {
        switch (part) {
            case CHUNK_SIZE, CHUNK_EXTENSION -> {
                if (digits == 0) {
                    throw malformed();
                }
                digits = 0;
                part = left == 0 ? Part.TRAILER : Part.CHUNK_CONTENT;
            }
            case CHUNK_END -> part = Part.CHUNK_SIZE;
            case TRAILER -> part = lineLength == 2 ? Part.NOTHING : Part.TRAILER;
            default -> throw new IllegalStateException();
        }
    }

    private static MessageException malformed() {
        return new MessageException(BAD_REQUEST, "malformed chunks");
    }
}
