package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import weave.testkit.Seed;
import weave.testkit.Soak;

/** No address is allocated twice, on the in-memory mesh. */
class IpamHistoryTest {
    private static final int OPERATIONS_PER_HISTORY = 2_000;

    @Test
    void shouldAllocateNoAddressTwiceWhenHostsFailAndLoseTheirState() {
        run(Integer.getInteger("history.count", 5));
    }

    @Soak
    @Test
    @Timeout(3_600)
    void shouldAllocateNoAddressTwiceWhenThereAreAMillionOperations() {
        run(1_000_000 / OPERATIONS_PER_HISTORY);
    }

    private static void run(int histories) {
        long first = Seed.next(IpamHistoryTest.class);
        Map<String, Integer> counts = new TreeMap<>();
        for (int i = 1; i <= histories; i++) {
            new IpamHistory(first + i - 1)
                    .run(OPERATIONS_PER_HISTORY)
                    .forEach((kind, count) -> counts.merge(kind, count, Integer::sum));
            if (i % 50 == 0 || i == histories) {
                System.out.println(i + " of " + histories + " histories: " + counts);
            }
        }
        assertTrue(
                counts.get("configured") > histories * OPERATIONS_PER_HISTORY / 10,
                counts::toString);
    }
}
