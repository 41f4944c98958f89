package weave.gossip.mesh;

import static java.util.function.Predicate.not;

import java.util.Set;
import weave.core.peer.PeerName;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MeshMembership;

/** Applies each roster to the topology, and so to everything that other peers relay. */
final class RosterFollower {
    private final MeshParts parts;
    private final Topology topology;
    private Set<PeerName> revoked = Set.of();

    /** This host's key; {@code null} until it is a member. */
    private MemberKey key;

    private RosterFollower(MeshParts parts, Topology topology) {
        this.parts = parts;
        this.topology = topology;
    }

    /** Call it before any other listener is added to the {@link MeshMembership}. */
    static void start(MeshParts parts, Topology topology) {
        parts.gossiper().dropFrom(parts.peers()::isExcluded);
        parts.members().onChange(new RosterFollower(parts, topology)::changed);
    }

    private void changed() {
        Membership membership = parts.members().current().orElseThrow();
        Set<PeerName> names = membership.roster().revokedNames();
        revoked.stream().filter(not(names::contains)).forEach(parts.connectionMaker()::readmit);
        revoked = Set.copyOf(names);
        topology.revoke(revoked);
        MemberKey before = key;
        key = membership.identity().key().publicKey();
        if (before != null && !before.equals(key)) {
            // The members have dropped this host's records, even if its routes still reach them.
            parts.localPeer().sendAllFor(parts.loop(), parts.times().gossipInterval());
        }
    }
}
