package weave.tools.support;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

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

    /** Returns when the content is on disk, in a file that only its owner can read. */
    public static void replacePrivately(Path file, byte[] content) throws IOException {
        var mode = PosixFilePermissions.fromString("rw-------");
        replaceDurably(
                file,
                next ->
                        Files.write(
                                Files.createFile(next, PosixFilePermissions.asFileAttribute(mode)),
                                content));
    }

    /** Returns when the content and the file's new directory entry are on disk. */
    public static void replaceDurably(Path file, Content content) throws IOException {
        replace(
                file,
                next -> {
                    content.writeTo(next);
                    sync(next);
                });
        sync(file.toAbsolutePath().getParent());
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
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
