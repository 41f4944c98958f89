package weave.gossip.mesh;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import weave.core.peer.PeerName;
import weave.gossip.join.MemberProof;
import weave.gossip.join.MembershipMessage;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Refusal;
import weave.gossip.membership.Roster;
import weave.gossip.wire.Features;
import weave.gossip.wire.ProtocolMessage;

/**
 * Membership on one introduced connection: the proofs of both ends, and between members the
 * exchange of records.
 */
final class MemberSession {
    private final Supplier<Optional<Membership>> current;
    private final MemberHandshake handshake;
    private final PeerName remoteName;

    /** Whether the other end takes membership messages. */
    private final boolean isUnderstood;

    private Consumer<ProtocolMessage> sender;
    private Optional<Membership> proved;
    private Optional<MemberProof> proof;

    /** The roster by which {@link #verdict} was reached; {@code null} if it is out of date. */
    private Roster judgedBy;

    private MemberVerdict verdict = MemberVerdict.STRANGER;

    /** The membership whose first summary was sent; {@code null} while this is no member's link. */
    private Membership synchronised;

    MemberSession(
            Supplier<Optional<Membership>> current,
            MemberHandshake handshake,
            Features remote,
            Consumer<ProtocolMessage> sender) {
        this.current = current;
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
        } else if (synchronised != own) {
            synchronised = own;
            boolean isMutual = isAdded && handshake.announced().orElse(null) == own;
            send(new MembershipMessage.Summary(own.heads(), !isMutual));
        }
    }

    /** Tells a member which records this host has. */
    void announce() {
        if (synchronised != null) {
            send(new MembershipMessage.Summary(synchronised.heads(), true));
        }
    }

    /** Lets go of the connection. The verdict is still needed after it has ended. */
    void close() {
        sender = _ -> {};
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
            case MembershipMessage.Summary it when own.isPresent() -> compare(own.get(), it);
            case MembershipMessage.Records it when own.isPresent() -> own.get().merge(it.records());
            default -> {}
        }
    }

    private void compare(Membership own, MembershipMessage.Summary theirs) {
        List<LogRecord> missing = own.missingFrom(theirs.heads());
        if (!missing.isEmpty()) {
            send(new MembershipMessage.Records(missing));
        }
        if (theirs.wantsReply() && !own.knowsAll(theirs.heads())) {
            send(new MembershipMessage.Summary(own.heads(), false));
        }
    }

    private void send(MembershipMessage message) {
        sender.accept(message.encode());
    }
}
