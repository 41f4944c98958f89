package weave.gossip.ipam;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import weave.core.peer.PeerName;

/**
 * The owners of our ring and our own entries in it. Every event needs them, and most events change
 * few entries or none, so they are updated from the difference between two rings.
 */
final class RingIndex {
    private final Map<PeerName, Integer> entryCounts = new HashMap<>();
    private List<RingEntry> entries = List.of();
    private int[] ownIndexes = {};

    /** Moves on to the same peer's next ring; returns the peers that no longer own an entry. */
    Set<PeerName> follow(Ring ring) {
        List<RingEntry> next = ring.entries();
        IntStream.Builder own = IntStream.builder();
        Set<PeerName> former = new HashSet<>();
        int nextOwn = 0;
        int here = 0;
        int there = 0;
        while (here < entries.size() || there < next.size()) {
            RingEntry old = here < entries.size() ? entries.get(here) : null;
            RingEntry now = there < next.size() ? next.get(there) : null;
            boolean wasOwn = nextOwn < ownIndexes.length && ownIndexes[nextOwn] == here;
            if (!wasOwn && Objects.equals(old, now)) {
                here++;
                there++;
            } else if (now == null || old != null && old.token() <= now.token()) {
                entryCounts.compute(old.peer(), (_, count) -> count == 1 ? null : count - 1);
                former.add(old.peer());
                nextOwn += wasOwn ? 1 : 0;
                here++;
            } else {
                entryCounts.merge(now.peer(), 1, Integer::sum);
                if (now.peer().equals(ring.self())) {
                    own.add(there);
                }
                there++;
            }
        }
        entries = next;
        ownIndexes = own.build().toArray();
        former.removeIf(entryCounts::containsKey);
        return former;
    }

    /** A live view. */
    Set<PeerName> owners() {
        return Collections.unmodifiableSet(entryCounts.keySet());
    }

    /** The indexes of our entries, ascending. Not to be modified. */
    int[] ownIndexes() {
        return ownIndexes;
    }
}
