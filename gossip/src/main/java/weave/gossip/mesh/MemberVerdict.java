package weave.gossip.mesh;

import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.join.MemberProof;
import weave.gossip.membership.Membership;
import weave.gossip.membership.Refusal;

/**
 * What the roster says of a peer. One that is neither a member nor refused needs a password.
 *
 * @param refusal present if not even a password admits it
 */
record MemberVerdict(boolean isMember, Optional<Refusal> refusal) {
    static final MemberVerdict STRANGER = new MemberVerdict(false, Optional.empty());

    /**
     * @param proof with a verified signature
     */
    static MemberVerdict of(Membership membership, PeerName name, Optional<MemberProof> proof) {
        if (proof.isPresent() && proof.get().network().equals(membership.identity().network())) {
            Optional<Refusal> refusal =
                    membership.check(proof.get().key(), name, proof.get().credential());
            return new MemberVerdict(refusal.isEmpty(), refusal);
        }
        // Policies select a host's groups by its name, so only the member's key may use that.
        if (membership.roster().holderOf(name).filter(it -> !it.groups().isEmpty()).isPresent()) {
            return new MemberVerdict(false, Optional.of(Refusal.NAME_HAS_GROUPS));
        }
        return membership.roster().revokedNames().contains(name)
                ? new MemberVerdict(false, Optional.of(Refusal.KEY_REVOKED))
                : STRANGER;
    }
}
