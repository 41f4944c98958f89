package weave.tools.docker.proxy;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;

/**
 * What one side sends: heads, which are read, and bodies, which are passed on as they come. One
 * buffer is all that is kept of them, so who takes slowly makes the other side wait.
 */
final class Incoming {
    /** Docker's clients send what they know of registries in a header. */
    static final int HEAD_LENGTH_MAX = 1 << 20;

    private static final int BUFFER_LENGTH = 16_384;
    private static final int CONTENT_TOO_LARGE = 413;
    private static final int HEADERS_TOO_LARGE = 431;

    private final Wire wire;
    private final byte[] buffer = new byte[BUFFER_LENGTH];
    private int from;
    private int to;

    Incoming(Wire wire) {
        this.wire = wire;
    }

    /** Waits until something is there that was not taken; false if nothing comes any more. */
    boolean awaitMore() throws IOException {
        while (from == to) {
            int length = wire.read(buffer);
            if (length < 0) {
                return false;
            }
            from = 0;
            to = length;
        }
        return true;
    }

    /**
     * Takes the beginning of a message.
     *
     * @throws MessageException if it is malformed or too long
     */
    Head head() throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        int lineLength = 0;
        boolean isOver = false;
        while (!isOver) {
            if (!awaitMore()) {
                throw new EOFException("a message ended in its head");
            }
            int begin = from;
            while (from < to && !isOver) {
                byte next = buffer[from++];
                if (next == '\n') {
                    isOver = lineLength == 0;
                    lineLength = 0;
                } else if (next != '\r') {
                    lineLength++;
                }
            }
            head.write(buffer, begin, from - begin);
            if (head.size() > HEAD_LENGTH_MAX) {
                throw new MessageException(
                        HEADERS_TOO_LARGE, "headers longer than " + HEAD_LENGTH_MAX + " bytes");
            }
        }
        return Head.of(head.toByteArray());
    }

    /** Passes a body on. */
    void pass(Body body, Wire out) throws IOException {
        while (!body.isOver()) {
            if (!awaitMore()) {
                if (body.lastsUntilClose()) {
                    return;
                }
                throw new EOFException("a message ended in its body");
            }
            int end = body.follow(buffer, from, to);
            out.write(buffer, from, end - from);
            from = end;
        }
    }

    /** Forgets what is there. */
    void skip() {
        from = to;
    }

    /** Passes on all that still comes. */
    void passAll(Wire out) throws IOException {
        pass(Body.untilClose(), out);
    }

    /**
     * Takes a body as a whole.
     *
     * @param lengthMax of it as it comes
     * @return as it came; what is in it is for {@link Body#collect}
     * @throws MessageException if it is longer
     */
    byte[] take(Body body, int lengthMax) throws IOException {
        ByteArrayOutputStream taken = new ByteArrayOutputStream();
        while (!body.isOver()) {
            if (!awaitMore()) {
                if (body.lastsUntilClose()) {
                    break;
                }
                throw new EOFException("a message ended in its body");
            }
            int end = body.follow(buffer, from, to);
            taken.write(buffer, from, end - from);
            from = end;
            if (taken.size() > lengthMax) {
                throw new MessageException(
                        CONTENT_TOO_LARGE, "the body is longer than " + lengthMax + " bytes");
            }
        }
        return taken.toByteArray();
    }
}
