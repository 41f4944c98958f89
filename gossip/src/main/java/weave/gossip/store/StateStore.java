package weave.gossip.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Named values that survive a restart, in the one file {@code <prefix>state.db} (drawn in
 * docs/operating/state.md). Every change writes the whole file anew beside the old one, forces it
 * to the disk, and renames it over the old one, so that a process that is killed at any point finds
 * the state before or after the change at its next start:
 *
 * <pre>
 *   state.db.new  write, fsync ──▶ rename to state.db ──▶ fsync of the directory ──▶ acknowledged
 * </pre>
 *
 * A damaged file does not stop the start: it is kept aside as {@code state.db.damaged-N}, the store
 * is empty, and {@link #damage()} tells. May be used by several threads; changes block on the disk,
 * so the control thread leaves them to another one.
 */
public final class StateStore {
    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private final Path file;
    private final Path successor;
    private final String damage;

    /** Replaced, never modified, so that readers do not wait for the disk. */
    private volatile SortedMap<String, byte[]> entries;

    /** What the file holds; differs from {@link #entries} while changes are deferred. */
    private SortedMap<String, byte[]> written;

    private volatile String writeFailure;

    private Runnable failureListener = () -> {};
    private Runnable writeListener = () -> {};
    private boolean defersFailures;
    private boolean isDamagedFileInPlace;
    private boolean isReleased;

    /** Changes to a store. */
    public interface Changes {
        void apply() throws IOException;
    }

    private StateStore(Path file, SortedMap<String, byte[]> entries, String damage) {
        this.file = file;
        this.successor = file.resolveSibling(file.getFileName() + ".new");
        this.entries = entries;
        this.written = entries;
        this.damage = damage;
    }

    /**
     * Opens the file {@code <prefix>state.db}, or begins an empty store when there is none. Its
     * directory is made when something is written.
     *
     * @param prefix begins the file's path: a directory with a slash behind it, or with the first
     *     letters of the file name
     * @throws IOException if the file cannot be read
     */
    public static StateStore open(String prefix) throws IOException {
        return open(prefix, true);
    }

    /**
     * Opens the file only to read it: a damaged file counts as none, and stays where it is.
     *
     * @throws IOException if the file cannot be read
     */
    public static StateStore look(String prefix) throws IOException {
        return open(prefix, false);
    }

    private static StateStore open(String prefix, boolean keep) throws IOException {
        Path file = Path.of(prefix + "state.db").toAbsolutePath();
        try {
            return new StateStore(file, StateFormat.decode(read(file)), null);
        } catch (NoSuchFileException none) {
            return new StateStore(file, new TreeMap<>(), null);
        } catch (DamagedStateException e) {
            String report = file + " is damaged (" + e.getMessage() + ")";
            return keep ? replacing(file, report) : new StateStore(file, new TreeMap<>(), report);
        }
    }

    /** An empty store in place of a damaged file, which is moved aside now or before a write. */
    private static StateStore replacing(Path file, String report) {
        try {
            return new StateStore(file, new TreeMap<>(), report + "; kept as " + keepAside(file));
        } catch (IOException e) {
            String later = "; it is moved aside when the disk is writable (" + cause(e) + ")";
            StateStore store = new StateStore(file, new TreeMap<>(), report + later);
            store.isDamagedFileInPlace = true;
            return store;
        }
    }

    /** One line about the damaged file found when opening, for the log; empty if all was well. */
    public Optional<String> damage() {
        return Optional.ofNullable(damage);
    }

    /**
     * Why the last write failed, in one line that names the file and the cause; empty if it
     * succeeded. Never blocks.
     */
    public Optional<String> writeFailure() {
        return Optional.ofNullable(writeFailure);
    }

    /** Sets a listener that runs whenever a write fails. It must not block. */
    public synchronized void onWriteFailure(Runnable listener) {
        failureListener = listener;
    }

    /** Sets a listener that runs after each successful write, before that returns. */
    public synchronized void onWritten(Runnable listener) {
        writeListener = listener;
    }

    /** Blocks until {@link #writeFailure()} is present, and returns it. */
    public synchronized String awaitWriteFailure() throws InterruptedException {
        while (writeFailure == null) {
            wait();
        }
        return writeFailure;
    }

    /**
     * Writes the file although nothing has changed, with the changes that were deferred.
     *
     * @throws IOException if the file could not be written
     */
    public synchronized void rewrite() throws IOException {
        write(entries);
    }

    /**
     * Applies changes that the daemon must not fail on. If the disk refuses them they take effect
     * in memory, {@link #writeFailure()} has the cause, and the next successful write stores them.
     *
     * @throws IOException only if {@code changes} fails for a reason of its own
     */
    public synchronized void deferringFailures(Changes changes) throws IOException {
        boolean before = defersFailures;
        defersFailures = true;
        try {
            changes.apply();
        } finally {
            defersFailures = before;
        }
    }

    /** Sets one value as {@link #deferringFailures} does. */
    public synchronized void putOrDefer(String key, byte[] value) {
        try {
            put(key, value);
        } catch (IOException recorded) {
            SortedMap<String, byte[]> changed = new TreeMap<>(entries);
            changed.put(key, value.clone());
            entries = changed;
        }
    }

    /** A copy of the value of {@code key}. */
    public Optional<byte[]> get(String key) {
        return Optional.ofNullable(entries.get(key)).map(byte[]::clone);
    }

    /** All keys, ascending. */
    public SortedSet<String> keys() {
        return new TreeSet<>(entries.keySet());
    }

    /**
     * Sets a value; when this returns it is on the disk. Nothing is written if the value is the
     * same already.
     *
     * @throws IOException if the file could not be written; the store is as before
     */
    public synchronized void put(String key, byte[] value) throws IOException {
        putAll(Map.of(key, value));
    }

    /**
     * Sets several values: all of them are on the disk when this returns, or none. Nothing is
     * written if they are the same already.
     *
     * @throws IOException if the file could not be written; the store is as before
     */
    public synchronized void putAll(Map<String, byte[]> values) throws IOException {
        SortedMap<String, byte[]> changed = new TreeMap<>(entries);
        boolean isNews = false;
        for (Map.Entry<String, byte[]> value : values.entrySet()) {
            byte[] before = changed.put(value.getKey(), value.getValue().clone());
            isNews |= !Arrays.equals(before, value.getValue());
            isNews |= !Arrays.equals(written.get(value.getKey()), value.getValue());
        }
        if (isNews) {
            write(changed);
        }
    }

    /**
     * Sets several values on a thread of its own, for callers that must not wait.
     *
     * @param values gives the values, and is asked for them on that thread
     * @param executor runs {@code done}
     * @param done told {@code null} when the values are on the disk, else why they are not
     */
    public void putAllApart(
            String threadName,
            Supplier<Map<String, byte[]>> values,
            Executor executor,
            Consumer<String> done) {
        Thread.ofVirtual()
                .name(threadName)
                .start(() -> {
                    String trouble = trouble(values);
                    executor.execute(() -> done.accept(trouble));
                });
    }

    private String trouble(Supplier<Map<String, byte[]>> values) {
        try {
            putAll(values.get());
            return null;
        } catch (IOException | RuntimeException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /**
     * Removes a value; when this returns it is gone from the disk.
     *
     * @throws IOException if the file could not be written; the store is as before
     */
    public synchronized void remove(String key) throws IOException {
        if (!entries.containsKey(key) && !written.containsKey(key)) {
            return;
        }
        SortedMap<String, byte[]> changed = new TreeMap<>(entries);
        changed.remove(key);
        write(changed);
    }

    /** Waits for a write in progress, and fails all later ones: another process takes the file. */
    public synchronized void release() {
        isReleased = true;
    }

    private void write(SortedMap<String, byte[]> changed) throws IOException {
        try {
            replaceFile(StateFormat.encode(changed));
            written = changed;
            writeFailure = null;
        } catch (IOException e) {
            writeFailure = "cannot write " + file + ": " + cause(e);
            notifyAll();
            failureListener.run();
            if (!defersFailures) {
                throw e;
            }
        }
        entries = changed;
        if (writeFailure == null) {
            writeListener.run();
        }
    }

    /** The kernel's reason, which some exceptions carry only in their type. */
    private static String cause(IOException e) {
        return switch (e) {
            case AccessDeniedException _ -> "Permission denied";
            case NoSuchFileException _ -> "No such file or directory";
            case FileSystemException named when named.getReason() != null -> named.getReason();
            case FileSystemException named -> named.getFile() + " already exists";
            default -> String.valueOf(e.getMessage());
        };
    }

    private void replaceFile(byte[] bytes) throws IOException {
        if (isReleased) {
            throw new IOException("it has been handed over to another daemon");
        }
        if (!Files.isDirectory(file.getParent())) {
            Files.createDirectories(file.getParent());
        }
        if (isDamagedFileInPlace && Files.exists(file)) {
            keepAside(file);
        }
        isDamagedFileInPlace = false;
        Files.deleteIfExists(successor); // left by a process that was killed here
        try (FileChannel channel =
                FileChannel.open(
                        successor,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        OWNER_ONLY)) {
            ByteBuffer rest = ByteBuffer.wrap(bytes);
            while (rest.hasRemaining()) {
                channel.write(rest);
            }
            channel.force(true);
        }
        Files.move(successor, file, StandardCopyOption.ATOMIC_MOVE);
        forceDirectory(file.getParent());
    }

    private static byte[] read(Path file) throws IOException, DamagedStateException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            if (channel.size() > StateFormat.LENGTH_MAX) {
                throw new DamagedStateException(channel.size() + " bytes long");
            }
        }
        return Files.readAllBytes(file);
    }

    private static Path keepAside(Path file) throws IOException {
        for (int number = 1; ; number++) {
            Path kept = file.resolveSibling(file.getFileName() + ".damaged-" + number);
            try {
                Files.move(file, kept);
                forceDirectory(file.getParent());
                return kept;
            } catch (FileAlreadyExistsException taken) {
                assert number < Integer.MAX_VALUE : "a directory full of damaged files";
            }
        }
    }

    /** Forces a directory to the disk. A rename in it is not there before. */
    private static void forceDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
