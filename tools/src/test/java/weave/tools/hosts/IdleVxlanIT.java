package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Alone;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/**
 * Two hosts with nothing to do but to know that the kernel's way between them works. Counts how
 * often threads wake, which others on the machine do not change, as they do processor time.
 */
@Alone
@Soak
@Privileged
class IdleVxlanIT extends IdleHosts {
    /** Heartbeats rest where nobody uses the way; most of this is what a JVM does for itself. */
    private static final double WAKES_PER_SECOND_MAX = 14;

    /** Two thirds are the JVM, what it has learned, and compiled code. */
    private static final long RESIDENT_KIB_MAX = 110 * 1024;

    private static final Duration WINDOW = Duration.ofSeconds(10);
    private static final int WINDOWS = 15;

    @RegisterExtension final Lab lab = Lab.vxlan();

    @Test
    void shouldWakeSeldomAndGiveMemoryBackWhenIdle() throws InterruptedException {
        connect(lab);
        one.awaitCarriedBy("fastdp", two);
        double wakes = growth(one::wakes, "wakes", WINDOW, WINDOWS, WAKES_PER_SECOND_MAX);
        assertTrue(wakes <= WAKES_PER_SECOND_MAX, wakes + " times a second");
        Await.until(
                () -> one.residentKib() + " KiB in memory",
                Host.SOON,
                () -> one.residentKib() <= RESIDENT_KIB_MAX);
    }
}
