package weave.gossip.ipam;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import weave.core.peer.PeerName;

/**
 * The rings that contradict ours, by the peers that have told them. The rings themselves are kept,
 * because a repair needs them. A conflict ends no connection, but disputed ranges are held back
 * until it is settled whose they are.
 */
final class Conflicts {
    /**
     * The most peers whose conflicts are kept, far more than any mesh has. Further ones would tell
     * nothing new.
     */
    private static final int TELLERS_MAX = 4096;

    private final Map<PeerName, Conflict> byTeller = new LinkedHashMap<>();
    private final Map<PeerName, Ring> rings = new LinkedHashMap<>();
    private long version;

    /** A number that grows with every change. */
    long version() {
        return version;
    }

    /**
     * Forgets the conflict with a peer whose ring agrees with ours now; returns whether there was
     * one.
     */
    boolean settled(PeerName teller) {
        version += rings.remove(teller) == null ? 0 : 1;
        return byTeller.remove(teller) != null;
    }

    /** Notes that a peer's ring does not agree with ours; returns whether that is news. */
    boolean noted(Conflict conflict, Ring theirs) {
        PeerName teller = conflict.teller();
        Conflict before = byTeller.get(teller);
        if (before == null && byTeller.size() >= TELLERS_MAX) {
            return false;
        }
        long since = before == null ? conflict.sinceSeconds() : before.sinceSeconds();
        version++;
        rings.put(teller, theirs);
        byTeller.put(teller, new Conflict(teller, conflict.reason(), conflict.disputes(), since));
        return before == null || !before.disputes().equals(conflict.disputes());
    }

    /** Forgets conflicts with peers that are gone, unless something is held back for them. */
    void forgetGone(Predicate<PeerName> isGone) {
        byTeller.entrySet()
                .removeIf(e -> e.getValue().disputes().isEmpty() && isGone.test(e.getKey()));
        version += rings.keySet().retainAll(byTeller.keySet()) ? 1 : 0;
    }

    void clear() {
        version++;
        byTeller.clear();
        rings.clear();
    }

    List<Conflict> all() {
        return List.copyOf(byTeller.values());
    }

    /** The ring that a peer told last, if it contradicts ours. */
    Optional<Ring> ringOf(PeerName teller) {
        return Optional.ofNullable(rings.get(teller));
    }
}
