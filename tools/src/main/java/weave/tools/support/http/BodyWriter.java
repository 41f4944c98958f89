package weave.tools.support.http;

import java.io.IOException;
import java.io.OutputStream;

/**
 * Makes a long answer bit by bit, on a thread of its own, which is interrupted when the client is
 * gone. If it throws, the connection is broken off, so that nobody takes half an answer for a whole
 * one.
 */
@FunctionalInterface
public interface BodyWriter {
    /**
     * @param out waits while the client is behind, and fails when it is gone; flushing it sends
     *     what was written so far
     */
    void writeTo(OutputStream out) throws IOException, InterruptedException;
}
