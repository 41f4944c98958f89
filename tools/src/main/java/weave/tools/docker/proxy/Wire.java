package weave.tools.docker.proxy;

import java.io.Closeable;
import java.io.IOException;

/** A connection as bytes in both directions, each of which ends on its own. */
interface Wire extends Closeable {
    /** Waits for bytes; -1 when the other side has sent its last. */
    int read(byte[] into) throws IOException;

    /** Returns when the kernel has taken all of them. */
    void write(byte[] bytes, int from, int length) throws IOException;

    /** Tells the other side that no more comes. It may go on sending. */
    void end() throws IOException;
}
