package weave.gossip.membership;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;

/**
 * One host's identity and its copy of the network's log and documents. Used on the control loop.
 */
public final class Membership {
    private final HostIdentity identity;
    private final RecordLog log;
    private final LogStore store;
    private final InstantSource clock;
    private final Documents documents;
    private final EphemeralHosts ephemeralHosts = new EphemeralHosts(this);
    private DocumentStore documentStore = _ -> CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> lastDocumentSave = CompletableFuture.completedFuture(null);
    private Consumer<List<SignedDocument>> documentListener = _ -> {};
    private Function<PeerName, Optional<String>> nickNames = _ -> Optional.empty();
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
        this.documents = new Documents(identity.network());
        this.roster = new Roster(log, documents);
        this.heads = log.heads();
    }

    /**
     * Restores the documents, and stores them from now on. Called before the mesh uses this.
     *
     * @param saved what the store was last given; forged and void ones are left out
     */
    public Membership withDocuments(List<SignedDocument> saved, DocumentStore next) {
        add(saved);
        documentStore = next;
        return this;
    }

    /** Sets the source of the nicknames that hosts have now. */
    public void useNickNames(Function<PeerName, Optional<String>> source) {
        nickNames = source;
    }

    /** A member under its current nickname, if that is known. */
    public Member renamed(Member member) {
        // A former member's peer name may be another host's by now.
        boolean hasName = member.isLive() || roster.holderOf(member.name()).isEmpty();
        return nickNames
                .apply(member.name())
                .filter(it -> hasName && !it.isEmpty())
                .map(it -> member.renamed(NickNames.clean(it)))
                .orElse(member);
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

    /**
     * Completes when all present records and documents are on disk. After a failure, it tries
     * again.
     */
    public CompletableFuture<Void> saved() {
        if (lastSave.isCompletedExceptionally()) {
            save();
        }
        if (lastDocumentSave.isCompletedExceptionally()) {
            saveDocuments();
        }
        return CompletableFuture.allOf(lastSave, lastDocumentSave);
    }

    /** Writes everything again, to find out whether the disk would take a change. */
    public CompletableFuture<Void> saveAgain() {
        save();
        saveDocuments();
        return saved();
    }

    /** The key that has signed one of the roster's records. */
    public MemberKey authorOf(LogRecord record) {
        return log.authorOf(record);
    }

    /** This host's best credential. */
    public Credential credential() {
        return roster.member(identity.key().publicKey())
                .filter(it -> it.isLive() && !it.isEphemeral())
                .map(this::credentialOf)
                .orElse(identity.credential());
    }

    /** Why a host that has proved a key is not admitted under a name; empty if it is. */
    public Optional<Refusal> check(MemberKey key, PeerName name, Credential credential) {
        Member.Status status = roster.member(key).map(Member::status).orElse(null);
        if (status == Member.Status.LEFT) {
            return Optional.of(Refusal.HOST_LEFT);
        }
        if (roster.isRevoked(key)) {
            return Optional.of(Refusal.KEY_REVOKED);
        }
        if (status == Member.Status.EXPIRED || (status == null && isForgotten(credential))) {
            return Optional.of(Refusal.HOST_EXPIRED);
        }
        Optional<Member> known = roster.member(key).filter(it -> it.status() != Member.Status.VOID);
        boolean isValid =
                known.isPresent()
                        ? known.get().isLive() && known.get().name().equals(name)
                        : isNewMember(key, name, credential);
        return isValid ? Optional.empty() : Optional.of(Refusal.CERTIFICATE_INVALID);
    }

    /** Sets the one pair of listeners, the mesh's, which receive what is new. */
    public void onChange(
            Consumer<List<LogRecord>> ofRecords, Consumer<List<SignedDocument>> ofDocuments) {
        listener = ofRecords;
        documentListener = ofDocuments;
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
            roster = new Roster(log, documents);
            heads = log.heads();
            save();
            if (documents.prune(roster)) {
                saveDocuments();
            }
            listener.accept(added);
        }
    }

    public Documents documents() {
        return documents;
    }

    /**
     * Adds untrusted documents, except those that are old, forged or void. They take effect at
     * once, whether or not they can be stored.
     */
    public void mergeDocuments(List<SignedDocument> received) {
        List<SignedDocument> added = add(received);
        if (!added.isEmpty()) {
            saveDocuments();
            documentListener.accept(added);
        }
    }

    /**
     * The documents that a member needs before some records: those in which the authors of cuts
     * have adopted what the cuts void.
     */
    public List<SignedDocument> adoptionsFor(List<LogRecord> records) {
        Set<Digest> terms =
                records.stream()
                        .filter(it ->
                                it.statement() instanceof Statement.Cut cut
                                        && roster.hadTerm(cut.key()))
                        .map(LogRecord::term)
                        .collect(Collectors.toSet());
        return terms.isEmpty()
                ? List.of()
                : documents.all().stream().filter(it -> terms.contains(it.term())).toList();
    }

    /** The newest valid version of the network's policy. */
    public Optional<SignedDocument> policy() {
        return documents.find(SignedDocument.Kind.POLICY, identity.key().publicKey());
    }

    /** Whether a verified document's author is entitled to it in this network. */
    public boolean isValid(SignedDocument document) {
        return documents.isAuthorised(document, roster);
    }

    /**
     * The version of the policy that replaces an enforced one. That is a newer one, or one signed
     * after the enforced one became void; so voiding or losing a version brings no older one back.
     */
    public Optional<SignedDocument> policyAfter(Optional<SignedDocument> enforced) {
        return policy().filter(next ->
                enforced.isEmpty() || new PolicyOrder(log, roster).replaces(next, enforced.get()));
    }

    /** Whether a member's version is known to follow documents. */
    public boolean knowsDocuments(Member member) {
        return member.certificate().certificate().knowsDocuments()
                || documents.find(SignedDocument.Kind.OPENNESS, member.key()).isPresent();
    }

    /** What a member has last said of itself. One that has said nothing counts as closed. */
    public Openness opennessOf(Member member) {
        return documents
                .find(SignedDocument.Kind.OPENNESS, member.key())
                .map(it -> Openness.decode(it.body()))
                .orElse(Openness.CLOSED);
    }

    /** Publishes this host's openness, unless the others would conclude the same without it. */
    public void declare(Openness now) throws MembershipException {
        MemberKey key = identity.key().publicKey();
        Optional<Member> self = roster.member(key).filter(Member::isLive);
        if (self.isPresent()
                && !(knowsDocuments(self.get()) && opennessOf(self.get()).equals(now))) {
            long last =
                    documents
                            .find(SignedDocument.Kind.OPENNESS, key)
                            .map(SignedDocument::version)
                            .orElse(0L);
            publish(SignedDocument.Kind.OPENNESS, Digest.ZERO, last + 1, now.encode());
        }
    }

    /** Signs this host's departure. It has no effect until a member merges it. */
    public SignedDocument signDeparture() {
        return sign(SignedDocument.Kind.DEPARTURE, Digest.ZERO, 1, new byte[0]);
    }

    boolean isDepartureOf(Member member, SignedDocument document) {
        try {
            document.verify();
        } catch (MembershipException _) {
            return false;
        }
        return document.kind() == SignedDocument.Kind.DEPARTURE
                && document.author().equals(member.key())
                && isValid(document);
    }

    EphemeralHosts ephemeralHosts() {
        return ephemeralHosts;
    }

    SignedDocument publish(SignedDocument.Kind kind, Digest term, long version, byte[] body)
            throws MembershipException {
        if (body.length > SignedDocument.BODY_MAX) {
            throw new MembershipException("the document would exceed 4 MiB");
        }
        if (version > SignedDocument.VERSION_MAX) {
            throw new MembershipException(
                    "the document has the highest version; revoke its author");
        }
        SignedDocument document = sign(kind, term, version, body);
        mergeDocuments(List.of(document));
        return document;
    }

    private SignedDocument sign(SignedDocument.Kind kind, Digest term, long version, byte[] body) {
        return SignedDocument.sign(
                identity, term, kind, version, log.all().size(), clock.instant(), body);
    }

    /** Takes one kind after the other, because a listed host may be the author of a later one. */
    private List<SignedDocument> add(List<SignedDocument> received) {
        List<SignedDocument> added = new ArrayList<>();
        for (SignedDocument.Kind kind : SignedDocument.Kind.values()) {
            int before = added.size();
            for (SignedDocument document : received) {
                if (document.kind() == kind && documents.add(document, roster)) {
                    added.add(document);
                }
            }
            if (added.size() > before && kind.changesRoster()) {
                roster = new Roster(log, documents);
                documents.prune(roster);
            }
        }
        return added;
    }

    private void saveDocuments() {
        lastDocumentSave = documentStore.save(documents.all());
    }

    /** Whether an unlisted ephemeral host was in its issuer's list before. */
    private boolean isForgotten(Credential credential) {
        if (credential.path().isEmpty() || !credential.path().getLast().isEphemeral()) {
            return false;
        }
        LogRecord own = credential.path().getLast();
        return documents.lists().stream()
                .anyMatch(list -> list.term().equals(own.term()) && list.version() >= own.clock());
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
