package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.testkit.Seed;
import weave.testkit.Soak;

/**
 * On the in-memory mesh, no address is allocated twice, revoked hosts stay out, a refused request
 * changes nothing, and a successful one has its effect.
 */
class NetworkHistoryTest {
    @Test
    void shouldKeepTheGuaranteesWhenHostsJoinLeaveFailAndLoseTheirState() {
        run(Integer.getInteger("history.count", 6));
    }

    @Soak
    @Test
    @Timeout(3_600)
    void shouldKeepTheGuaranteesWhenThereAreManyHistories() {
        Map<String, Integer> counts = run(Seed.rounds(800));

        List<String> rare =
                List.of(
                        "circle of 2",
                        "circle of 3",
                        "retroactive",
                        "join failed: expired",
                        "join failed: used");
        assertTrue(counts.keySet().containsAll(rare), counts::toString);
    }

    private static Map<String, Integer> run(int histories) {
        long first = Seed.next(NetworkHistoryTest.class);
        Map<String, Integer> counts = new TreeMap<>();
        for (int i = 0; i < histories; i++) {
            new NetworkHistory(first + i)
                    .run()
                    .forEach((kind, count) -> counts.merge(kind, count, Integer::sum));
        }
        System.out.println(histories + " histories: " + counts);
        return counts;
    }
}
