package weave.tools.membership;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SignedDocument;
import weave.tools.daemon.findings.Finding;
import weave.tools.support.task.Scheduler;

/** The log and the documents of a member on disk. */
final class MemberStore implements AutoCloseable {
    private final LogFile log;
    private final DocumentFile documents;
    private final InstantSource clock;

    MemberStore(MemberFiles files, Executor loop, InstantSource clock) {
        this.log = new LogFile(files.log(), loop);
        this.documents = new DocumentFile(files.documents(), loop);
        this.clock = clock;
    }

    Membership load(HostIdentity identity) {
        return log.load(identity, clock).withDocuments(documents.read(), documents);
    }

    /** A host that joins its network again keeps what it knows, such as revocations. */
    Membership replace(Optional<Membership> earlier, HostIdentity identity) {
        List<LogRecord> records = earlier.map(it -> it.roster().records()).orElse(List.of());
        List<SignedDocument> known = earlier.map(it -> it.documents().all()).orElse(List.of());
        try {
            return new Membership(identity, records, log, clock).withDocuments(known, documents);
        } catch (MembershipException e) {
            throw new IllegalStateException("verified records were refused", e);
        }
    }

    void start(Scheduler scheduler) {
        files().forEach(it -> it.start(scheduler));
    }

    /** Present while the last write of a file has failed. */
    Optional<Finding> finding() {
        return files().flatMap(it -> it.finding().stream()).findFirst();
    }

    @Override
    public void close() {
        files().forEach(RetriedFile::close);
    }

    private Stream<RetriedFile> files() {
        return Stream.of(log.file(), documents.file());
    }
}
