package weave.tools.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;

/** Where the lock and the counters are while the state directory is full or read-only. */
public final class FallbackFile {
    private static final Path DIRECTORY = Path.of("/run/weave");

    private FallbackFile() {}

    /** The file in /run/weave that replaces this one; the same in every process. */
    public static Path of(Path file) {
        byte[] path = canonical(file.toAbsolutePath()).toString().getBytes(StandardCharsets.UTF_8);
        return DIRECTORY.resolve(file.getFileName() + "-" + UUID.nameUUIDFromBytes(path));
    }

    /** Resolves symbolic links in the part of the path that exists. */
    private static Path canonical(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException missing) {
            Path parent = path.getParent();
            return parent == null ? path : canonical(parent).resolve(path.getFileName());
        }
    }
}
