package weave.linux.process;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Collects one output stream of a program in memory, up to one byte more than a limit. */
final class Capture implements AutoCloseable {
    /** The shell exits at once, so this JVM needs no thread to wait for {@code cat}. */
    private static final String DISCARD_INPUT = "exec 3<&0; cat <&3 &";

    private final Pipe pipe = new Pipe();
    private final List<ByteBuffer> chunks = new ArrayList<>();
    private final int lengthMax;
    private int length;

    Capture(int lengthMax) {
        this.lengthMax = lengthMax;
    }

    Redirect redirect() {
        return Redirect.to(pipe.writeEnd());
    }

    /** The program has its own descriptor now. */
    void started() {
        pipe.closeWriteEnd();
    }

    /** Returns whether anything has arrived. */
    boolean collect() {
        byte[] chunk = pipe.read();
        int count = Math.min(chunk.length, lengthMax + 1 - length);
        if (count > 0) {
            chunks.add(ByteBuffer.wrap(chunk, 0, count));
            length += count;
        }
        return chunk.length > 0;
    }

    boolean isTooLong() {
        return length > lengthMax;
    }

    byte[] bytes() {
        ByteBuffer all = ByteBuffer.allocate(length);
        chunks.forEach(all::put);
        return all.array();
    }

    /**
     * If a child of the program still holds the pipe, gives it a reader that ends with the last
     * writer. Without one, SIGPIPE would kill the child at its next write.
     */
    void discardRest() {
        if (!pipe.hasWriter()) {
            return;
        }
        ProcessBuilder reader =
                new ProcessBuilder("/bin/sh", "-c", DISCARD_INPUT)
                        .directory(new File("/"))
                        .redirectInput(pipe.readEnd())
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.DISCARD);
        reader.environment().keySet().retainAll(List.of("PATH"));
        try {
            reader.start();
        } catch (IOException _) {
            // The program's result is valid anyway.
        }
    }

    @Override
    public void close() {
        pipe.close();
    }
}
