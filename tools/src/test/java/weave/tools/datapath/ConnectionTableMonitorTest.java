package weave.tools.datapath;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.kernel.policy.ConnectionCounts;
import weave.kernel.policy.TablePressure;

final class ConnectionTableMonitorTest {
    private long now;
    private int counts;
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

    private void runFor(Duration time, Duration perCount) {
        while (now < time.toNanos()) {
            monitor.update(
                    TablePressure.NONE,
                    () -> {
                        counts++;
                        now += perCount.toNanos();
                        return Optional.of(new ConnectionCounts(0, 0, 1024, 0, Map.of()));
                    });
            now += Duration.ofSeconds(2).toNanos();
        }
    }
}
