package weave.gossip.mesh;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import weave.core.peer.PeerName;
import weave.gossip.join.DocumentFeatures;
import weave.gossip.join.MemberProof;
import weave.gossip.join.MembershipMessage;
import weave.gossip.membership.Digest;
import weave.gossip.membership.Head;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Refusal;
import weave.gossip.membership.Roster;
import weave.gossip.wire.Features;
import weave.gossip.wire.ProtocolMessage;

/**
 * Membership on one introduced connection: the proofs of both ends, and between members the
 * exchange of records and documents.
 */
final class MemberSession {
    /** A summary of two bytes asks for the whole log. This sends a full one once a second. */
    static final long PAUSE_NANOS_PER_BYTE = 120;

    private final ControlLoop loop;
    private final Supplier<Optional<Membership>> current;
    private final Map<Digest, Long> fetchNanos;
    private final MemberHandshake handshake;
    private final PeerName remoteName;

    /** Whether the other end takes membership messages. */
    private final boolean isUnderstood;

    /** The other end's digest at the handshake; {@code null} if its version has no documents. */
    private final String remoteDocuments;

    /** Present while this is a link between members that both follow documents. */
    private Optional<DocumentExchange> documents = Optional.empty();

    private Consumer<ProtocolMessage> sender;
    private Optional<Membership> proved;
    private Optional<MemberProof> proof;

    /** The roster by which {@link #verdict} was reached; {@code null} if it is out of date. */
    private Roster judgedBy;

    private MemberVerdict verdict = MemberVerdict.STRANGER;

    /** The membership whose first summary was sent; {@code null} while this is no member's link. */
    private Membership synchronised;

    /** Runs after records were sent; {@code null} while a summary is answered at once. */
    private Cancellable pause;

    /** The last summary that arrived during the pause; {@code null} if none did. */
    private MembershipMessage.Summary deferred;

    MemberSession(
            ControlLoop loop,
            MemberConnections members,
            MemberHandshake handshake,
            Features remote,
            Consumer<ProtocolMessage> sender) {
        this.loop = loop;
        this.current = members::current;
        this.fetchNanos = members.fetchNanos();
        this.remoteDocuments = remote.others().get(DocumentFeatures.FEATURE);
        this.handshake = handshake;
        this.remoteName = remote.name();
        this.sender = sender;
        this.isUnderstood =
                handshake.isSignable() && remote.others().containsKey(MemberProof.FEATURE);
        this.proved = handshake.announced();
        this.proof = handshake.proof();
    }

    MemberVerdict verdict() {
        Optional<Membership> own = current.get();
        if (own.isPresent() && own.get().roster() != judgedBy) {
            judgedBy = own.get().roster();
            verdict = MemberVerdict.of(own.get(), remoteName, proof);
        }
        return verdict;
    }

    Optional<MemberProof> proof() {
        return proof;
    }

    /** Whether this host has become a member since it sent its features. */
    boolean predatesMembership() {
        return handshake.announced().isEmpty() && current.get().isPresent();
    }

    /**
     * Sends what the other end has not had yet: this host's proof, and its first summary.
     *
     * @param isAdded whether the connection has just been added, when both ends send a summary
     */
    void update(boolean isAdded) {
        Membership own = current.get().orElse(null);
        if (own == null || !isUnderstood) {
            return;
        }
        if (proved.orElse(null) != own) {
            proved = Optional.of(own);
            send(new MembershipMessage.Proof(handshake.prove(own)));
        }
        if (!verdict().isMember()) {
            synchronised = null;
            endDocuments();
        } else if (synchronised != own) {
            synchronised = own;
            boolean isMutual = isAdded && handshake.announced().orElse(null) == own;
            send(new MembershipMessage.Summary(own.heads(), !isMutual));
            beginDocuments(own);
        }
    }

    boolean knowsDocuments() {
        return remoteDocuments != null;
    }

    Optional<DocumentExchange> documents() {
        return documents;
    }

    private void beginDocuments(Membership own) {
        if (knowsDocuments()) {
            DocumentExchange exchange = exchangeOf(own);
            if (!remoteDocuments.equals(DocumentFeatures.valueOf(own))) {
                exchange.offer(own.documents().all());
            }
            // The other end may have seen this host as a member earlier, and offered in vain.
            if (handshake.announced().orElse(null) != own || !proof.equals(handshake.proof())) {
                exchange.compare();
            }
        }
    }

    /** An offer can arrive before the connection has been added. */
    private DocumentExchange exchangeOf(Membership own) {
        if (documents.filter(it -> it.isOf(own)).isEmpty()) {
            endDocuments();
            documents = Optional.of(new DocumentExchange(loop, own, fetchNanos, this::send));
        }
        return documents.orElseThrow();
    }

    private void endDocuments() {
        documents.ifPresent(DocumentExchange::close);
        documents = Optional.empty();
    }

    /** Tells a member which records this host has. */
    void announce() {
        if (synchronised != null) {
            send(new MembershipMessage.Summary(synchronised.heads(), true));
        }
    }

    /**
     * Sends new cuts to a member that they expel. An honest administrator then stops signing, and
     * so cannot revoke its revoker in turn.
     */
    void serveNotice(List<LogRecord> cuts) {
        if (synchronised != null && verdict().refusal().isPresent()) {
            send(new MembershipMessage.Records(cuts));
        }
    }

    /** Lets go of the connection. The verdict is still needed after it has ended. */
    void close() {
        sender = _ -> {};
        endDocuments();
        deferred = null;
        if (pause != null) {
            pause.cancel();
        }
    }

    /** Tells the other end why the connection is about to be closed. */
    void refuse(Refusal reason) {
        if (isUnderstood) {
            send(new MembershipMessage.Refused(reason));
        }
    }

    /**
     * @throws MembershipException if a proof or record is forged
     */
    void receive(MembershipMessage message) throws MembershipException {
        Optional<Membership> own = current.get().filter(_ -> verdict().isMember());
        switch (message) {
            case MembershipMessage.Proof it -> {
                proof = Optional.of(handshake.verified(it.proof()));
                judgedBy = null;
            }
            case MembershipMessage.Summary it when own.isPresent() -> {
                compare(own.get(), it);
                MemberProof member = proof.orElseThrow();
                if (own.get().knowsAll(it.heads())) {
                    own.get().administration().relist(member.key(), member.credential());
                }
            }
            case MembershipMessage.Records it when own.isPresent() ->
                    merge(own.get(), it.records());
            default ->
                    own.filter(_ -> knowsDocuments())
                            .ifPresent(it -> exchangeOf(it).receive(message));
        }
    }

    /**
     * A sender leaves out the chains in which this log seems to be ahead. If they are forks that
     * the records refer to, a summary without clocks asks for them.
     */
    private void merge(Membership own, List<LogRecord> records) throws MembershipException {
        boolean isIncomplete = own.lacksReferencesOf(records);
        own.merge(records);
        if (isIncomplete) {
            List<Head> heads =
                    own.heads().stream().map(it -> new Head(it.term(), it.id(), 0)).toList();
            send(new MembershipMessage.Summary(heads, false));
        }
    }

    private void compare(Membership own, MembershipMessage.Summary theirs) {
        if (pause != null) {
            boolean wantsReply = theirs.wantsReply() || (deferred != null && deferred.wantsReply());
            deferred = new MembershipMessage.Summary(theirs.heads(), wantsReply);
            return;
        }
        List<LogRecord> missing = own.missingFrom(theirs.heads());
        if (!missing.isEmpty()) {
            documents.ifPresent(it -> it.push(own.adoptionsFor(missing)));
            ProtocolMessage records = new MembershipMessage.Records(missing).encode();
            pause = loop.schedule(PAUSE_NANOS_PER_BYTE * records.payload().length, this::resume);
            sender.accept(records);
        }
        if (theirs.wantsReply() && !own.knowsAll(theirs.heads())) {
            send(new MembershipMessage.Summary(own.heads(), false));
        }
    }

    private void resume() {
        MembershipMessage.Summary theirs = deferred;
        pause = null;
        deferred = null;
        if (theirs != null && verdict().isMember()) {
            compare(current.get().orElseThrow(), theirs);
        }
    }

    private void send(MembershipMessage message) {
        sender.accept(message.encode());
    }
}
