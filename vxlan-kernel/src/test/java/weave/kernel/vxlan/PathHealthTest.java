package weave.kernel.vxlan;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.api.Test;
import weave.kernel.vxlan.PathHealth.Response;

class PathHealthTest {
    private final PathHealth health = new PathHealth(false);

    private void record(Response response, int rounds) {
        for (int i = 0; i < rounds; i++) {
            health.record(response);
        }
    }

    @Test
    void shouldStepDownAndReturnWhenOnlyThePlainPathRespondsForAWhile() {
        record(Response.CURRENT, 1);
        record(Response.TRIAL, PathHealth.MISSES_MAX);
        assertTrue(health.isPlain());
        assertFalse(health.isLost());

        record(Response.CURRENT, 100);
        record(Response.TRIAL, PathHealth.TRIALS_NEEDED - 1);
        assertTrue(health.isPlain());
        record(Response.TRIAL, 1);
        assertFalse(health.isPlain());
    }

    @Test
    void shouldKeepTheBypassAndReportLossWhenNoPathResponds() {
        record(Response.CURRENT, 1);
        record(Response.NONE, PathHealth.MISSES_MAX);
        assertTrue(health.isLost());
        assertFalse(health.isPlain());
        assertFalse(health.isUndecided());

        record(Response.CURRENT, 1);
        assertFalse(health.isLost());
    }

    @Test
    void shouldWaitLongerWhenTheNeighbourHasNeverResponded() {
        record(Response.NONE, PathHealth.FIRST_MISSES_MAX - 1);
        assertFalse(health.isLost());
        record(Response.NONE, 1);
        assertTrue(health.isLost());
    }

    @Test
    void shouldNotFlapWhenATenthOfThePacketsIsLost() {
        Random random = new Random(1);
        for (int round = 0; round < 86_400; round++) {
            boolean isAnswered = random.nextDouble() < 0.81;
            boolean isTrialAnswered = health.wantsTrial() && random.nextDouble() < 0.81;
            Response otherwise = isTrialAnswered ? Response.TRIAL : Response.NONE;
            health.record(isAnswered ? Response.CURRENT : otherwise);
            assertFalse(health.isLost() || health.isPlain(), "round " + round);
        }
    }
}
