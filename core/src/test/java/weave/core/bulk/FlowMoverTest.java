package weave.core.bulk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.control.ForwardingSnapshot;

/** A mover on a virtual clock, with senders that share two paths of limited capacity. */
class FlowMoverTest implements FlowMover.Actions {
    private static final int SHORT_ID = 77;
    private static final double THRESHOLD = 2e9;
    private static final double ELASTIC = 1e12;
    private static final long STEP_NANOS = 10_000_000;
    private static final double STEPS_PER_SECOND = 100;

    private final UnsafeBuffer memory =
            new UnsafeBuffer(ByteBuffer.allocateDirect(BulkTable.LENGTH));
    private final BulkTable table = new BulkTable(memory);
    private long now = 1;
    private final FlowMover mover = new FlowMover(table, this, now);

    /** What each flow would like to send, by its number. */
    private final Map<Integer, Double> demands = new TreeMap<>();

    private int shortId = SHORT_ID;
    private double espCapacity = 3e9;
    private double sleeveCapacity = 6e9;
    private boolean echoesReturn = true;
    private boolean isEchoUnderWay;
    private boolean isShared;
    private Optional<String> obstacle = Optional.empty();
    private int splits;
    private int echoes;

    @Test
    void shouldSendNoEchoWhenEspStaysBelowTheThreshold() {
        demands.put(1, 0.9 * THRESHOLD);
        run(30);
        assertEquals(Set.of(), moved());
        assertEquals(0, echoes);
        assertEquals("", mover.status());
    }

    @Test
    void shouldMoveOnlyTheHeaviestFlowWhenThatRelievesEsp() {
        demands.putAll(Map.of(1, ELASTIC, 2, 1e8, 3, 1e5));
        run(3);
        assertEquals(Set.of(1), moved());
        run(600);
        assertEquals("1 flow with 6.0 Gbit/s on sleeve, 100.1 Mbit/s in ESP", mover.status());
        assertEquals(1, splits);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 8, 128})
    void shouldMoveAllStreamsWhenEachCouldFillEsp(int count) {
        IntStream.rangeClosed(1, count).forEach(flow -> demands.put(flow, ELASTIC));
        run(10);
        assertEquals(demands.keySet(), moved());
    }

    @Test
    void shouldMoveNoFlowWhenEachIsShort() {
        for (int flow = 1; flow < 100; flow++) {
            demands.clear();
            demands.put(flow, ELASTIC);
            run(0.2);
            assertEquals(Set.of(), moved());
        }
        assertTrue(isShared);
    }

    @Test
    void shouldReturnAFlowWhenItHasCalmedDown() {
        demands.putAll(Map.of(1, ELASTIC, 2, ELASTIC));
        run(5);
        demands.put(1, 1e5);
        run(1);
        assertEquals(Set.of(1, 2), moved());
        run(2);
        assertEquals(Set.of(2), moved());
        demands.put(2, 0.4 * THRESHOLD);
        run(6);
        assertEquals(Set.of(), moved());
        assertFalse(isShared);
    }

    @Test
    void shouldReturnFlowsWithinTheLeaseWhenEchoesStop() {
        demands.put(1, ELASTIC);
        run(3);
        echoesReturn = false;
        run(FlowMover.LEASE_NANOS / 1e9 + 0.02);
        assertEquals(Set.of(), moved());
        run(0.5);
        assertEquals("all 3.0 Gbit/s in ESP: sleeve's echoes did not return", mover.status());
        run(600);
        assertTrue(splits < 20, "attempts: " + splits);
        echoesReturn = true;
        run(70);
        assertEquals(Set.of(1), moved());
    }

    @Test
    void shouldNotRenewTheLeaseWhenAnEchoWaitedForAStoppedProcess() {
        demands.put(1, ELASTIC);
        run(3);
        now += 2 * FlowMover.LEASE_NANOS;
        mover.echoReturned(now);
        assertEquals(Set.of(), moved());
    }

    @ParameterizedTest
    @ValueSource(doubles = {2e8, 2e9})
    void shouldMostlyKeepEspWhenSleeveIsSlower(double capacity) {
        sleeveCapacity = capacity;
        demands.put(1, ELASTIC);
        run(15);
        assertEquals(Set.of(), moved());
        assertTrue(mover.status().contains("in ESP: sleeve carried only"), mover.status());
        run(3600);
        assertTrue(splits < 10, "attempts: " + splits);
    }

    @Test
    void shouldMoveAgainWhenOnlyTheSenderHadSlowedDown() {
        demands.put(1, ELASTIC);
        run(3);
        demands.put(1, 1.1 * THRESHOLD);
        run(12);
        assertEquals(Set.of(1), moved());
    }

    @Test
    void shouldReturnFlowsAndSayWhyWhenSleeveHasAnObstacle() {
        demands.put(1, ELASTIC);
        run(3);
        obstacle = Optional.of("narrow");
        run(1);
        assertEquals(Set.of(), moved());
        assertEquals("all 3.0 Gbit/s in ESP: narrow", mover.status());
    }

    @Test
    void shouldRevokeTheLeaseWhenEspNoLongerLeadsToTheNeighbour() {
        demands.put(1, ELASTIC);
        run(3);
        shortId = ForwardingSnapshot.NO_SHORT_ID;
        run(0.3);
        assertEquals(0, memory.getLong(SHORT_ID * BulkTable.ENTRY_LENGTH));
        assertFalse(isShared);
    }

    @Test
    void shouldRaiseTheThresholdWhenPacketsAreLonger() {
        EncryptedDatapath auto = new EncryptedDatapath(EncryptedDatapath.Mode.AUTO, 0);
        assertEquals(2e9, auto.thresholdAt(1398), 5e7);
        assertEquals(4e9, auto.thresholdAt(8898), 5e7);
    }

    private static long tag(int flow) {
        return (long) flow << BulkTable.SLOT_SHIFT | BulkTable.CLAIMED | SHORT_ID;
    }

    private boolean hasLease() {
        return memory.getLong(SHORT_ID * BulkTable.ENTRY_LENGTH) >= now;
    }

    private Set<Integer> moved() {
        return demands.keySet().stream()
                .filter(flow -> hasLease() && table.tagAt(flow) == (tag(flow) | BulkTable.MOVED))
                .collect(Collectors.toSet());
    }

    private void run(double seconds) {
        for (int step = 0; step < seconds * STEPS_PER_SECOND; step++) {
            now += STEP_NANOS;
            Set<Integer> moved = moved();
            send(moved, sleeveCapacity);
            Set<Integer> others = new HashSet<>(demands.keySet());
            others.removeAll(moved);
            memory.getAndAddLong(
                    SHORT_ID * BulkTable.ENTRY_LENGTH + BulkTable.BYTES, send(others, espCapacity));
            if (isEchoUnderWay && echoesReturn) {
                mover.echoReturned(now);
            }
            isEchoUnderWay = false;
            if (mover.deadlineNanos() <= now) {
                mover.onTimer(now);
            }
        }
    }

    /** Shares a path fairly, counts as the programs do, and returns the bytes. */
    private long send(Set<Integer> flows, double capacity) {
        long sum = 0;
        double left = capacity;
        int waiting = flows.size();
        for (int flow : flows.stream().sorted(Comparator.comparing(demands::get)).toList()) {
            double rate = Math.min(demands.get(flow), left / waiting--);
            left -= rate;
            long bytes = Math.round(rate / Byte.SIZE / STEPS_PER_SECOND);
            int slot = BulkTable.FLOWS + flow * BulkTable.ENTRY_LENGTH;
            if (hasLease()) {
                memory.compareAndSetLong(slot, 0, tag(flow));
                memory.getAndAddLong(slot + BulkTable.BYTES, bytes);
            }
            sum += bytes;
        }
        return sum;
    }

    @Override
    public int shortId() {
        return shortId;
    }

    @Override
    public double threshold() {
        return THRESHOLD;
    }

    @Override
    public Optional<String> obstacle() {
        return obstacle;
    }

    @Override
    public void share(boolean shared) {
        isShared = shared;
        splits += shared ? 1 : 0;
    }

    @Override
    public void sendEcho() {
        echoes++;
        isEchoUnderWay = true;
    }
}
