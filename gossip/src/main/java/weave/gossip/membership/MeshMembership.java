package weave.gossip.membership;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import weave.core.peer.PeerName;

/** The mesh's side of membership. Used before the mesh starts, or on the control loop. */
public interface MeshMembership {
    /**
     * One connected peer.
     *
     * @param key the key that it has proved, if that is a member's
     * @param isOfAnotherNetwork whether it has proved a key of a network that this host is not in
     * @param sharesPassword whether a password would admit it without a certificate
     */
    record Neighbour(
            PeerName name,
            String nickName,
            boolean isEncrypted,
            Optional<MemberKey> key,
            boolean isOfAnotherNetwork,
            boolean sharesPassword) {}

    /**
     * A peer's refusal of this host. It is not signed, so a former member can forge it.
     *
     * @param host the peer's IP address
     */
    record Rejection(String host, Refusal reason) {}

    /**
     * Makes this host a member, in place of any earlier membership. Encrypted connections stay, and
     * carry the proofs; unencrypted ones are closed, and made again only in the transition.
     *
     * @throws IllegalArgumentException if the certificate is for another peer name
     */
    void use(Membership membership);

    Optional<Membership> current();

    /** Whether a name is among the roster's {@link Roster#revokedNames}. */
    boolean isRevoked(PeerName name);

    /**
     * Adds a listener for {@link #use} and each change of the roster or the documents. It runs
     * after the mesh has closed the connections of revoked peers.
     */
    void onChange(Runnable listener);

    /** Sets the source of the facts that this host sends to a caller with a valid token. */
    void describeNetworkBy(Supplier<Map<String, String>> facts);

    /**
     * Lets IPAM decide on the ring that a joining host offers. Both run in the step that issues the
     * certificate.
     *
     * @param fits refuses the host, and leaves the token unused, by returning false
     */
    void screenJoinsBy(Predicate<byte[]> fits, Consumer<byte[]> admitted);

    List<Neighbour> neighbours();

    /** The groups of a member, this host included; none for any other peer. */
    Set<String> groupsOf(PeerName name);

    /** The live members whose version does not follow documents, or has not said so yet. */
    List<Member> outdated();

    /**
     * Sends this host's departure to the connected members.
     *
     * @return whether one of them has taken it; this host is then no member any more
     */
    CompletableFuture<Boolean> depart();

    /** The last refusal of this host, unless a member has admitted it since. */
    Optional<Rejection> rejection();
}
