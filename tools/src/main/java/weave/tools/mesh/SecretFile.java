package weave.tools.mesh;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;

/** Opens a file to which secrets are appended: one that nobody but its owner, us, can read. */
final class SecretFile {
    private static final Set<PosixFilePermission> OWNER_ONLY =
            PosixFilePermissions.fromString("rw-------");

    private SecretFile() {}

    /**
     * Makes the file, or opens the one that is there if it is as we would have made it. A link is
     * never followed, as it may lead to where others read.
     *
     * @throws FileSystemException with a reason that stands alone
     */
    static FileChannel append(Path file) throws IOException {
        try {
            return FileChannel.open(
                    file,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.APPEND),
                    PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        } catch (FileAlreadyExistsException _) {
            return appendToOurs(file);
        }
    }

    private static FileChannel appendToOurs(Path file) throws IOException {
        Object before = requireOurs(file).fileKey();
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.APPEND, LinkOption.NOFOLLOW_LINKS);
        try {
            if (!requireOurs(file).fileKey().equals(before)) {
                throw refusal(file, "was replaced while it was being opened");
            }
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private static PosixFileAttributes requireOurs(Path file) throws IOException {
        PosixFileAttributes found =
                Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (!found.isRegularFile()) {
            throw refusal(
                    file, found.isSymbolicLink() ? "is a symbolic link" : "is not a regular file");
        }
        Path self = Path.of("/proc/self");
        if (!found.owner().equals(Files.getOwner(self))) {
            throw refusal(file, "belongs to " + found.owner().getName());
        }
        Set<PosixFilePermission> others = EnumSet.copyOf(found.permissions());
        others.removeAll(OWNER_ONLY);
        if (!others.isEmpty()) {
            throw refusal(file, "is accessible to other users; chmod 600 it, or choose another");
        }
        return found;
    }

    private static FileSystemException refusal(Path file, String reason) {
        return new FileSystemException(file.toString(), null, reason);
    }

    /** Writes all of a text. */
    static void write(FileChannel channel, byte[] text) throws IOException {
        ByteBuffer rest = ByteBuffer.wrap(text);
        while (rest.hasRemaining()) {
            channel.write(rest);
        }
    }
}
