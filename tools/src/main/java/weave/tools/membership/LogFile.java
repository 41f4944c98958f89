package weave.tools.membership;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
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
import weave.tools.support.FileTrouble;

/** Keeps the membership log in a file. */
final class LogFile implements LogStore {
    private static final Logger LOG = System.getLogger("weaved");
    private static final byte[] HEADER = "weaved members 1\n".getBytes(StandardCharsets.US_ASCII);

    private final Path path;
    private final RetriedFile file;

    LogFile(Path path, Executor loop) {
        this.path = path;
        this.file = new RetriedFile("membership log", path, HEADER, loop);
    }

    RetriedFile file() {
        return file;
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

    @Override
    public CompletableFuture<Void> save(List<LogRecord> records) {
        return file.save(() -> LogRecord.encodeAll(records));
    }
}
