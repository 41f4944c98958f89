package weave.core.sleeve.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import weave.core.overlay.Reachability;

class DeliveryWatchTest implements DeliveryWatch.Actions {
    private static final long SECOND = 1_000_000_000L;

    private final DeliveryWatch watch = new DeliveryWatch(this);
    private final List<Reachability> states = new ArrayList<>();
    private long now;
    private long traffic;
    private int echoes;
    private boolean isEchoPending;
    private boolean isCountPending;

    @Override
    public void sendSpecial(int frameLength) {
        echoes++;
        isEchoPending = true;
    }

    @Override
    public void sendControl(int tag, byte[] payload) {
        isCountPending = true;
    }

    @Override
    public long trafficSent() {
        return traffic;
    }

    @Override
    public long datagramsReceived() {
        return 0;
    }

    @Override
    public void reachability(Reachability state) {
        states.add(state);
    }

    /** Runs with traffic. A negative count stands for no response over TCP. */
    private void run(int seconds, BooleanSupplier echoReturns, LongSupplier count) {
        long end = now + seconds * SECOND;
        while (watch.deadlineNanos() <= end) {
            now = watch.deadlineNanos();
            traffic++;
            watch.onTimer(now);
            if (isEchoPending && echoReturns.getAsBoolean()) {
                assertTrue(watch.takes(DeliveryWatch.ECHO_REPLY_LENGTH));
            }
            long counted = count.getAsLong();
            if (isCountPending && counted >= 0) {
                byte[] payload = ByteBuffer.allocate(Long.BYTES).putLong(counted).array();
                watch.control(DeliveryWatch.COUNT_RESPONSE, payload);
            }
            isEchoPending = false;
            isCountPending = false;
        }
    }

    @Test
    void shouldReportAndRecoverWhenTheNeighbourCountsNothingForAWhile() {
        watch.carry(true, now);
        run(2, () -> false, () -> 7);
        assertEquals(List.of(Reachability.UNREACHABLE), states);

        run(1, () -> true, () -> 7);
        assertEquals(List.of(Reachability.UNREACHABLE, Reachability.REACHABLE), states);
    }

    @Test
    void shouldReportSilenceWhenNothingComesBack() {
        watch.carry(true, now);
        run(2, () -> false, () -> -1);
        assertEquals(List.of(Reachability.SILENT), states);
    }

    @Test
    void shouldStayReachableWhenEchoesAreLostButTheCountRises() {
        watch.carry(true, now);
        run(60, () -> false, () -> traffic);
        assertEquals(List.of(), states);
    }

    @Test
    void shouldNotFlapWhenATenthOfThePacketsIsLost() {
        Random random = new Random(1);
        watch.carry(true, now);
        run(86_400, () -> random.nextDouble() < 0.81, () -> -1);
        assertEquals(List.of(), states);
    }

    @Test
    void shouldSendNothingWhenThereIsNoTraffic() {
        watch.carry(true, now);
        assertTrue(watch.takes(DeliveryWatch.ECHO_REPLY_LENGTH));
        for (int round = 0; round < 100; round++) {
            watch.onTimer(watch.deadlineNanos());
        }
        assertEquals(1, echoes);
    }
}
