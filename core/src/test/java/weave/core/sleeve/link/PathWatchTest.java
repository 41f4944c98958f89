package weave.core.sleeve.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import weave.core.sleeve.SleeveLayout;
import weave.core.sleeve.SpecialFrame;

/** A link over a path that drops what is too long without a word, while long datagrams travel. */
final class PathWatchTest {
    private static final int LINK_MTU = 1_500;
    private static final int OVERHEAD = SleeveLayout.totalOverhead(false);
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Path path = new Path();
    private final SleeveLink link =
            new SleeveLink(path, 1, new InetSocketAddress("192.0.2.1", 6783), false, 0, 1);
    private long nowNanos;

    /** The kernel knows the MTU of our link only; what is behind it answers after a round trip. */
    private final class Path implements SleeveLinkActions {
        private final Deque<long[]> answers = new ArrayDeque<>();
        private int mtu = LINK_MTU;
        private int reported = LINK_MTU;
        private int lowestInnerMtu = Integer.MAX_VALUE;
        private long roundTripNanos = TimeUnit.MILLISECONDS.toNanos(5);
        private boolean refused;
        private boolean awaited = true;
        private int probes;

        @Override
        public void sendProbe(int frameLength) {
            probes++;
            int packet = frameLength - SpecialFrame.HEADER_LENGTH + OVERHEAD;
            if (packet > LINK_MTU) {
                refused = true;
            } else if (packet <= mtu) {
                answers.add(new long[] {nowNanos + roundTripNanos, packet - OVERHEAD});
            }
        }

        @Override
        public int reportedPathMtu() {
            return reported;
        }

        @Override
        public void awaitLongDatagram() {
            awaited = true;
        }

        @Override
        public void sendHeartbeat() {}

        @Override
        public void sendFragmentationTest() {}

        @Override
        public void sendControl(int tag, byte[] payload) {}

        @Override
        public void established() {}

        @Override
        public void failed(String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public void remoteAddress(InetSocketAddress address) {}

        @Override
        public void mtuChanged(int innerMtu, int maxPayload) {
            lowestInnerMtu = Math.min(lowestInnerMtu, innerMtu);
        }

        @Override
        public void fragmentationWorks(boolean works) {}
    }

    private void establish() {
        link.confirm(nowNanos);
        link.control(SleeveControl.HEARTBEAT_RECEIVED, new byte[0], nowNanos);
        pass(3, true);
        assertEquals(LINK_MTU - OVERHEAD, link.innerMtu());
    }

    /** Lets time pass, with heartbeats, and with or without long datagrams. */
    private void pass(double seconds, boolean hasTraffic) {
        long endNanos = nowNanos + (long) (seconds * 1e9);
        for (; nowNanos < endNanos; nowNanos += STEP_NANOS) {
            link.heartbeatReceived(1, link.remoteAddress(), nowNanos);
            if (path.refused) {
                path.refused = false;
                link.pathMtu(LINK_MTU, nowNanos);
            }
            while (!path.answers.isEmpty() && path.answers.peek()[0] <= nowNanos) {
                int mtu = (int) path.answers.poll()[1];
                link.control(
                        SleeveControl.PROBE_RECEIVED, SleeveControl.probeReceived(mtu), nowNanos);
            }
            if (hasTraffic && path.awaited) {
                path.awaited = false;
                link.longDatagramSent(nowNanos);
            }
            link.onTimer(nowNanos);
        }
    }

    @Test
    void shouldKeepTheMtuWhenTheKernelReportsThatOfAnotherPath() {
        path.reported = 1_376;
        path.roundTripNanos = TimeUnit.MILLISECONDS.toNanos(400);
        establish();
        pass(30, true);
        assertEquals(LINK_MTU - OVERHEAD, path.lowestInnerMtu);
    }

    @Test
    void shouldFollowAtTheNextCheckWhenARouterReportsANarrowerPath() {
        establish();
        path.mtu = 1_380;
        path.reported = 1_380;
        pass(2.2, true);
        assertEquals(1_380 - OVERHEAD, link.innerMtu());
    }

    @Test
    void shouldFollowTheReportWhenNoLongDatagramsLeave() {
        establish();
        pass(3, false);
        path.mtu = 600;
        path.reported = 600;
        pass(5, false);
        assertEquals(600 - OVERHEAD, link.innerMtu());
    }

    @Test
    void shouldFindTheNewMtuWithinTenSecondsWhenThePathNarrowsInSilence() {
        establish();
        path.mtu = 1_380;
        pass(10, true);
        assertEquals(1_380 - OVERHEAD, link.innerMtu());
    }

    @Test
    void shouldDistrustFragmentsWhenTheMtuChanges() {
        establish();
        link.control(SleeveControl.FRAGMENTATION_TEST_RECEIVED, new byte[0], nowNanos);
        pass(10, true);
        assertTrue(link.fragmentationWorks());
        path.mtu = 1_380;
        pass(10, true);
        assertFalse(link.fragmentationWorks());
    }

    @Test
    void shouldDistrustFragmentsWhenAPathThatHasNarrowedWasIdle() {
        establish();
        path.mtu = 1_380;
        pass(10, true);
        link.control(SleeveControl.FRAGMENTATION_TEST_RECEIVED, new byte[0], nowNanos);
        pass(10, false);
        assertTrue(link.fragmentationWorks());
        pass(1, true);
        assertFalse(link.fragmentationWorks());
    }

    @Test
    void shouldFindItOnALongWay() {
        path.roundTripNanos = TimeUnit.MILLISECONDS.toNanos(300);
        establish();
        path.mtu = 1_280;
        pass(20, true);
        assertEquals(1_280 - OVERHEAD, link.innerMtu());
    }

    @Test
    void shouldRiseAgainWhenThePathWidens() {
        establish();
        path.mtu = 1_380;
        pass(10, true);
        path.mtu = 1_420;
        pass(40, true);
        assertEquals(1_420 - OVERHEAD, link.innerMtu());
        path.mtu = LINK_MTU;
        pass(40, true);
        assertEquals(LINK_MTU - OVERHEAD, link.innerMtu());
    }

    @Test
    void shouldKeepTheMtuWhenThePathIsDownForAWhile() {
        establish();
        path.mtu = 0;
        pass(15, true);
        assertEquals(LINK_MTU - OVERHEAD, link.innerMtu());
        path.mtu = LINK_MTU;
        pass(10, true);
        assertEquals(LINK_MTU - OVERHEAD, link.innerMtu());
    }

    @Test
    void shouldKeepTheMtuWhenResponsesReturnDuringASearch() {
        establish();
        for (int seconds = 3; seconds < 10; seconds++) {
            path.mtu = 0;
            pass(seconds, true);
            path.mtu = LINK_MTU;
            pass(10, true);
        }
        assertEquals(LINK_MTU - OVERHEAD, path.lowestInnerMtu);
    }

    @Test
    void shouldAskNothingWhenNothingLongTravels() {
        establish();
        pass(5, false);
        int probes = path.probes;
        pass(100, false);
        assertEquals(probes, path.probes);
        pass(60, true);
        assertTrue(path.probes > probes);
        assertTrue(path.probes <= probes + 60, path.probes + " probes in a minute of traffic");
    }
}
