package weave.tools.membership;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import weave.gossip.membership.FieldReader;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.LogStore;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.support.AtomicFile;
import weave.tools.support.FileTrouble;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/** Keeps the membership log in a file. A task writes it, and retries after a failure. */
final class LogFile implements LogStore, AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved");
    private static final byte[] HEADER = "weaved members 1\n".getBytes(StandardCharsets.US_ASCII);

    private final Path path;
    private final Executor loop;
    private final Task writer = new Task("membership log", this::write);

    // Guarded by this.
    private Optional<List<LogRecord>> unwritten = Optional.empty();
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
    private boolean isClosed;

    LogFile(Path path, Executor loop) {
        this.path = path;
        this.loop = loop;
        writer.failsWith("cannot write " + path);
    }

    /** Restores a membership from the intact start of the file. Peers supply the rest. */
    Membership load(HostIdentity identity, InstantSource clock) {
        List<LogRecord> records = read();
        Optional<Membership> whole = restore(identity, records, clock);
        if (whole.isPresent()) {
            return whole.get();
        }
        int valid = 0;
        int invalid = records.size();
        while (invalid - valid > 1) {
            int middle = (valid + invalid) / 2;
            if (restore(identity, records.subList(0, middle), clock).isPresent()) {
                valid = middle;
            } else {
                invalid = middle;
            }
        }
        warnOfLoss("the file is damaged", valid);
        return restore(identity, records.subList(0, valid), clock).orElseThrow();
    }

    private Optional<Membership> restore(
            HostIdentity identity, List<LogRecord> records, InstantSource clock) {
        try {
            return Optional.of(new Membership(identity, records, this, clock));
        } catch (MembershipException _) {
            return Optional.empty();
        }
    }

    private List<LogRecord> read() {
        List<LogRecord> records = new ArrayList<>();
        try {
            FieldReader in = new FieldReader(Files.readAllBytes(path));
            // Each record is signed, so the header needs no check.
            in.bytes(HEADER.length);
            while (in.hasMore()) {
                records.add(LogRecord.read(in));
            }
        } catch (NoSuchFileException _) {
            // This host has not received any record yet.
        } catch (IOException e) {
            warnOfLoss(FileTrouble.reason(e), 0);
        } catch (MembershipException _) {
            warnOfLoss("the file is damaged", records.size());
        }
        return records;
    }

    private void warnOfLoss(String reason, int kept) {
        LOG.log(
                Level.WARNING,
                "%s: %s; records kept: %s; other members will supply the rest"
                        .formatted(path, reason, kept));
    }

    void start(Scheduler scheduler) {
        scheduler.add(writer);
    }

    @Override
    public synchronized CompletableFuture<Void> save(List<LogRecord> records) {
        if (isClosed) {
            return CompletableFuture.failedFuture(new IOException("the daemon is stopping"));
        }
        CompletableFuture<Void> saved = new CompletableFuture<>();
        unwritten = Optional.of(records);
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
        List<LogRecord> records;
        List<CompletableFuture<Void>> served;
        synchronized (this) {
            if (unwritten.isEmpty()) {
                return;
            }
            records = unwritten.get();
            served = List.copyOf(waiting);
            waiting.clear();
        }
        try {
            byte[] body = LogRecord.encodeAll(records);
            ByteBuffer file = ByteBuffer.allocate(HEADER.length + body.length);
            AtomicFile.replacePrivately(path, file.put(HEADER).put(body).array());
        } catch (IOException e) {
            IOException named =
                    new IOException("cannot write " + path + ": " + FileTrouble.reason(e), e);
            served.forEach(one -> loop.execute(() -> one.completeExceptionally(named)));
            throw new IOException(FileTrouble.reason(e), e);
        }
        synchronized (this) {
            unwritten = unwritten.filter(latest -> !latest.equals(records));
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
