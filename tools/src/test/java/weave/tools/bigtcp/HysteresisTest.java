package weave.tools.bigtcp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HysteresisTest {
    private static final GsoSizes BIG = new GsoSizes(196_608, 196_608);

    private final Hysteresis hysteresis = new Hysteresis(GsoSizes.DEFAULT);
    private long seconds;

    @Test
    void shouldLowerAtOnceAndWaitLongerEachTimeWhenAPathFlaps() {
        List<Long> waits =
                Stream.generate(
                                () -> {
                                    long waited = secondsUntilRaised();
                                    assertEquals(GsoSizes.DEFAULT, follow(GsoSizes.DEFAULT));
                                    return waited;
                                })
                        .limit(8)
                        .toList();

        assertEquals(List.of(3L, 10L, 20L, 40L, 80L, 160L, 300L, 300L), waits);
    }

    @Test
    void shouldForgetEarlierFallBacksWhenThePathsHaveBeenStable() {
        for (int i = 0; i < 3; i++) {
            secondsUntilRaised();
            follow(GsoSizes.DEFAULT);
        }
        secondsUntilRaised();
        seconds += 3600;
        follow(GsoSizes.DEFAULT);

        assertEquals(10, secondsUntilRaised());
    }

    @Test
    void shouldStartWaitingAnewWhenAPathFailsBeforeTheRaise() {
        follow(BIG);
        seconds += 2;
        follow(GsoSizes.DEFAULT);

        assertEquals(3, secondsUntilRaised());
    }

    private GsoSizes follow(GsoSizes allowed) {
        return hysteresis.follow(allowed, TimeUnit.SECONDS.toNanos(seconds));
    }

    private long secondsUntilRaised() {
        long start = seconds;
        while (!follow(BIG).isRaised()) {
            seconds++;
        }
        return seconds - start;
    }
}
