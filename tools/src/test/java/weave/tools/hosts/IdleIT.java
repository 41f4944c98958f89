package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Alone;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Two hosts with nothing to do. */
@Alone
@Soak
@Privileged
class IdleIT extends IdleHosts {
    // An idle daemon's share of one processor is 1 %, while others are running tests on the
    // machine.
    private static final double MILLIS_PER_SECOND_MAX = 10;
    private static final Duration WINDOW = Duration.ofSeconds(20);
    private static final int WINDOWS = 5;

    @RegisterExtension final Lab lab = Lab.sleeve();

    @Test
    void shouldCostNoProcessorTimeWhenIdle() throws InterruptedException {
        connect(lab);
        lab.container(one).awaitReaches(lab.container(two), Host.SOON);
        double millis =
                growth(one::cpuMillis, "ms of a processor", WINDOW, WINDOWS, MILLIS_PER_SECOND_MAX);
        assertTrue(millis <= MILLIS_PER_SECOND_MAX, millis + " ms of a processor a second");
    }
}
