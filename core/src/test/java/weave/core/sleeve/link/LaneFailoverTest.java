package weave.core.sleeve.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.core.sleeve.link.LaneFailover.MAIN_PORT;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.sleeve.link.LaneFailover.Flow;
import weave.testkit.Seed;

/** Two ends and a firewall with a full state table between them, in steps of 5 ms. */
class LaneFailoverTest {
    private static final int STEP_MILLIS = 5;

    private enum Kind {
        DATA,
        HEARTBEAT,
        REQUEST,
        REPLY
    }

    private record Datagram(End to, int sourcePort, int port, Kind kind, long dueMillis) {}

    private final Random random = new Random(Seed.next(LaneFailoverTest.class));
    private final End inner = new End(100);
    private final End outer = new End(200);
    private final Deque<Datagram> underWay = new ArrayDeque<>();

    /** The flows that the firewall admits, as the inner end sees them. */
    private final Set<Flow> states = new HashSet<>(Set.of(Flow.MAIN));

    private final Set<Flow> replied = new HashSet<>();
    private boolean needsReplies;
    private boolean dropsMainPort;
    private boolean isBusy = true;
    private int delayMillis = 10;
    private long nowMillis;

    @ParameterizedTest
    @CsvSource({
        "1, false, false, 10",
        "4, false, false, 100",
        "1, true, false, 10",
        "8, true, false, 50",
        "2, false, true, 10",
        "4, true, true, 10",
        "10, true, true, 50"
    })
    void shouldCarryBothDirectionsWhenLanesHaveTakenAllStates(
            int limit, boolean repliesNeeded, boolean bothHaveLanes, int delay) {
        needsReplies = repliesNeeded;
        delayMillis = delay;
        for (int round = 0; round < 30; round++) {
            inner.hasLanes = true;
            outer.hasLanes = bothHaveLanes;
            inner.isStarved = false;
            outer.isStarved = false;
            run(1000 + random.nextInt(100));

            giveStatesToLanes(limit);
            run(1700);
            requireTraffic();
            run(30_000);
            requireTraffic();
            assertTrue(inner.isStarved || outer.isStarved);

            states.add(Flow.MAIN);
            run(3000);
            requireMainFlow();
        }
    }

    @Test
    void shouldCarryBothDirectionsWhenTheNeighbourOnlyFollowsHeartbeats() {
        outer.isOld = true;
        run(1000);

        giveStatesToLanes(1);
        run(2500);

        requireTraffic();
        assertTrue(inner.isStarved);
        assertEquals(1, inner.listening.size());
    }

    @Test
    void shouldReturnToTheMainFlowWhenTheStatesAreLostAgain() {
        run(1000);
        giveStatesToLanes(4);
        run(5000);

        states.clear();
        states.add(Flow.MAIN);
        run(3000);

        requireMainFlow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotBlameLanesWhenTheWholePathOrTheNeighbourPauses(boolean isNeighbourStalled) {
        outer.hasLanes = true;
        for (int round = 0; round < 100; round++) {
            states.addAll(laneFlows());
            states.add(Flow.MAIN);
            run(3000);
            requireMainFlow();

            outer.isStalled = isNeighbourStalled;
            if (!isNeighbourStalled) {
                states.clear();
            }
            run(random.nextInt(6000));
            outer.isStalled = false;
        }

        assertFalse(inner.isStarved || outer.isStarved);
    }

    @Test
    void shouldReturnToTheMainFlowWhenBothEndsHaveFollowedEachOthersSearch() {
        outer.hasLanes = true;
        states.addAll(laneFlows());
        run(1000);
        dropsMainPort = true;
        run(10_000);
        assertNotEquals(MAIN_PORT, inner.heartbeatPort);
        assertNotEquals(MAIN_PORT, outer.heartbeatPort);

        dropsMainPort = false;
        run(3000);

        requireMainFlow();
    }

    @Test
    void shouldHaveNoTimerWhenThereIsNoTrafficOrNoLane() {
        run(1000);
        assertNotEquals(Deadline.NEVER, inner.failover.deadlineNanos());
        isBusy = false;
        run(2000);
        assertEquals(Deadline.NEVER, inner.failover.deadlineNanos());

        isBusy = true;
        inner.hasLanes = false;
        run(1000);
        assertEquals(Deadline.NEVER, inner.failover.deadlineNanos());
    }

    @Test
    void shouldGiveBackAllPortsWhenResetDuringASearch() {
        run(1000);
        states.clear();
        run(1200);
        assertEquals(15, inner.listening.size());

        inner.failover.reset();

        assertEquals(Set.of(), inner.listening);
        assertTrue(inner.follows);
    }

    private List<Flow> laneFlows() {
        List<Flow> flows = new ArrayList<>();
        IntStream.of(inner.lanePorts()).forEach(port -> flows.add(new Flow(port, MAIN_PORT)));
        IntStream.of(outer.lanePorts()).forEach(port -> flows.add(new Flow(MAIN_PORT, port)));
        return flows;
    }

    private void giveStatesToLanes(int limit) {
        List<Flow> flows = laneFlows();
        Collections.shuffle(flows, random);
        states.clear();
        replied.clear();
        states.addAll(flows.subList(0, limit));
    }

    private void requireTraffic() {
        inner.frames = 0;
        outer.frames = 0;
        run(500);
        assertEquals(500 / STEP_MILLIS, inner.frames);
        assertEquals(500 / STEP_MILLIS, outer.frames);
    }

    private void requireMainFlow() {
        requireTraffic();
        for (End end : List.of(inner, outer)) {
            assertFalse(end.failover.isActive());
            assertTrue(end.follows);
            assertEquals(MAIN_PORT, end.heartbeatPort);
            assertEquals(Set.of(), end.listening);
        }
    }

    private void run(int millis) {
        for (int step = 0; step < millis / STEP_MILLIS; step++) {
            nowMillis += STEP_MILLIS;
            while (!underWay.isEmpty() && underWay.getFirst().dueMillis <= nowMillis) {
                Datagram datagram = underWay.removeFirst();
                datagram.to.queued.add(datagram);
            }
            inner.work();
            outer.work();
        }
    }

    /** With {@link #needsReplies}, a lane passes only once the other end has sent to its port. */
    private boolean passes(End from, int sourcePort, int port) {
        Flow flow = from == inner ? new Flow(sourcePort, port) : new Flow(port, sourcePort);
        if (sourcePort == MAIN_PORT && dropsMainPort) {
            return false;
        }
        if (sourcePort == MAIN_PORT && states.contains(flow)) {
            replied.add(flow);
        }
        return states.contains(flow) && (!needsReplies || replied.contains(flow));
    }

    private final class End implements LaneFailover.Actions {
        final LaneFailover failover = new LaneFailover(this);
        final Set<Integer> listening = new HashSet<>();
        final Deque<Datagram> queued = new ArrayDeque<>();
        final int firstPort;
        Flow flow = Flow.MAIN;
        boolean follows = true;
        int heartbeatPort = MAIN_PORT;
        boolean hasLanes;
        boolean isOld;
        boolean isStalled;
        boolean isStarved;
        long sent;
        long received;
        int frames;

        End(int firstPort) {
            this.firstPort = firstPort;
            hasLanes = firstPort == 100;
        }

        End other() {
            return this == inner ? outer : inner;
        }

        int[] lanePorts() {
            return IntStream.range(firstPort, firstPort + (hasLanes ? 15 : 0)).toArray();
        }

        void work() {
            if (isStalled) {
                return;
            }
            long nowNanos = TimeUnit.MILLISECONDS.toNanos(nowMillis);
            while (!queued.isEmpty()) {
                receive(queued.removeFirst(), nowNanos);
            }
            failover.watch(!isOld && (hasLanes || other().hasLanes), nowNanos);
            failover.onTimer(nowNanos);
            if (isBusy) {
                sent++;
                send(Kind.DATA);
            }
        }

        void receive(Datagram datagram, long nowNanos) {
            if (datagram.port != MAIN_PORT && !listening.contains(datagram.port)) {
                return;
            }
            received++;
            switch (datagram.kind) {
                case DATA -> frames++;
                case HEARTBEAT -> heartbeatPort = datagram.sourcePort;
                case REQUEST -> send(Kind.REPLY);
                case REPLY -> {}
            }
            if (datagram.kind != Kind.DATA) {
                boolean isReply = datagram.kind == Kind.REPLY;
                failover.arrived(
                        datagram.port, datagram.sourcePort == MAIN_PORT, isReply, nowNanos);
            }
        }

        int destinationPort() {
            return follows ? heartbeatPort : flow.remotePort();
        }

        void send(Kind kind) {
            send(flow.localPort(), kind);
        }

        void send(int sourcePort, Kind kind) {
            int port = destinationPort();
            if (passes(this, sourcePort, port)) {
                underWay.add(
                        new Datagram(other(), sourcePort, port, kind, nowMillis + delayMillis));
            }
        }

        @Override
        public int[] borrowPorts() {
            IntStream.of(lanePorts()).forEach(listening::add);
            return lanePorts();
        }

        @Override
        public int[] neighbourPorts() {
            return other().lanePorts();
        }

        @Override
        public void use(Flow next) {
            flow = next;
            follows = false;
        }

        @Override
        public void followHeartbeats() {
            flow = Flow.MAIN;
            follows = true;
        }

        @Override
        public void releasePortsExcept(int port) {
            listening.retainAll(Set.of(port));
        }

        @Override
        public void sendHeartbeat() {
            send(Kind.HEARTBEAT);
        }

        @Override
        public void sendMainHeartbeat() {
            send(MAIN_PORT, Kind.HEARTBEAT);
        }

        @Override
        public void sendEchoRequest() {
            send(Kind.REQUEST);
        }

        @Override
        public long traffic() {
            return sent;
        }

        @Override
        public long datagramsReceived() {
            return received;
        }

        @Override
        public void mainFlowStarved() {
            isStarved = true;
        }
    }
}
