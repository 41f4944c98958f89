package weave.gossip.ipam;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Recovery.Yielded;

/**
 * Saves which of our ranges another owner in the ring allocates from, as it does while the two
 * rings conflict. Its record stops counting when it becomes unreachable, and a restart loses the
 * record, but beyond a partition that peer keeps allocating. The ranges stay held back until it
 * publishes a record without them, or is removed from the ring.
 */
final class YieldedRanges {
    private final Estate estate;

    /** The peers that were reachable without a current record at the last tick. */
    private Set<PeerName> silent = Set.of();

    YieldedRanges(Estate estate) {
        this.estate = estate;
    }

    /** The saved ranges that no current record replaces. */
    static List<Yielded> inForce(Estate estate) {
        return estate.recovery().yielded().stream()
                .filter(one -> estate.owners().contains(one.peer()))
                .filter(one -> !hasCurrentRecord(estate, one.peer()))
                .toList();
    }

    /** Called after every event. */
    void update() {
        if (estate.recovery().yielded().isEmpty() && estate.restrictions().contested().isEmpty()) {
            return;
        }
        List<Yielded> all = new ArrayList<>(estate.recovery().yielded());
        all.removeIf(one -> isInContact(one.peer()) || !estate.owners().contains(one.peer()));
        estate.restrictions()
                .contested()
                .forEach((peer, ranges) -> {
                    if (isInContact(peer) && estate.owners().contains(peer)) {
                        all.add(new Yielded(peer, ranges.ranges()));
                    }
                });
        if (!Set.copyOf(all).equals(Set.copyOf(estate.recovery().yielded()))) {
            estate.recovery(estate.recovery().yielding(all));
        }
    }

    /** Forgets the peers that now run a router without records; their rings decide. */
    void tick() {
        Set<PeerName> before = silent;
        silent = new HashSet<>();
        inForce(estate).stream()
                .map(Yielded::peer)
                .filter(estate.mesh()::isReachable)
                .forEach(silent::add);
        List<Yielded> kept = new ArrayList<>(estate.recovery().yielded());
        kept.removeIf(one -> before.contains(one.peer()) && silent.contains(one.peer()));
        estate.recovery(estate.recovery().yielding(kept));
    }

    private boolean isInContact(PeerName peer) {
        return estate.mesh().isReachable(peer) && hasCurrentRecord(estate, peer);
    }

    private static boolean hasCurrentRecord(Estate estate, PeerName peer) {
        return estate.others().of(peer).isPresent() && estate.others().allocates(peer);
    }
}
