package weave.tools.membership;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.support.AtomicFile;
import weave.tools.support.FileTrouble;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/** A file of the membership that a task replaces, and retries after a failure. */
final class RetriedFile implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved");

    private final Path path;
    private final byte[] header;
    private final Executor loop;
    private final Task writer;

    // Guarded by this.
    private Optional<Supplier<byte[]>> unwritten = Optional.empty();
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
    private boolean isClosed;

    RetriedFile(String taskName, Path path, byte[] header, Executor loop) {
        this.path = path;
        this.header = header;
        this.loop = loop;
        writer = new Task(taskName, this::write);
        writer.failsWith("cannot write " + path);
    }

    void start(Scheduler scheduler) {
        scheduler.add(writer);
    }

    /**
     * @param body runs on the task's thread
     * @return completed on the control loop, once this or a later body is on disk
     */
    synchronized CompletableFuture<Void> save(Supplier<byte[]> body) {
        if (isClosed) {
            return CompletableFuture.failedFuture(new IOException("the daemon is stopping"));
        }
        CompletableFuture<Void> saved = new CompletableFuture<>();
        unwritten = Optional.of(body);
        waiting.add(saved);
        writer.trigger();
        return saved;
    }

    /** Present while the last write has failed. */
    Optional<Finding> finding() {
        return writer.trouble()
                .map(why ->
                        Finding.fail(
                                Reasons.MEMBERSHIP_LOG_UNWRITABLE,
                                path.toString(),
                                why + "; no host can join here, and a restart would lose changes",
                                "free space on the disk, or make it writable; weaved retries"));
    }

    private void write() throws IOException {
        Supplier<byte[]> source;
        List<CompletableFuture<Void>> served;
        synchronized (this) {
            if (unwritten.isEmpty()) {
                return;
            }
            source = unwritten.get();
            served = List.copyOf(waiting);
            waiting.clear();
        }
        try {
            byte[] body = source.get();
            ByteBuffer file = ByteBuffer.allocate(header.length + body.length);
            AtomicFile.replacePrivately(path, file.put(header).put(body).array());
        } catch (IOException e) {
            IOException named =
                    new IOException("cannot write " + path + ": " + FileTrouble.reason(e), e);
            served.forEach(one -> loop.execute(() -> one.completeExceptionally(named)));
            throw new IOException(FileTrouble.reason(e), e);
        }
        synchronized (this) {
            unwritten = unwritten.filter(latest -> !latest.equals(source));
        }
        served.forEach(one -> loop.execute(() -> one.complete(null)));
    }

    /** Writes what is pending. Nothing is written later, when a successor may own the file. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        writer.close();
        try {
            write();
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot write " + path + ": " + e.getMessage());
        }
    }
}
