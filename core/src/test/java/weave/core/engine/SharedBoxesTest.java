package weave.core.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.control.ForwardingSnapshot;
import weave.testkit.Allocation;
import weave.testkit.Await;
import weave.testkit.Seed;

/** Neighbours a and b, each with helpers that seal and open datagrams. */
class SharedBoxesTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int QUEUES = 3;
    private static final int MTU = 1438;
    private static final int HEADERS = 14 + 20 + 20;
    private static final int GSO_SIZE = 1336;
    private static final int DATAGRAMS = 45;
    private static final int PAYLOAD_LENGTH = DATAGRAMS * GSO_SIZE;
    private static final long MAC_A = 0x02_0000_0000_0AL;
    private static final long MAC_B = 0x02_0000_0000_0BL;

    private final Random random = new Random(Seed.next(SharedBoxesTest.class));
    private final EngineHost a = new EngineHost(0xA0A, QUEUES);
    private final EngineHost b = new EngineHost(0xB0B, QUEUES);
    private final XorCipher fromA = new XorCipher(a.engine.crewThreads());
    private final List<Thread> helping = new ArrayList<>();
    private int superFrames;
    private volatile boolean isOver;

    @BeforeEach
    void connect() {
        a.routes.publishRelease(route(a, b));
        b.routes.publishRelease(route(b, a));
        a.leavesChecksums = true;
        b.leavesChecksums = true;
        XorCipher fromB = new XorCipher(b.engine.crewThreads());
        a.connect(b, MTU, fromA, fromB);
        b.connect(a, MTU, fromB, fromA);
        for (EngineHost host : List.of(a, b)) {
            for (int i = 0; i < host.engine.helpers().count(); i++) {
                help(host.engine.helpers().agent(i));
            }
        }
        b.port.put(TestFrames.frame(0xFFFF_FFFF_FFFFL, MAC_B, 60));
        Await.until(
                "the frame from b at a",
                LONG,
                () -> {
                    work();
                    return !a.take().isEmpty();
                });
    }

    private static ForwardingSnapshot route(EngineHost from, EngineHost to) {
        return new ForwardingSnapshot.Builder(1, from.name)
                .route(to.name, to.name)
                .broadcast(from.name, new long[] {to.name})
                .build();
    }

    private void help(Agent helper) {
        Thread thread =
                new Thread(() -> {
                    while (!isOver) {
                        work(helper);
                    }
                });
        thread.start();
        helping.add(thread);
    }

    private static void work(Agent helper) {
        try {
            if (helper.doWork() == 0) {
                Thread.yield();
            }
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @AfterEach
    void close() throws InterruptedException {
        isOver = true;
        for (Thread thread : helping) {
            thread.join();
        }
        a.close();
        b.close();
    }

    private void work() {
        a.work();
        b.work();
    }

    @Test
    void shouldArriveWholeAndInOrderWhenSeveralThreadsSealAndOpen() {
        int rounds = Seed.rounds(200);
        for (int round = 0; round < rounds; round++) {
            assertSuperFrameArrives();
        }
        // On a busy machine the helper threads may not have been scheduled yet.
        Await.until(
                "helpers have sealed some",
                LONG,
                () -> {
                    assertSuperFrameArrives();
                    return fromA.sealed[0] < DATAGRAMS * superFrames;
                });
        assertEquals(0, b.read(DataplaneCounter.RECEIVE_FORGED));
        assertEquals(DATAGRAMS * superFrames, Arrays.stream(fromA.sealed).sum(), "once each");
    }

    private void assertSuperFrameArrives() {
        byte[] sent = TestFrames.superFrame(random, MAC_B, MAC_A, GSO_SIZE, PAYLOAD_LENGTH);
        a.port.putWithHeader(sent);
        superFrames++;
        assertArrayEquals(payload(sent), arriving(PAYLOAD_LENGTH));
    }

    @Test
    void shouldSendNothingInClearWhenADatagramCannotBeSealed() {
        fromA.unsealable = 20;
        byte[] sent = TestFrames.superFrame(random, MAC_B, MAC_A, GSO_SIZE, PAYLOAD_LENGTH);
        a.port.putWithHeader(sent);
        int[] bugs = new int[1];
        Await.until(
                "all datagrams",
                LONG,
                () -> {
                    try {
                        work();
                    } catch (AssertionError _) {
                        // The dataplane's threads log it and go on.
                        bugs[0]++;
                    }
                    return b.read(DataplaneCounter.DATAGRAMS_RECEIVED) == DATAGRAMS;
                });
        assertEquals(1, bugs[0]);
        int lost = DATAGRAMS - Arrays.stream(fromA.sealed).sum();
        assertTrue(lost > 0);
        assertEquals(lost, b.read(DataplaneCounter.RECEIVE_FORGED));
    }

    @Test
    void shouldNotAllocateWhenDatagramsAreSealedAndOpened() {
        a.repeatWithHeader(TestFrames.superFrame(random, MAC_B, MAC_A, GSO_SIZE, PAYLOAD_LENGTH));
        b.repeat(TestFrames.frame(0xFFFF_FFFF_FFFFL, MAC_B, 60));
        assertEquals(0, Allocation.bytes(500, this::work));
        assertEquals(0, b.read(DataplaneCounter.RECEIVE_FORGED));
        assertTrue(b.read(DataplaneCounter.FRAMES_RECEIVED) > 0);
    }

    private byte[] arriving(int length) {
        byte[] payloads = new byte[length];
        int[] arrived = new int[1];
        Await.until(
                () -> arrived[0] + " of " + length + " bytes",
                LONG,
                () -> {
                    work();
                    for (byte[] frame : b.takeWithHeaders()) {
                        byte[] payload = payload(frame);
                        System.arraycopy(payload, 0, payloads, arrived[0], payload.length);
                        arrived[0] += payload.length;
                    }
                    return arrived[0] >= length;
                });
        return payloads;
    }

    private static byte[] payload(byte[] withHeader) {
        return Arrays.copyOfRange(withHeader, 10 + HEADERS, withHeader.length);
    }
}
