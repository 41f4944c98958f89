package weave.core.conductor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.conductor.CountExchange.Counts;
import weave.core.conductor.CountExchange.Round;
import weave.core.fastdp.FrameCounts;
import weave.core.overlay.OverlayStatus;

/** Two exchanges and a detector on a virtual clock that advances by milliseconds. */
class CountExchangeTest {
    private static final long MILLI = 1_000_000;
    private static final int BEAT_MILLIS = 150;

    private record Event(long atMillis, Runnable action) {}

    private final class End implements CountExchange.Actions {
        private final CountExchange exchange = new CountExchange(this);
        private FrameCounts frames = FrameCounts.NONE;
        private long heartbeatsSent;
        private long heartbeatsReceived;
        private boolean hasCounts = true;

        @Override
        public Optional<Counts> counts() {
            return Optional.of(new Counts(frames, heartbeatsSent, heartbeatsReceived))
                    .filter(_ -> hasCounts);
        }

        @Override
        public void sendControl(int tag, byte[] payload) {
            End other = other(this);
            messages++;
            deliver(
                    random.nextInt(meshDelayMillis + 1),
                    () -> {
                        other.exchange.control(tag, payload, now * MILLI);
                        if (other.exchange.isAsked()) {
                            other.exchange.poll(false, now * MILLI);
                        }
                    });
        }

        @Override
        public boolean measured(Round round, long nowNanos) {
            detector.take(round).ifPresent(mismatches::add);
            return detector.isSuspicious();
        }
    }

    private final Random random = new Random(1);
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atMillis));
    private final MismatchDetector detector = new MismatchDetector();
    private final List<String> mismatches = new ArrayList<>();
    private final End sender = new End();
    private final End receiver = new End();
    private int latencyMillis = 1;
    private int meshDelayMillis;
    private int framesPerSecond = 50;
    private int frameLength = 100;
    private double frameLoss;
    private double heartbeatLoss;
    private int messages;
    private long now;

    private End other(End end) {
        return end == sender ? receiver : sender;
    }

    private void deliver(int delayMillis, Runnable action) {
        events.add(new Event(now + latencyMillis + delayMillis, action));
    }

    private void run(int seconds) {
        for (long until = now + seconds * 1_000L; now < until; now++) {
            while (!events.isEmpty() && events.peek().atMillis() <= now) {
                events.remove().action().run();
            }
            if (now % BEAT_MILLIS == 0) {
                beat();
            }
            if (random.nextInt(1_000) < framesPerSecond) {
                sendFrame();
            }
        }
    }

    private void beat() {
        sender.exchange.poll(true, now * MILLI);
        sender.heartbeatsSent++;
        if (random.nextDouble() >= heartbeatLoss) {
            deliver(0, () -> receiver.heartbeatsReceived++);
        }
    }

    private void sendFrame() {
        sender.frames = sender.frames.plus(new FrameCounts(1, 0, 0));
        if (random.nextDouble() >= frameLoss) {
            FrameCounts one = new FrameCounts(0, 1, frameLength);
            deliver(0, () -> receiver.frames = receiver.frames.plus(one));
        }
    }

    private int loss() {
        return sender.exchange.lossPerMille(now * MILLI);
    }

    @Test
    void shouldMeasureNoLossWhenFramesAreOnlyInFlight() {
        latencyMillis = 200;
        meshDelayMillis = 1_000;
        for (int second = 0; second < 300; second++) {
            framesPerSecond = random.nextInt(1_000);
            run(1);
            assertTrue(loss() <= 0, "loss " + loss());
        }
        assertEquals(0, loss());
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.5, 1})
    void shouldFindAMismatchWithinFiveSecondsWhenOnlyFramesAreLost(double share) {
        run(10);
        frameLoss = share;
        run(5);
        assertFalse(mismatches.isEmpty());
        assertTrue(mismatches.getFirst().matches(".* \\d+ of \\d+ frames were lost"));
    }

    @ParameterizedTest
    @CsvSource({"2, 0.1, 0", "50, 0.1, 0", "50, 0.1, 0.1", "50, 0.5, 0.5"})
    void shouldFindNoMismatchWhenLossIsRandom(int rate, double ofFrames, double ofHeartbeats) {
        framesPerSecond = rate;
        frameLoss = ofFrames;
        heartbeatLoss = ofHeartbeats;
        run(ofFrames < 0.5 ? 10_800 : 600);
        assertEquals(List.of(), mismatches);
    }

    @Test
    void shouldReportLossAndNoMismatchWhenAFloodOverrunsAQueue() {
        framesPerSecond = 1_000;
        frameLength = 1_000;
        frameLoss = 0.9;
        run(60);
        assertEquals(List.of(), mismatches);
        assertEquals(900, loss(), 20);
    }

    @Test
    void shouldFindNoMismatchWhenOneBurstIsLost() {
        run(10);
        sender.frames = sender.frames.plus(new FrameCounts(100_000, 0, 0));
        run(60);
        assertEquals(List.of(), mismatches);
    }

    @Test
    void shouldMeasureNothingWhenCountsAreMissing() {
        receiver.hasCounts = false;
        frameLoss = 1;
        run(60);
        assertEquals(List.of(), mismatches);
        assertEquals(OverlayStatus.LOSS_UNKNOWN, loss());
    }

    @Test
    void shouldMeasureNoLossWhenCountersStartAgain() {
        run(60);
        receiver.frames = FrameCounts.NONE;
        run(10);
        sender.frames = FrameCounts.NONE;
        run(10);
        assertEquals(0, loss());
    }

    @Test
    void shouldSendNothingAndForgetTheLossWhenIdle() {
        run(10);
        framesPerSecond = 0;
        run(5);
        messages = 0;
        run(120);
        assertEquals(0, messages);
        assertEquals(OverlayStatus.LOSS_UNKNOWN, loss());
    }

    @Test
    void shouldKeepTheLossInRangeWhenResponsesAreGarbage() {
        for (int i = 0; i < 100_000; i++) {
            now += 2_000;
            sender.frames = sender.frames.plus(new FrameCounts(random.nextInt(100), 0, 0));
            sender.exchange.poll(true, now * MILLI);
            ByteBuffer payload = ByteBuffer.allocate(32);
            while (payload.hasRemaining()) {
                payload.putLong(random.nextLong() >>> random.nextInt(Long.SIZE));
            }
            byte[] cut = Arrays.copyOf(payload.array(), 20 + random.nextInt(12));
            sender.exchange.control(CountExchange.RESPONSE, cut, now * MILLI);
            events.clear();
            assertTrue(loss() >= -1 && loss() <= 1_000, "loss " + loss());
        }
    }
}
