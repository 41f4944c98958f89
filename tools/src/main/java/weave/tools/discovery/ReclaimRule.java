package weave.tools.discovery;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import weave.core.peer.PeerName;

/**
 * Decides whose ranges this peer takes over. All of this must hold, without a break, for the delay:
 *
 * <pre>
 *   the owner is unreachable
 *   every listed peer is reachable          so the owner is unlisted, whatever its address was
 *   most owners are reachable               so a minority in a partition takes nothing
 *   this peer is the first of those         so only one peer takes over
 * </pre>
 */
final class ReclaimRule {
    /** After a longer gap, as in a suspended process, nothing is known about the time between. */
    private static final Duration GAP_MAX = Duration.ofMinutes(1);

    private final PeerName self;
    private final Duration delay;
    private final Map<PeerName, Long> sinceNanos = new HashMap<>();
    private long observedNanos;

    /**
     * The ring's owners at one moment.
     *
     * @param isSettled whether the lists are current, all their peers are reachable, and no ring
     *     conflicts with ours
     */
    record View(Set<PeerName> reachable, Set<PeerName> unreachable, boolean isSettled) {}

    ReclaimRule(PeerName self, Duration delay) {
        this.self = self;
        this.delay = delay;
    }

    /** Records an observation, and returns the owners that are due, ascending. */
    List<PeerName> observe(View view, long nowNanos) {
        boolean isOurTurn =
                view.isSettled()
                        && view.reachable().size() > view.unreachable().size()
                        && Collections.min(view.reachable()).equals(self);
        if (nowNanos - observedNanos > GAP_MAX.toNanos()) {
            sinceNanos.clear();
        }
        observedNanos = nowNanos;
        Set<PeerName> candidates = isOurTurn ? new TreeSet<>(view.unreachable()) : Set.of();
        sinceNanos.keySet().retainAll(candidates);
        candidates.forEach(owner -> sinceNanos.putIfAbsent(owner, nowNanos));
        return candidates.stream().filter(owner -> isDue(owner, nowNanos)).toList();
    }

    private boolean isDue(PeerName owner, long nowNanos) {
        return Duration.ofNanos(nowNanos - sinceNanos.get(owner)).compareTo(delay) >= 0;
    }

    /** Restarts the delay of a peer that was reachable between two observations. */
    void seen(PeerName peer) {
        sinceNanos.remove(peer);
    }
}
