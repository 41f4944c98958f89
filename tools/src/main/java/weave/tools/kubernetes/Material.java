package weave.tools.kubernetes;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import weave.tools.host.FileTrouble;

/** A certificate, a key or a token, read whenever it is needed: who issues it may renew it. */
@FunctionalInterface
interface Material {
    /** Several times the certificates of the largest organisation. */
    int LENGTH_MAX = 1 << 20;

    byte[] read() throws IOException;

    /** What a file has at the time. */
    static Material in(Path file) {
        return () -> {
            try (var in = Files.newInputStream(file)) {
                byte[] bytes = in.readNBytes(LENGTH_MAX + 1);
                if (bytes.length > LENGTH_MAX) {
                    throw new IOException(file + " has more than " + (LENGTH_MAX >> 20) + " MB");
                }
                return bytes;
            } catch (FileSystemException e) {
                throw new IOException("cannot read " + file + ": " + FileTrouble.reason(e), e);
            }
        };
    }

    /** What never changes. */
    static Material of(byte[] bytes) {
        return bytes::clone;
    }
}
