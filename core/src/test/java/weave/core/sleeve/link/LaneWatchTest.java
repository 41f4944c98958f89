package weave.core.sleeve.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import weave.testkit.Seed;

/** The watch against a simulated network, in steps of 10 ms. */
class LaneWatchTest implements LaneWatch.Actions {
    private static final int LANES = 8;
    private static final int ALL = 0b1111_1110;
    private static final int PAYLOAD = 1472;
    private static final int DATA = 1450;

    private final LaneWatch watch = new LaneWatch(this, LANES);

    /** The longest datagram that each lane's path carries. */
    private final int[] widths = new int[LANES];

    private final int[] sent = new int[LANES];
    private final int[] arrived = new int[LANES];
    private int payload = PAYLOAD;
    private long nowNanos;
    private long traffic;
    private int requests;
    private int probes;
    private boolean isBusy = true;
    private boolean losesProbes;
    private boolean responds = true;
    private boolean hasNat;
    private boolean refuses;
    private boolean hasStalled;
    private boolean arePortsRefused;

    /** The width of a lane's path from a new port; {@code null} if the port makes no difference. */
    private IntSupplier newWidth;

    /** Whether all lanes fail once a probe has been refused, as with connlimit. */
    private boolean failsAllWhenFull;

    LaneWatchTest() {
        Arrays.fill(widths, PAYLOAD);
    }

    @Test
    void shouldUseExactlyTheWideLanesWhenPathsChangeAtRandom() {
        Random random = new Random(Seed.next(LaneWatchTest.class));
        for (int round = 0; round < 100; round++) {
            int wide = 0;
            for (int lane = 1; lane < LANES; lane++) {
                widths[lane] = new int[] {0, 1200, PAYLOAD, 9000}[random.nextInt(4)];
                wide |= widths[lane] >= PAYLOAD ? 1 << lane : 0;
            }

            run(2000);
            assertEquals(0, watch.usable() & ~wide, "a broken lane is in use");
            run(310_000);
            assertEquals(wide, watch.usable());
        }
    }

    @Test
    void shouldKeepLanesWhenOverloadDropsOnlyTheirProbes() {
        run(1000);
        losesProbes = true;
        run(60_000);

        assertEquals(ALL, watch.usable());
    }

    @Test
    void shouldProveLanesAnewWhenThePathsMtuGrows() {
        run(1000);
        payload = 8972;
        widths[3] = payload;
        run(10);
        assertEquals(0, watch.usable() & ~(1 << 3));
        run(2000);

        assertEquals(1 << 3, watch.usable());
    }

    @Test
    void shouldSendNoProbeWhenThereIsNat() {
        hasNat = true;
        run(100_000);

        assertEquals(0, probes);
        assertTrue(watch.isBehindNat());
    }

    @Test
    void shouldDropAllLanesUntilReportsReturnWhenTheyStop() {
        run(1000);
        responds = false;
        run(2600);
        assertEquals(0, watch.usable());
        responds = true;
        run(1000);

        assertEquals(ALL, watch.usable());
    }

    @Test
    void shouldWithdrawLanesAndThenReportTheStallWhenTimelyReportsStop() {
        run(1000);
        responds = false;
        run(1600);
        assertEquals(0, watch.usable());
        run(3000);
        assertFalse(hasStalled);
        run(1000);

        assertTrue(hasStalled);
    }

    @Test
    void shouldReportNoStallWhenReportsAreOftenLate() {
        for (int i = 0; i < 10; i++) {
            responds = true;
            run(1000);
            responds = false;
            run(4000);
        }

        assertFalse(hasStalled);
    }

    @Test
    void shouldReportNoStallWhenItBeganBeforeAnyLaneWasOpened() {
        responds = false;
        run(20_000);

        assertFalse(hasStalled);
    }

    @Test
    void shouldSendNoProbeWhenTheNeighbourRefusesLanes() {
        refuses = true;
        run(100_000);

        assertEquals(0, probes);
        assertTrue(watch.isRefused());
        assertFalse(watch.isBehindNat());
    }

    @Test
    void shouldReportALimitWhenSomeLanesWorkAndNoNewPortDoes() {
        run(1000);
        Arrays.fill(widths, 3, LANES, 0);
        run(4000);
        assertFalse(arePortsRefused);
        run(20_000);

        assertTrue(arePortsRefused);
    }

    @Test
    void shouldReportALimitWhenTheFirstRefusedPortBreaksAllLanes() {
        Arrays.fill(widths, 3, LANES, 0);
        failsAllWhenFull = true;
        run(2000);

        assertTrue(arePortsRefused);
    }

    @Test
    void shouldReportNoLimitWhenEveryOtherNewPortWorks() {
        int[] ports = {0};
        newWidth = () -> ports[0]++ % 2 * PAYLOAD;
        run(1000);
        Arrays.fill(widths, 3, LANES, 0);
        run(600_000);

        assertEquals(ALL, watch.usable());
        assertFalse(arePortsRefused);
    }

    @Test
    void shouldReportNoLimitWhenAFilterBlocksAllLanes() {
        run(1000);
        Arrays.fill(widths, 0);
        run(600_000);

        assertTrue(watch.hasLostAll());
        assertFalse(arePortsRefused);
    }

    @Test
    void shouldHaveNoTimerWhenThereIsNoTraffic() {
        run(1000);
        isBusy = false;
        run(2000);

        assertEquals(Deadline.NEVER, watch.deadlineNanos());
        assertEquals(ALL, watch.usable());
    }

    @Test
    void shouldUseNoLaneWhenReportsAreUnrequestedOrMalformed() {
        Random random = new Random(Seed.next(LaneWatchTest.class));
        byte[] full = new byte[2 * (LANES - 1)];
        Arrays.fill(full, (byte) -1);
        watch.report(full, nowNanos);
        responds = false;
        for (int i = 0; i < 1000; i++) {
            run(50);
            byte[] junk = new byte[2 * random.nextInt(20) + 1];
            random.nextBytes(junk);
            watch.report(junk, nowNanos);
        }

        assertEquals(0, watch.usable());
    }

    private void run(int millis) {
        for (int step = 0; step < millis / 10; step++) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(10);
            if (isBusy) {
                sendTraffic();
            }
            for (; responds && requests > 0; requests--) {
                byte[] report = refuses ? LaneControl.refusal() : LaneControl.report(arrived);
                Arrays.fill(arrived, 0);
                watch.report(hasNat ? new byte[0] : report, nowNanos);
            }
            watch.want(true, payload, nowNanos);
            watch.onTimer(nowNanos);
        }
    }

    private void sendTraffic() {
        traffic++;
        for (int lane = 1; lane < LANES; lane++) {
            if ((watch.usable() & 1 << lane) != 0) {
                sent[lane] = DATA;
                carry(lane, DATA);
                carry(lane, 100);
            }
        }
    }

    private void carry(int lane, int length) {
        if (length <= widths[lane]) {
            arrived[lane] = Math.max(arrived[lane], length);
        }
    }

    @Override
    public void request() {
        requests++;
    }

    @Override
    public int probe(int lanes) {
        for (int lane = 1; lane < LANES; lane++) {
            if ((lanes & 1 << lane) != 0) {
                probes++;
                carry(lane, losesProbes ? 0 : payload);
            }
        }
        if (failsAllWhenFull) {
            Arrays.fill(widths, 0);
        }
        return lanes;
    }

    @Override
    public int[] takeLongestSent() {
        int[] longest = sent.clone();
        Arrays.fill(sent, 0);
        return longest;
    }

    @Override
    public void failed(int lanes) {
        for (int lane = 1; lane < LANES && newWidth != null; lane++) {
            if ((lanes & 1 << lane) != 0) {
                widths[lane] = newWidth.getAsInt();
            }
        }
    }

    @Override
    public void reportsStalled() {
        hasStalled = true;
    }

    @Override
    public void newPortsRefused() {
        arePortsRefused = true;
    }

    @Override
    public long trafficSent() {
        return traffic;
    }
}
