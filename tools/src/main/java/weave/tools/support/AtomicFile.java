package weave.tools.support;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Replaces a file so that a reader sees its old or its new content, never a part. */
public final class AtomicFile {
    /** Creates the file that will take the place of the old one. */
    public interface Content {
        void writeTo(Path next) throws IOException;
    }

    private AtomicFile() {}

    public static void replace(Path file, String text) throws IOException {
        replace(file, next -> Files.writeString(next, text, StandardCharsets.UTF_8));
    }

    /** After a failure the old file remains, and nothing is left of the attempt. */
    public static void replace(Path file, Content content) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(next);
        try {
            content.writeTo(next);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failure) {
            try {
                Files.deleteIfExists(next);
            } catch (IOException alsoFailed) {
                failure.addSuppressed(alsoFailed);
            }
            throw failure;
        }
    }
}
