package weave.gossip.ipam;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.membership.Membership;

/** All that address management needs to know of the mesh. Called on the control loop only. */
public interface IpamMesh {
    /** Whether messages to a peer have a way to go. */
    boolean isReachable(PeerName peer);

    /** Whether a peer is connected to us, and not only said to be in the mesh. */
    default boolean isNeighbour(PeerName peer) {
        return false;
    }

    /** The UID of a peer's running incarnation, ours too; 0 if it is not known. */
    default long incarnation(PeerName peer) {
        return 0;
    }

    /** Every peer in the mesh, us included. */
    Collection<PeerName> peers();

    /**
     * How many peers vote if nobody said how many: the direct peers that may yet come, and us; 0 as
     * long as nobody knows, and then nothing is decided.
     */
    int voters();

    /**
     * Whether others take over what we own when we have been away for a while, without being told
     * to.
     */
    default boolean inherits() {
        return false;
    }

    /** Whether the configured peers, or the cluster's nodes, are known by now. */
    default boolean arePeersKnown() {
        return true;
    }

    /** The configured peers that the mesh does not reach, as they were given. */
    default List<String> missingPeers() {
        return List.of();
    }

    /** This host's membership; empty if it has none. For weaved and weave-bench only. */
    @SuppressWarnings("exports")
    default Optional<Membership> membership() {
        return Optional.empty();
    }

    /** Delays the reuse of freed addresses; always the same instance. */
    default Quarantine quarantine() {
        return Quarantine.NONE;
    }

    /**
     * Delays the use of ranges that another peer has left to this one, or that were this peer's in
     * a life that it has no state of. Always the same instance.
     */
    default Quarantine inheritanceQuarantine() {
        return Quarantine.NONE;
    }

    /** What this peer waits for before it may use the ranges of its name; empty if it may. */
    default Optional<String> hold() {
        return Optional.empty();
    }

    /** Sets what is run on the control loop when a {@link #hold} may have ended. */
    default void onHoldEnded(Runnable listener) {}

    /** Why the {@link #hold} will last until this peer is restarted; empty if it will not. */
    default Optional<String> exclusion() {
        return Optional.empty();
    }
}
