package weave.tools.datapath;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.kernel.endpoint.ConnectionCounts;
import weave.kernel.endpoint.maps.TablePressure;
import weave.tools.support.log.CapturedLog;

final class ConnectionTableMonitorTest {
    private long now;
    private int counts;
    private TablePressure pressure = TablePressure.NONE;
    private final ConnectionTableMonitor monitor =
            new ConnectionTableMonitor(1, () -> now, index -> "port" + index);

    @Test
    void shouldCountEveryHalfMinuteWhenTheTableIsSmall() {
        runFor(Duration.ofMinutes(5), Duration.ZERO);

        assertEquals(10, counts);
    }

    @Test
    void shouldCountLessOftenWhenACountTakesSeconds() {
        runFor(Duration.ofMinutes(5), Duration.ofSeconds(5));

        assertEquals(3, counts);
    }

    @Test
    void shouldLogTheFindingOnceWhenConnectionsFindNoRoom() {
        pressure = new TablePressure(0, 0, 1, 0, 0, 0);
        try (CapturedLog log = new CapturedLog()) {
            runFor(Duration.ofMinutes(6), Duration.ZERO);

            List<String> lines = log.text().lines().toList();
            assertEquals(2, lines.size(), log.text());
            assertTrue(lines.getFirst().contains("were left to netfilter"), log.text());
            assertTrue(lines.getLast().endsWith("has room again"), log.text());
        }
    }

    private void runFor(Duration time, Duration perCount) {
        while (now < time.toNanos()) {
            monitor.update(
                    pressure,
                    () -> {
                        counts++;
                        now += perCount.toNanos();
                        return Optional.of(new ConnectionCounts(0, 0, 1024, 0, Map.of()));
                    });
            now += Duration.ofSeconds(2).toNanos();
        }
    }
}
