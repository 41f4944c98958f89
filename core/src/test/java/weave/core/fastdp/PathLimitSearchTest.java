package weave.core.fastdp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Seed;

/** The search on a simulated path, in virtual time. */
final class PathLimitSearchTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final Random random = new Random(Seed.next(PathLimitSearchTest.class));
    private final List<Integer> results = new ArrayList<>();
    private final PathLimitSearch search = new PathLimitSearch(this::send, results::add);
    private long now;
    private long roundTrip = SECOND / 1000;
    private int carried;
    private double loss;
    private int sent;
    private int longest;

    /** The reports that are under way, by their time of arrival. */
    private final TreeMap<Long, Integer> reports = new TreeMap<>();

    private void send(int length) {
        sent++;
        if (length - 14 > carried || random.nextDouble() < loss) {
            return;
        }
        if (length == FastHeartbeat.LENGTH_REPORT_REQUEST) {
            reports.put(now + roundTrip, longest);
            longest = 0;
        } else {
            longest = Math.max(longest, length - 14);
        }
    }

    private void run(long nanos) {
        long end = now + nanos;
        while (now < end) {
            long report = reports.isEmpty() ? end : reports.firstKey();
            now = Math.max(now, Math.min(end, Math.min(report, search.deadlineNanos())));
            if (!reports.isEmpty() && report <= now) {
                search.reported(reports.pollFirstEntry().getValue(), now);
            }
            search.onTimer(now);
        }
    }

    @Test
    void shouldSendOneProbeAndThenNothingWhenThePathIsWide() {
        carried = 9000;
        search.start(8898, now);
        run(600 * SECOND);

        assertEquals(List.of(8898), results);
        assertEquals(2, sent);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100, 700})
    void shouldFindEachLimitExactlyWhenThePathChanges(int roundTripMillis) {
        roundTrip = TimeUnit.MILLISECONDS.toNanos(roundTripMillis);
        for (int round = 0; round < 200; round++) {
            carried = random.nextInt(PathLimitSearch.FLOOR, 9000);
            int ceiling = random.nextInt(1280, 9000);
            search.start(ceiling, now);
            run(SECOND + 40 * roundTrip);

            assertEquals(Math.min(carried, ceiling), results.getLast());
        }
    }

    @Test
    void shouldRaiseTheLimitByItselfWhenThePathWidens() {
        carried = 1450;
        search.start(8898, now);
        run(60 * SECOND);
        carried = 8450;
        run(10 * SECOND);

        assertEquals(List.of(1450, 8450), results);
    }

    @Test
    void shouldConcludeNothingWhenThePathIsDown() {
        search.start(8898, now);
        run(60 * SECOND);
        assertEquals(List.of(), results);

        carried = 1450;
        run(10 * SECOND);
        assertEquals(List.of(1450), results);
    }

    @Test
    void shouldKeepAWidePathWhenATenthOfAllPacketsIsLost() {
        carried = 9000;
        loss = 0.1;
        for (int round = 0; round < 500; round++) {
            search.start(1376, now);
            run(10 * SECOND);
        }

        assertEquals(Set.of(1376), Set.copyOf(results));
    }
}
