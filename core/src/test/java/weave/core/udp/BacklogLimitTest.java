package weave.core.udp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A link in virtual time, which is offered a batch of frames every millisecond. */
class BacklogLimitTest {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int BYTES_PER_MBIT = 125;
    private static final int GSO_FRAME = 65_000;

    private final BacklogLimit limit = new BacklogLimit();
    private long nowNanos;
    private int backlog;

    /** The outcome of a period: the longest queue, and bytes sent and dropped. */
    private record Period(int backlogMax, long drained, long dropped) {}

    private Period run(int millis, int linkMbit, int offeredMbit, int frameLength) {
        int backlogMax = 0;
        long drained = 0;
        long dropped = 0;
        long offered = 0;
        for (int i = 0; i < millis; i++) {
            nowNanos += STEP_NANOS;
            int sent = Math.min(backlog, linkMbit * BYTES_PER_MBIT);
            backlog -= sent;
            drained += sent;
            offered += (long) offeredMbit * BYTES_PER_MBIT;
            if (offered >= frameLength) {
                limit.beforeSend(backlog, nowNanos);
                for (; offered >= frameLength; offered -= frameLength) {
                    boolean isAdmitted = limit.admit(frameLength);
                    backlog += isAdmitted ? frameLength : 0;
                    dropped += isAdmitted ? 0 : frameLength;
                }
                limit.afterSend(backlog, nowNanos);
            }
            backlogMax = Math.max(backlogMax, backlog);
        }
        return new Period(backlogMax, drained, dropped);
    }

    @ParameterizedTest
    @CsvSource({"1,6,1300", "10,60,1300", "10,1000,1300", "10,60,65000", "1000,5000,65000"})
    void shouldKeepTheLinkFullAndTheQueueShortWhenOverloaded(int link, int offered, int length) {
        run(2_000, link, offered, length);

        Period steady = run(5_000, link, offered, length);

        int millis = steady.backlogMax / (link * BYTES_PER_MBIT);
        assertTrue(millis <= 100, millis + " ms of queue");
        assertTrue(steady.drained >= 0.97 * 5_000 * link * BYTES_PER_MBIT, steady.toString());
    }

    @Test
    void shouldDropNothingWhenBurstsDrainQuickly() {
        for (int i = 0; i < 200; i++) {
            assertEquals(0, run(2, 10_000, 40_000, GSO_FRAME).dropped);
            assertEquals(0, run(20, 10_000, 1_000, GSO_FRAME).dropped);
        }
    }

    @Test
    void shouldLiftTheLimitWhenTheLinkBecomesFast() {
        assertTrue(run(2_000, 1, 60, 1_300).dropped > 0);
        run(20, 10_000, 5_000, GSO_FRAME);

        assertEquals(0, run(1_000, 10_000, 5_000, GSO_FRAME).dropped);
    }

    @Test
    void shouldShortenTheQueueWhenTheLinkBecomesSlow() {
        run(2_000, 100, 200, 1_300);
        run(2_000, 10, 200, 1_300);

        assertTrue(run(1_000, 10, 200, 1_300).backlogMax <= 100 * 10 * BYTES_PER_MBIT);
    }
}
