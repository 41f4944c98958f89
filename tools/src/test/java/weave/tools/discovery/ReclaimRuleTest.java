package weave.tools.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.tools.discovery.ReclaimRule.View;

class ReclaimRuleTest {
    private static final Duration DELAY = Duration.ofMinutes(10);
    private static final PeerName A = new PeerName(1);
    private static final PeerName B = new PeerName(2);
    private static final PeerName C = new PeerName(3);
    private static final PeerName D = new PeerName(4);
    private static final View GONE = new View(Set.of(B, C), Set.of(D), true);

    private final ReclaimRule rule = new ReclaimRule(B, DELAY);
    private long nowNanos;

    /** Observes once a minute; returns all owners that were due. */
    private Set<PeerName> observe(View view, int times) {
        Set<PeerName> due = new HashSet<>();
        for (int i = 0; i < times; i++) {
            nowNanos += Duration.ofMinutes(1).toNanos();
            due.addAll(rule.observe(view, nowNanos));
        }
        return due;
    }

    private void assertWholeDelayRemains() {
        assertEquals(Set.of(), observe(GONE, 10));
        assertEquals(Set.of(D), observe(GONE, 1));
    }

    @Test
    void shouldTakeNothingAndRestartTheDelayWhenAConditionFails() {
        List<View> failing =
                List.of(
                        new View(Set.of(B, C), Set.of(D), false),
                        new View(Set.of(B, C, D), Set.of(), true),
                        new View(Set.of(B), Set.of(C, D), true),
                        new View(Set.of(B, C), Set.of(A, D), true),
                        new View(Set.of(A, B, C), Set.of(D), true),
                        new View(Set.of(C, A), Set.of(D), true),
                        new View(Set.of(), Set.of(), true));
        assertWholeDelayRemains();
        for (View view : failing) {
            assertEquals(Set.of(), observe(view, 20), view.toString());
            assertWholeDelayRemains();
        }
    }

    @Test
    void shouldRestartTheDelayWhenTheOwnerWasBrieflyBack() {
        assertEquals(Set.of(), observe(GONE, 9));
        rule.seen(D);
        assertWholeDelayRemains();
    }

    @Test
    void shouldRestartTheDelayWhenTheProcessWasSuspended() {
        assertEquals(Set.of(), observe(GONE, 1));
        nowNanos += DELAY.toNanos();
        assertWholeDelayRemains();
    }

    @Test
    void shouldHaveOneTakerAtMostWhenTheOwnersAreSplitInAnyWay() {
        List<PeerName> owners = List.of(A, B, C, D, new PeerName(5), new PeerName(6));
        for (int split = 0; split < 1 << owners.size(); split++) {
            List<Set<PeerName>> sides = List.of(new HashSet<>(), new HashSet<>());
            for (int i = 0; i < owners.size(); i++) {
                sides.get((split >> i) & 1).add(owners.get(i));
            }
            int takers = 0;
            for (PeerName self : owners) {
                int side = sides.getFirst().contains(self) ? 0 : 1;
                View view = new View(sides.get(side), sides.get(1 - side), true);
                takers += new ReclaimRule(self, Duration.ZERO).observe(view, 0).isEmpty() ? 0 : 1;
            }
            assertEquals(sides.getFirst().size() % 3 == 0 ? 0 : 1, takers, sides.toString());
        }
    }
}
