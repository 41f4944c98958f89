package weave.bench.traffic;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import weave.bench.carrier.Ends;
import weave.bench.lab.BenchException;
import weave.bench.lab.Namespace;
import weave.linux.call.CallState;

/**
 * Sends a datagram of 64 bytes, waits for its echo, and sends the next one. While an echo is late,
 * no others are sent, whose delay would then be missing (coordinated omission). The corrected
 * histogram adds it, as if a datagram had been due every median round trip. The two ends run on
 * different processors, as on two hosts: on the same processor, to wake the other thread would cost
 * only a fraction.
 */
final class PingPong {
    private static final int LENGTH = 64;
    private static final int PORT = 7102;
    private static final int SOURCE_PORT = 7103;
    private static final int LOST_MILLIS = 200;
    private static final long TRIP_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final int SIGNIFICANT_DIGITS = 3;
    private static final double LEAD = 0.2;

    /** Round trips in nanoseconds. A lost datagram counts with the time that we waited for it. */
    record Trips(Histogram measured, Histogram corrected) {}

    private final int seconds;
    private volatile boolean stopped;

    PingPong(int seconds) {
        this.seconds = seconds;
    }

    Trips run(Ends ends) {
        FutureTask<Void> echoing = ends.right().begin("bench-echo", () -> echo(ends));
        try {
            Histogram trips = ends.left().call(() -> play(ends));
            if (trips.getTotalCount() == 0) {
                throw new BenchException("latency: no echo reply received");
            }
            long due = trips.getValueAtPercentile(50);
            return new Trips(trips, trips.copyCorrectedForCoordinatedOmission(due));
        } finally {
            stopped = true;
            Namespace.await(echoing);
        }
    }

    private Void echo(Ends ends) {
        Affinity.pinToLast();
        CallState state = new CallState();
        try (Arena arena = Arena.ofConfined();
                UdpSocket socket =
                        UdpSocket.open(ends.rightIp(), PORT, ends.leftIp(), SOURCE_PORT)) {
            MemorySegment bytes = arena.allocate(LENGTH, Long.BYTES);
            socket.receiveTimeout(LOST_MILLIS);
            while (!stopped) {
                if (socket.receive(state, bytes) == LENGTH) {
                    socket.send(state, bytes);
                }
            }
        }
        return null;
    }

    private Histogram play(Ends ends) {
        Affinity.pinToFirst();
        Histogram trips = new Histogram(TRIP_NANOS_MAX, SIGNIFICANT_DIGITS);
        CallState state = new CallState();
        try (Arena arena = Arena.ofConfined();
                UdpSocket socket =
                        UdpSocket.open(ends.leftIp(), SOURCE_PORT, ends.rightIp(), PORT)) {
            socket.receiveTimeout(LOST_MILLIS);
            MemorySegment bytes = arena.allocate(LENGTH, Long.BYTES);
            long begin = System.nanoTime();
            long counting = begin + (long) (seconds * LEAD * 1e9);
            long end = counting + TimeUnit.SECONDS.toNanos(seconds);
            long number = 0;
            for (long now = begin; now - end < 0; now = System.nanoTime()) {
                trip(socket, state, bytes, ++number);
                if (now - counting >= 0) {
                    trips.recordValue(Math.min(System.nanoTime() - now, TRIP_NANOS_MAX));
                }
            }
        }
        return trips;
    }

    /**
     * Sends a datagram and waits for its echo. Ignores echoes of earlier datagrams that were given
     * up.
     */
    private static void trip(UdpSocket socket, CallState state, MemorySegment bytes, long number) {
        bytes.set(ValueLayout.JAVA_LONG, 0, number);
        socket.send(state, bytes);
        int length;
        do {
            length = socket.receive(state, bytes);
        } while (length == LENGTH && bytes.get(ValueLayout.JAVA_LONG, 0) != number);
    }
}
