package weave.bench.traffic;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import weave.bench.lab.BenchException;
import weave.linux.call.CallState;

/**
 * Sends a datagram of 64 bytes, waits for its echo, and sends the next one. The two ends run on
 * different processors, as on two hosts: on the same processor, to wake the other thread would cost
 * only a fraction.
 */
final class PingPong {
    static final int LENGTH = 64;

    private static final int LOST_MILLIS = 200;
    private static final long TRIP_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final int SIGNIFICANT_DIGITS = 3;
    private static final double LEAD = 0.2;

    /**
     * @param answered the round trips in nanoseconds
     * @param unanswered the times that we waited for lost datagrams
     */
    record Trips(Histogram answered, Histogram unanswered) {}

    private final int seconds;

    PingPong(int seconds) {
        this.seconds = seconds;
    }

    Trips run(TrafficPath path) {
        Endpoint near = path.near();
        try (Responder _ = path.far().apply(Responder.Spec.of(Responder.Kind.ECHO));
                UdpSocket socket = near.udp(near.ports().echo(false), near.ports().echo(true))) {
            Trips trips = near.namespace().call(() -> play(socket, near.affinity()));
            if (trips.answered.getTotalCount() + trips.unanswered.getTotalCount() == 0) {
                throw new BenchException(
                        "latency: no reply from UDP port %d within %d s"
                                .formatted(near.ports().echo(true), Backlog.DRAIN.toSeconds()));
            }
            return trips;
        }
    }

    private static Histogram histogram() {
        return new Histogram(TRIP_NANOS_MAX, SIGNIFICANT_DIGITS);
    }

    /** Returns empty histograms if no echo arrived. */
    private Trips play(UdpSocket socket, Affinity affinity) {
        affinity.pinToFirst();
        Trips trips = new Trips(histogram(), histogram());
        CallState state = new CallState();
        try (Arena arena = Arena.ofConfined()) {
            socket.receiveTimeout(LOST_MILLIS);
            MemorySegment bytes = arena.allocate(LENGTH, Long.BYTES);
            long number = 0;
            long deadline = System.nanoTime() + Backlog.DRAIN.toNanos();
            while (!trip(socket, state, bytes, ++number)) {
                if (System.nanoTime() - deadline > 0) {
                    return trips;
                }
            }
            long counting = System.nanoTime() + (long) (seconds * LEAD * 1e9);
            while (System.nanoTime() - counting < 0) {
                trip(socket, state, bytes, ++number);
            }
            long now = System.nanoTime();
            long end = now + TimeUnit.SECONDS.toNanos(seconds);
            while (now - end < 0) {
                Histogram into =
                        trip(socket, state, bytes, ++number) ? trips.answered : trips.unanswered;
                into.recordValue(Math.min(System.nanoTime() - now, TRIP_NANOS_MAX));
                now = System.nanoTime();
            }
        }
        return trips;
    }

    /**
     * Sends a datagram and waits for its echo. Ignores echoes of earlier datagrams that were given
     * up. Returns whether the echo arrived.
     */
    private static boolean trip(
            UdpSocket socket, CallState state, MemorySegment bytes, long number) {
        bytes.set(ValueLayout.JAVA_LONG, 0, number);
        socket.send(state, bytes);
        int length;
        do {
            length = socket.receive(state, bytes);
        } while (length == LENGTH && bytes.get(ValueLayout.JAVA_LONG, 0) != number);
        return length == LENGTH;
    }
}
