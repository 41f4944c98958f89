package weave.tools.daemon;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import weave.tools.host.FallbackFile;
import weave.tools.support.FileTrouble;
import weave.tools.support.HostException;

/**
 * Keeps a second daemon from a state in use: a lock of the empty file {@code <prefix>state.lock},
 * which ends with the process, however that ends.
 *
 * <p>An exclusive lock needs a file that is open for writing. If the disk refuses that, the daemon
 * takes a shared lock on the file, which excludes a daemon that can write, and an exclusive lock on
 * a {@link FallbackFile}, which excludes one that cannot.
 */
public final class StateLock implements AutoCloseable {
    public static final String FILE = "state.lock";

    private final List<FileChannel> channels = new ArrayList<>();

    private StateLock() {}

    /**
     * Makes the file if need be; its folder is there.
     *
     * @param advice what to do if another daemon has it
     * @throws HostException if another daemon has it, or the file cannot be made
     */
    public static StateLock take(String prefix, String advice) throws IOException {
        Path file = Path.of(prefix + FILE).toAbsolutePath();
        StateLock lock = new StateLock();
        boolean isTaken = false;
        try {
            isTaken = lock.acquire(prefix, file);
        } catch (FileSystemException e) {
            throw FileTrouble.explained("cannot write", "--db-prefix", e);
        } finally {
            if (!isTaken) {
                lock.close();
            }
        }
        if (!isTaken) {
            throw new HostException("another weaved uses " + prefix + "; " + advice);
        }
        return lock;
    }

    private boolean acquire(String prefix, Path file) throws IOException {
        Path fallback = FallbackFile.of(file);
        FileChannel writable;
        try {
            writable = open(file);
        } catch (FileSystemException refused) {
            if (!NodeState.startsDespite(prefix, refused)) {
                throw refused;
            }
            Files.createDirectories(fallback.getParent());
            return lock(open(fallback), false)
                    && (!Files.exists(file) || lock(FileChannel.open(file), true));
        }
        // A daemon that could not create the file holds only the fallback.
        return lock(writable, false) && (!Files.exists(fallback) || lock(open(fallback), false));
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    private boolean lock(FileChannel channel, boolean shared) throws IOException {
        channels.add(channel);
        try {
            return channel.tryLock(0, Long.MAX_VALUE, shared) != null;
        } catch (OverlappingFileLockException takenInThisProcess) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        for (FileChannel channel : channels) {
            channel.close();
        }
    }
}
