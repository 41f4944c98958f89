package weave.tools.tune;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Random;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PathMtuSearchTest {
    private static PathMtuSearch.Result search(IntPredicate isAnswered, Duration limit) {
        return PathMtuSearch.run(
                (length, _) -> isAnswered.test(length), 9000, System.nanoTime() + limit.toNanos());
    }

    @Test
    void shouldFindTheLimitAndNeverExceedItWhenProbesAreLostByChance() {
        Random random = new Random(1);
        int found = 0;
        for (int i = 0; i < 1000; i++) {
            int mtu = 10 * random.nextInt(58, 901);
            int tag = random.nextBoolean() ? 4 : 0;
            PathMtuSearch.Result result =
                    search(
                            length -> length <= mtu + tag && random.nextInt(50) > 0,
                            Duration.ofMinutes(1));
            assertTrue(result.mtu() <= mtu, mtu + ": " + result);
            found += result.mtu() == mtu && result.isExact() ? 1 : 0;
        }
        assertTrue(found >= 995, "found " + found);
    }

    @ParameterizedTest
    @CsvSource({"1500, true", "9000, true", "4321, false"})
    void shouldClaimALimitOnlyIfItIsOneWhenThePeerAnswersSixTimes(int mtu, boolean isExact) {
        int[] answers = {6};

        PathMtuSearch.Result result =
                search(length -> length <= mtu && answers[0]-- > 0, Duration.ofMillis(500));

        assertEquals(isExact, result.isExact());
        assertTrue(isExact ? result.mtu() == mtu : result.mtu() <= mtu, result::toString);
    }
}
