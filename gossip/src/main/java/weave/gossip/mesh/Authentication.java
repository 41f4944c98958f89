package weave.gossip.mesh;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import weave.gossip.crypto.Keyring;
import weave.gossip.crypto.Password;
import weave.gossip.join.MemberProof;
import weave.gossip.join.MembershipMessage;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.MeshMembership;
import weave.gossip.membership.Refusal;
import weave.gossip.wire.ProtocolMessage;
import weave.gossip.wire.WireException;

/**
 * Decides whether the other end of an introduced connection is still admitted: by a member's key,
 * by a password, or as unencrypted.
 */
final class Authentication {
    private final Supplier<Keyring> keyring;
    private final MemberConnections members;
    private final PasswordProofs proofs;
    private final MemberSession session;
    private final boolean hybrid;

    /** The passwords that were last proved; {@code null} before the first time. */
    private List<Password> proved;

    /**
     * @param proofs {@code null} for an unencrypted connection
     * @param hybrid whether ML-KEM went into the session key
     */
    Authentication(MeshParts parts, PasswordProofs proofs, MemberSession session, boolean hybrid) {
        this.keyring = parts.keyring();
        this.members = parts.members();
        this.proofs = proofs;
        this.session = session;
        this.hybrid = hybrid;
    }

    boolean isEncrypted() {
        return proofs != null;
    }

    boolean exchangesProofs() {
        return proofs != null && proofs.areExchanged();
    }

    MemberSession session() {
        return session;
    }

    boolean isValid() {
        MemberVerdict verdict = session.verdict();
        if (verdict.isMember() || verdict.refusal().isPresent()) {
            return verdict.isMember();
        }
        Keyring current = keyring.get();
        return proofs == null
                ? current.acceptsUnencrypted() || members.secretsToDial(current).isEmpty()
                : !proofs.shared(current).isEmpty();
    }

    /** Whether the connection is unencrypted, although both ends may be members by now. */
    boolean needsRedial() {
        return proofs == null && session.predatesMembership();
    }

    /** The reason for closing a connection that is not valid. Sends it to a refused member. */
    MeshException reject() {
        Optional<Refusal> refusal = session.verdict().refusal();
        refusal.ifPresent(session::refuse);
        return refusal.map(why ->
                        new MeshException(Refusal.BY_THIS_HOST + why.text(), CloseCause.REFUSED))
                .orElseGet(() ->
                        new MeshException("no password in common any more", CloseCause.PASSWORD));
    }

    /**
     * Sends the proofs that have changed, if the other end takes them. That of the key comes first,
     * so that a member is known as one before it withdraws a password.
     *
     * @param isAdded whether the connection has just been added to the mesh
     */
    void prove(Consumer<ProtocolMessage> sender, boolean isAdded) {
        session.update(isAdded);
        if (exchangesProofs() && !keyring.get().passwords().equals(proved)) {
            proved = keyring.get().passwords();
            sender.accept(proofs.message(keyring.get()));
        }
        if (isAdded && session.verdict().isMember()) {
            members.admitted();
        }
    }

    /** Whether a message is taken even before admission, so that no refusal or revocation waits. */
    boolean takesAtOnce(ProtocolMessage message) {
        return message.tag() == ProtocolMessage.MEMBERSHIP && isEncrypted();
    }

    /** Whether a message is one for {@link #receive}. */
    boolean takes(ProtocolMessage message) {
        return message.tag() == ProtocolMessage.KEYRING ? exchangesProofs() : takesAtOnce(message);
    }

    /**
     * @param host the other end's IP address
     */
    void receive(ProtocolMessage message, String host) throws MeshException, WireException {
        if (message.tag() == ProtocolMessage.KEYRING) {
            proofs.receive(message.payload());
            return;
        }
        try {
            MembershipMessage received = MembershipMessage.decode(message.payload());
            if (received instanceof MembershipMessage.Refused refused) {
                throw members.rejectedBy(host, refused.reason());
            }
            session.receive(received);
        } catch (MembershipException e) {
            throw new MeshException("membership message: " + e.getMessage());
        }
    }

    KeyringStatus.Neighbour status(MeshConnection connection) {
        return new KeyringStatus.Neighbour(
                connection.remoteName(),
                connection.remotePeer().nickName(),
                sharedPasswords().stream().map(Password::label).toList(),
                exchangesProofs(),
                hybrid);
    }

    MeshMembership.Neighbour membership(MeshConnection connection) {
        boolean isMember = session.verdict().isMember();
        return new MeshMembership.Neighbour(
                connection.remoteName(),
                connection.remotePeer().nickName(),
                isEncrypted(),
                session.proof().filter(_ -> isMember).map(MemberProof::key),
                !isMember && session.proof().isPresent(),
                !sharedPasswords().isEmpty());
    }

    private List<Password> sharedPasswords() {
        return proofs == null ? List.of() : proofs.shared(keyring.get());
    }
}
