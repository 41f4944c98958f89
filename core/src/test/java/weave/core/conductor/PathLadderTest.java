package weave.core.conductor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.Test;
import weave.core.conductor.PathLadder.Step;

class PathLadderTest {
    private static final long SECOND = 1_000_000_000;

    private long now;

    private long secondsUntilRetry(PathLadder ladder) {
        long from = now;
        while (!ladder.retry(now)) {
            now += SECOND;
        }
        return (now - from) / SECOND;
    }

    @Test
    void shouldPassThePlainPathInBothDirectionsWhenThereIsOne() {
        PathLadder ladder = new PathLadder(true, 1);
        ladder.stepDown(now);
        assertEquals(Step.PLAIN, ladder.step());
        ladder.stepDown(now);
        assertEquals(Step.SLEEVE, ladder.step());
        assertEquals(30, secondsUntilRetry(ladder));
        assertEquals(Step.PLAIN, ladder.step());
        assertEquals(30, secondsUntilRetry(ladder));
        assertEquals(Step.FASTEST, ladder.step());
        assertFalse(ladder.retry(now + 10_000 * SECOND));
    }

    @Test
    void shouldBackOffWhenRetriesFailAndStartAgainWhenOneHasWorked() {
        PathLadder ladder = new PathLadder(false, 1);
        for (long expected : List.of(30, 60, 120, 240, 480, 960, 1_920, 1_920)) {
            ladder.stepDown(now);
            assertEquals(Step.SLEEVE, ladder.step());
            assertFalse(ladder.isPlain());
            assertEquals(expected, secondsUntilRetry(ladder));
        }
        now += 2_000 * SECOND;
        ladder.stepDown(now);
        assertEquals(30, secondsUntilRetry(ladder));
    }
}
