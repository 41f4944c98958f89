package weave.bench.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class PercentilesTest {
    private final Percentiles percentiles = new Percentiles("latency");
    private final Figures figures = new Figures();

    /** Answered pings take 38 µs each way, and lost ones are given up after 200 ms. */
    private static PingPong.Trips trips(int answered, int lost) {
        PingPong.Trips trips =
                new PingPong.Trips(new Histogram(1L << 34, 3), new Histogram(1L << 34, 3));
        trips.answered().recordValueWithCount(76_000, answered);
        trips.unanswered().recordValueWithCount(200_000_000, lost);
        return trips;
    }

    private Map<String, Long> values() {
        return figures.values().entrySet().stream()
                .collect(
                        Collectors.toMap(
                                one -> one.getKey().name(), one -> Math.round(one.getValue())));
    }

    @Test
    void shouldReportLossAndNoDelayWhenPingsAreLost() {
        percentiles.put(trips(96, 4), figures);

        assertEquals(38, values().get("latency-p99.9"));
        assertEquals(4, values().get("latency-lost"));
        assertEquals(96, figures.latencies().get("latency").getTotalCount());
    }

    @Test
    void shouldReportOnlyLossWhenNoPingIsAnswered() {
        percentiles.put(trips(0, 5), figures);

        assertEquals(Map.of("latency-lost", 100L), values());
    }

    @Test
    void shouldNotFlatterACarrierWhenOnlyPercentilesAreCompared() {
        percentiles.putWithLossAsDelay(trips(96, 4), figures);

        assertTrue(values().get("latency-p99.9") > 90_000, values()::toString);
    }
}
