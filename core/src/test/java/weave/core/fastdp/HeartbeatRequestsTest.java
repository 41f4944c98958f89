package weave.core.fastdp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.sleeve.link.Deadline;
import weave.core.udp.UdpAddress;

/** Two links on a virtual clock, joined by a path that loses heartbeats. */
class HeartbeatRequestsTest {
    private static final int FULL = 1390;
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    private record Event(long atNanos, long order, Runnable action) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(
                    Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::order));
    private final List<String> reasons = new ArrayList<>();
    private final List<End> ends = new ArrayList<>();
    private IntPredicate isLost = _ -> false;
    private long latencyNanos = MILLI;
    private boolean isUsed = true;
    private boolean isTcpSilent;
    private int requests;
    private long order;
    private long now;

    private final class End implements FastLinkActions {
        private final long clockOffset;
        private FastLink link;
        private End other;
        private boolean isMute;

        End(long clockOffset) {
            this.clockOffset = clockOffset;
        }

        long time() {
            return now + clockOffset;
        }

        long deadline() {
            long deadline = link.nextDeadlineNanos();
            return deadline == Deadline.NEVER ? deadline : deadline - clockOffset;
        }

        @Override
        public void sendHeartbeat(int length) {
            requests += FastHeartbeat.isRequest(length) ? 1 : 0;
            if (!isMute && !isLost.test(length)) {
                deliver(() ->
                        other.link.heartbeatReceived(1, length, UdpAddress.NONE, other.time()));
            }
        }

        @Override
        public boolean isUsed() {
            return isUsed;
        }

        @Override
        public void sendControl(int tag) {
            if (!isTcpSilent) {
                deliver(() -> other.link.control(tag, other.time()));
            }
        }

        @Override
        public void established() {}

        @Override
        public void unhealthy(String reason) {
            reasons.add(reason);
        }

        @Override
        public void recovered() {}

        @Override
        public void remoteIp(UdpAddress ip) {}
    }

    private void deliver(Runnable action) {
        events.add(new Event(now + latencyNanos, order++, action));
    }

    private void prepare(FastPace pace) {
        ends.addAll(List.of(new End(0), new End(1_234 * MILLI)));
        for (End end : ends) {
            end.other = ends.get(1 - ends.indexOf(end));
            end.link = new FastLink(end, 1, UdpAddress.NONE, FULL, pace, 1);
        }
    }

    private void connect(FastPace pace) {
        prepare(pace);
        ends.forEach(end -> end.link.confirm(end.time()));
        run(20 * SECOND);
    }

    /**
     * Both ends stand still, as on one overloaded machine, and read nothing before their timers.
     */
    private void stall(long nanos) {
        now += nanos;
        ends.forEach(end -> end.link.onTimer(end.time()));
    }

    private void run(long nanos) {
        long until = now + nanos;
        while (true) {
            End due = Collections.min(ends, Comparator.comparingLong(End::deadline));
            long arrival = events.isEmpty() ? Deadline.NEVER : events.peek().atNanos();
            now = Math.clamp(Math.min(arrival, due.deadline()), now, until);
            if (now == until) {
                return;
            } else if (now >= arrival) {
                events.remove().action().run();
            } else {
                due.link.onTimer(due.time());
            }
        }
    }

    private void loseTenPercentFor(int minutes) {
        Random random = new Random(1);
        isLost = _ -> random.nextInt(10) == 0;
        for (int minute = 0; minute < minutes; minute++) {
            isUsed = minute % 2 == 0;
            run(60 * SECOND);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50})
    void shouldStayHealthyForADayWhenTenPercentAreLost(int latencyMillis) {
        latencyNanos = latencyMillis * MILLI;
        connect(FastPace.REPEATING);
        loseTenPercentFor(24 * 60);
        assertEquals(List.of(), reasons);
    }

    @Test
    void shouldSendNoRequestWhenTheNeighbourDoesNotRepeat() {
        connect(FastPace.QUIET);
        loseTenPercentFor(60);
        assertEquals(0, requests);
        assertFalse(reasons.isEmpty(), "this loss is enough for a timeout");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSendNoRequestWhenNothingIsLost(boolean used) {
        isUsed = used;
        connect(FastPace.REPEATING);
        requests = 0;
        run(60 * SECOND);
        assertEquals(0, requests);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNoticeWithinSixSecondsWhenThePathNarrows(boolean used) {
        isUsed = used;
        connect(FastPace.REPEATING);
        isLost = length -> length == FULL;
        run(5_400 * MILLI);
        assertEquals("no heartbeat of 1390 bytes received", reasons.getFirst());

        isLost = _ -> false;
        run(3_100 * MILLI);
        assertTrue(ends.stream().allMatch(end -> end.link.isHealthy()));
    }

    @Test
    void shouldReportSilenceAndStopRequestingWhenThePathIsCut() {
        connect(FastPace.REPEATING);
        isLost = _ -> true;
        run(700 * MILLI);
        assertEquals("no heartbeat for 0.7 s", reasons.getFirst());

        run(10 * SECOND);
        requests = 0;
        run(60 * SECOND);
        assertEquals(0, requests);
    }

    @Test
    void shouldSuspectTheDaemonUntilProbesAreLostWhenTcpIsSilentToo() {
        connect(FastPace.REPEATING);
        End end = ends.getFirst();
        isLost = _ -> true;
        isTcpSilent = true;
        run(30 * SECOND);
        assertTrue(end.link.suspectsStalledDaemon());

        end.link.probesLost(true, end.time());
        assertFalse(end.link.suspectsStalledDaemon());
    }

    @Test
    void shouldBlameThePathWithinARoundTripWhenOneDirectionIsCutAndTcpResponds() {
        connect(FastPace.REPEATING);
        End deaf = ends.getFirst();
        deaf.other.isMute = true;
        while (deaf.link.isHealthy()) {
            run(MILLI);
        }
        assertTrue(deaf.link.suspectsStalledDaemon());

        run(2 * latencyNanos + MILLI);
        assertFalse(deaf.link.suspectsStalledDaemon());
        assertFalse(deaf.link.isHealthy());
    }

    /** With ESP an end is confirmed only when its key is installed, and it can hear before that. */
    @Test
    void shouldEstablishBothEndsWhenAHeartbeatIsOverdueBeforeOneIsConfirmed() {
        prepare(FastPace.REPEATING);
        End early = ends.getFirst();
        End late = ends.getLast();
        early.link.confirm(early.time());
        run(SECOND);
        isLost = length -> length == FastHeartbeat.LENGTH_MIN;
        run(500 * MILLI);
        isLost = _ -> false;
        run(SECOND);

        late.link.confirm(late.time());
        run(120 * SECOND);

        assertTrue(ends.stream().allMatch(end -> end.link.isEstablished()));
        assertEquals(0, requests, "nothing may leave before it is encrypted");
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 400, 900})
    void shouldStayHealthyWhenStalledRepeatedlyBeforeAHeartbeatIsRead(int stallMillis) {
        connect(FastPace.REPEATING);
        for (int i = 0; i < 4; i++) {
            stall(stallMillis * MILLI);
        }
        run(10 * SECOND);
        assertEquals(List.of(), reasons);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStayHealthyWhenStalledForLongerThanEveryTimeout(boolean used) {
        isUsed = used;
        connect(FastPace.REPEATING);
        stall(20 * SECOND);
        run(10 * SECOND);
        assertEquals(List.of(), reasons);
    }

    @Test
    void shouldReportSilenceInTheUsualTimeWhenThePathIsCutAfterAStall() {
        connect(FastPace.REPEATING);
        stall(2 * SECOND);
        run(10 * MILLI);
        isLost = _ -> true;
        run(700 * MILLI);
        assertEquals("no heartbeat for 0.7 s", reasons.getFirst());
    }

    @Test
    void shouldReportSilenceWhenThePathIsCutAndEveryTimerIsLate() {
        connect(FastPace.REPEATING);
        isLost = _ -> true;
        for (int i = 0; i < 14; i++) {
            stall(300 * MILLI);
        }
        assertEquals("no heartbeat for 0.7 s", reasons.getFirst());
    }

    @Test
    void shouldNotBlameTheMtuWhenAnIdlePathIsCut() {
        isUsed = false;
        connect(FastPace.REPEATING);
        isLost = _ -> true;
        run(9 * SECOND);
        assertEquals("no heartbeat for 9.0 s", reasons.getFirst());
    }
}
