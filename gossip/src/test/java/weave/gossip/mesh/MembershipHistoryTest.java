package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.testkit.Seed;
import weave.testkit.Soak;

/** Hosts agree on the members and keep revoked ones out, on the in-memory mesh. */
class MembershipHistoryTest {
    private static final int OPERATIONS_PER_HISTORY = 80;

    @Test
    void shouldAgreeWithTheModelWhenHostsJoinAreRevokedAndLoseTheirState() {
        run(Integer.getInteger("history.count", 4));
    }

    @Soak
    @Test
    @Timeout(3_600)
    void shouldAgreeWithTheModelWhenThereAreManyHistories() {
        Map<String, Integer> counts = run(Seed.rounds(300));

        List<String> rare = List.of("circle of 2", "circle of 3", "retroactive", "expired", "used");
        assertTrue(counts.keySet().containsAll(rare), counts::toString);
    }

    private static Map<String, Integer> run(int histories) {
        long first = Seed.next(MembershipHistoryTest.class);
        Map<String, Integer> counts = new TreeMap<>();
        for (int i = 0; i < histories; i++) {
            new MembershipHistory(first + i)
                    .run(OPERATIONS_PER_HISTORY)
                    .forEach((kind, count) -> counts.merge(kind, count, Integer::sum));
        }
        System.out.println(histories + " histories: " + counts);
        assertTrue(counts.get("probes") > 100 * histories, counts::toString);
        return counts;
    }
}
