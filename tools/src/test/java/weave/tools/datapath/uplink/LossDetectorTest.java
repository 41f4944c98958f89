package weave.tools.datapath.uplink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.xdp.port.UplinkSample;
import weave.xdp.socket.RingIndices;
import weave.xdp.socket.XdpCounts;

/** Counters as faulty drivers and as healthy ones under load produce them. */
class LossDetectorTest {
    private static final int RING = 2048;
    private static final int LONG = 3 * LossDetector.WINDOW;

    /** Just below the point where the rings' indices wrap around. */
    private static final int START = Integer.MAX_VALUE - 100;

    private final LossDetector detector = new LossDetector();
    private long redirected;
    private long truncated;
    private long received;
    private int unread;
    private int submitted = START;
    private int taken = START;
    private int completed = START;
    private int unreaped;
    private int heldByDriver = 256;
    private boolean isActive = true;
    private XdpCounts drops = XdpCounts.NONE;

    private Optional<String> check() {
        int rx = START + (int) received + unread;
        RingIndices rings =
                new RingIndices(
                        rx + RING,
                        rx + heldByDriver,
                        rx,
                        rx - unread,
                        submitted,
                        taken,
                        completed,
                        completed - unreaped,
                        true);
        return detector.check(
                new UplinkSample(
                        redirected,
                        truncated,
                        received,
                        List.of(new UplinkSample.Socket("eth0", 0, isActive, RING, rings, drops))));
    }

    /** Returns the first cause that is found while this happens each second; empty if none is. */
    private String run(int seconds, Runnable each) {
        for (int i = 0; i < seconds; i++) {
            each.run();
            Optional<String> cause = check();
            if (cause.isPresent()) {
                return cause.get();
            }
        }
        return "";
    }

    private void carry(int packets) {
        redirected += packets;
        received += packets;
        submitted += packets;
        taken += packets;
        completed += packets;
    }

    private void drop(long dropped, long ringFull, long withoutMemory) {
        redirected += dropped + ringFull;
        drops = drops.plus(new XdpCounts(dropped, ringFull, withoutMemory, 0));
    }

    @Test
    void shouldFindNothingWhenIdleOrBusy() {
        assertEquals("", run(LONG, () -> {}));
        assertEquals(
                "",
                run(
                        LONG,
                        () -> {
                            carry(1_000_000);
                            // More and more are in the middle of a NAPI poll.
                            redirected++;
                        }));
    }

    @Test
    void shouldFindNothingWhenOverloaded() {
        assertEquals("", run(LONG, () -> drop(0, 5_000, 0)));
        assertEquals("", run(LONG, () -> drop(5_000, 0, 5_000)));
        assertEquals(
                "",
                run(
                        LONG,
                        () -> {
                            carry(RING);
                            drop(5_000, 0, 0);
                        }));
        assertEquals(
                "",
                run(
                        LONG,
                        () -> {
                            redirected += 10;
                            unread += 10;
                        }));
    }

    @Test
    void shouldFindNothingWhenTheNicSendsSlowlyOrCompletesInBatches() {
        submitted += 60;
        taken += 60;
        assertEquals("", run(LONG, () -> {}));
        submitted += 1_000;
        assertEquals("", run(LONG, () -> carry(1)));
    }

    @Test
    void shouldFindNothingWhenTheRingStandsForOtherReasons() {
        submitted += 1_000;
        isActive = false;
        assertEquals("", run(LONG, () -> {}));
        isActive = true;
        unreaped = RING;
        assertEquals("", run(LONG, () -> {}));
        unreaped = 0;
        for (int i = 0; i < 10; i++) {
            assertEquals("", run(LossDetector.STALL_SAMPLES - 1, () -> {}));
            detector.interrupt();
        }
    }

    @Test
    void shouldFindNothingWhenLossesAreRare() {
        for (int i = 0; i < 10; i++) {
            truncated += 1_000;
            redirected += 1_000;
            assertEquals("", run(LossDetector.WINDOW / 2, () -> {}));
        }
    }

    @Test
    void shouldFindUndeliveredPacketsWhenOnlyHeartbeatsArrive() {
        check();
        for (int i = 0; i < 2; i++) {
            redirected++;
            assertEquals("", run(10, () -> {}));
        }
        redirected++;
        assertEquals(
                Optional.of("3 packets were redirected to AF_XDP sockets and never arrived"),
                check());
    }

    @Test
    void shouldForgetTruncationWhenItHasEnded() {
        assertTrue(run(4, () -> truncated += 2).startsWith("the NIC truncated 6 packets"));
        for (int i = 0; i < LossDetector.WINDOW; i++) {
            check();
        }
        assertEquals(Optional.empty(), check());
    }

    @Test
    void shouldFindDropsWhenTheSocketsHaveRoom() {
        assertTrue(run(4, () -> drop(100, 0, 0)).startsWith("the kernel dropped 300 packets"));
    }

    @Test
    void shouldFindInvalidDescriptorsWhenTheyRecur() {
        assertEquals(
                "the kernel rejected 3 descriptors as invalid",
                run(4, () -> drops = drops.plus(new XdpCounts(0, 0, 0, 1))));
    }

    @Test
    void shouldFindAStallWhenTheKernelTakesNoFrame() {
        submitted++;
        assertEquals(
                "eth0 queue 0 stopped sending: 1 submitted frames are not completed",
                run(10, () -> {}));
    }

    @Test
    void shouldFindAStallWhenTheKernelCompletesNoFrame() {
        String cause =
                run(
                        10,
                        () -> {
                            submitted += 100;
                            taken += 100;
                        });
        assertTrue(cause.contains("stopped sending"), cause);
    }

    @Test
    void shouldFindAStallWhenTheDriverTakesNoBuffers() {
        heldByDriver = 0;
        assertTrue(run(10, () -> {}).startsWith("eth0 queue 0 stopped receiving"));
    }
}
