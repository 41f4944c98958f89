package weave.gossip.membership;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import weave.core.peer.PeerName;

/** One host's identity and its copy of the network's log. Used on the control loop. */
public final class Membership {
    private final HostIdentity identity;
    private final RecordLog log;
    private final LogStore store;
    private final InstantSource clock;
    private Consumer<List<LogRecord>> listener = _ -> {};
    private CompletableFuture<Void> lastSave = CompletableFuture.completedFuture(null);
    private Roster roster;
    private List<Head> heads;

    /**
     * @param saved what the store was last given; records of another network are ignored
     * @param clock decides when this host's tokens expire, and nothing else
     * @throws MembershipException if a saved record is forged or damaged
     */
    public Membership(
            HostIdentity identity, List<LogRecord> saved, LogStore store, InstantSource clock)
            throws MembershipException {
        this.identity = identity;
        this.store = store;
        this.clock = clock;
        this.log = new RecordLog(identity.founding());
        log.merge(saved);
        this.roster = new Roster(log);
        this.heads = log.heads();
    }

    public HostIdentity identity() {
        return identity;
    }

    /** A new object after each change. It lacks a new host until that has reached a member. */
    public Roster roster() {
        return roster;
    }

    /** The length of all records together. */
    public int logBytes() {
        return log.bytes();
    }

    /** The commands of an administrator. Each refuses on any other host. */
    public Administration administration() {
        return new Administration(this, log, clock);
    }

    /** Completes when all present records are on disk. After a failure, it tries again. */
    public CompletableFuture<Void> saved() {
        if (lastSave.isCompletedExceptionally()) {
            save();
        }
        return lastSave.copy();
    }

    /** The key that has signed one of the roster's records. */
    public MemberKey authorOf(LogRecord record) {
        return log.authorOf(record);
    }

    /** This host's best credential. */
    public Credential credential() {
        return roster.member(identity.key().publicKey())
                .filter(Member::isLive)
                .map(this::credentialOf)
                .orElse(identity.credential());
    }

    /** Why a host that has proved a key is not admitted under a name; empty if it is. */
    public Optional<Refusal> check(MemberKey key, PeerName name, Credential credential) {
        if (roster.isRevoked(key)) {
            return Optional.of(Refusal.KEY_REVOKED);
        }
        Optional<Member> known = roster.member(key).filter(it -> it.status() != Member.Status.VOID);
        boolean isValid =
                known.isPresent()
                        ? known.get().isLive() && known.get().name().equals(name)
                        : isNewMember(key, name, credential);
        return isValid ? Optional.empty() : Optional.of(Refusal.CERTIFICATE_INVALID);
    }

    /** Sets the one listener, the mesh, which receives the records that are new. */
    public void onRecords(Consumer<List<LogRecord>> next) {
        listener = next;
    }

    public List<Head> heads() {
        return heads;
    }

    public boolean knowsAll(List<Head> theirs) {
        return theirs.stream().allMatch(head -> log.find(head.id()).isPresent());
    }

    /** The records to send to a member whose log has the given heads. */
    public List<LogRecord> missingFrom(List<Head> theirs) {
        return log.missingFrom(theirs);
    }

    /** Whether one of the records refers to one that neither they nor this log have. */
    public boolean lacksReferencesOf(List<LogRecord> records) {
        Map<Digest, LogRecord> linked = log.linked(records);
        return records.stream()
                .map(LogRecord::id)
                .anyMatch(id -> !linked.containsKey(id) && log.find(id).isEmpty());
    }

    /**
     * Adds untrusted records. They take effect at once, whether or not they can be stored.
     *
     * @throws MembershipException if one is forged, or the log is full; nothing has changed then
     */
    public void merge(List<LogRecord> records) throws MembershipException {
        List<LogRecord> linked = List.copyOf(log.linked(records).values());
        List<LogRecord> added = log.merge(roster.late().limit(linked));
        if (!added.isEmpty()) {
            roster = new Roster(log);
            heads = log.heads();
            save();
            listener.accept(added);
        }
    }

    Credential credentialOf(Member member) {
        List<LogRecord> path = new ArrayList<>();
        for (LogRecord it = member.certificate(); !it.equals(log.founding()); it = log.termOf(it)) {
            path.add(it);
        }
        return new Credential(path.reversed());
    }

    private void save() {
        lastSave = store.save(List.copyOf(log.all()));
    }

    /**
     * Whether the log merely lags behind a credential. A cut's last valid records are in the log,
     * so an unknown record of a term that has ended is void.
     */
    private boolean isNewMember(MemberKey key, PeerName name, Credential credential) {
        Predicate<LogRecord> isKnown = record -> log.find(record.id()).isPresent();
        List<LogRecord> unknown = credential.path().stream().filter(isKnown.negate()).toList();
        // The signatures come last, because a former administrator can supply many.
        return !unknown.isEmpty()
                && roster.isRunning(unknown.getFirst().term())
                && credential
                        .verify(log.founding(), isKnown)
                        .filter(isKnown.negate())
                        .map(LogRecord::certificate)
                        .filter(own -> own.key().equals(key) && own.name().equals(name))
                        .isPresent()
                && unknown.stream().noneMatch(it -> roster.isRevoked(it.certificate().key()));
    }
}
