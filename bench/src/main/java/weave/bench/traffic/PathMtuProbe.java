package weave.bench.traffic;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.OptionalInt;
import weave.bench.lab.BenchException;
import weave.linux.call.CallState;

/**
 * Measures the path MTU with datagrams that the far end returns. It needs no ICMP, so it also finds
 * a switch that silently drops jumbo frames.
 */
public final class PathMtuProbe {
    private static final int IPV4_HEADERS = 28;
    private static final int IPV6_HEADERS = 48;
    private static final int SMALLEST = 128;
    private static final int ETHERNET = 1500;

    /** Switches allow a few bytes more than their MTU, for VLAN tags. */
    private static final int TAGS = 18;

    private static final int ATTEMPTS = 4;
    private static final int TIMEOUT_MILLIS_MIN = 100;
    private static final int FIRST_TIMEOUT_MILLIS = 1000;

    /**
     * @param configured the MTU of the near end's route
     * @param measured the longest packet that passed in both directions, at most that; empty if
     *     none did
     */
    public record Result(int configured, OptionalInt measured) {
        public boolean isNarrower() {
            return measured.orElse(configured) < configured;
        }
    }

    private final CallState state = new CallState();
    private final UdpSocket socket;
    private final MemorySegment bytes;
    private final int headers;

    private PathMtuProbe(UdpSocket socket, MemorySegment bytes, int headers) {
        this.socket = socket;
        this.bytes = bytes;
        this.headers = headers;
    }

    public static Result measure(TrafficPath path) {
        Endpoint near = path.near();
        try (Responder _ = path.far().apply(Responder.Spec.of(Responder.Kind.ECHO));
                UdpSocket socket = near.udp(near.ports().echo(false), near.ports().echo(true));
                Arena arena = Arena.ofConfined()) {
            socket.forbidFragments();
            int headers = near.ip().contains(":") ? IPV6_HEADERS : IPV4_HEADERS;
            int configured = Math.min(socket.routeMtu(), UdpProbe.LENGTH_MAX + IPV4_HEADERS);
            PathMtuProbe probe =
                    new PathMtuProbe(socket, arena.allocate(UdpProbe.LENGTH_MAX), headers);
            return new Result(configured, probe.search(configured));
        }
    }

    /**
     * Whether a TCP stream stalls in either direction. MSS clamping or TCP's own MTU probing may
     * get it through a narrow path.
     */
    public static boolean stallsTcp(TrafficPath path) {
        if (!path.connects()) {
            return false;
        }
        try {
            SocketStream.run(path, 1, false, Duration.ofSeconds(1), 0);
            SocketStream.run(path, 1, true, Duration.ofSeconds(1), 0);
            return false;
        } catch (BenchException _) {
            return true;
        }
    }

    private OptionalInt search(int configured) {
        socket.receiveTimeout(FIRST_TIMEOUT_MILLIS);
        long begin = System.nanoTime();
        if (!passes(SMALLEST)) {
            return OptionalInt.empty();
        }
        long tripMillis = Duration.ofNanos(System.nanoTime() - begin).toMillis();
        socket.receiveTimeout(Math.clamp(2 * tripMillis, TIMEOUT_MILLIS_MIN, FIRST_TIMEOUT_MILLIS));
        if (passes(configured)) {
            return OptionalInt.of(configured);
        }
        int passed = SMALLEST;
        int failed = configured;
        while (failed - passed > 1) {
            int middle = (passed + failed) / 2;
            if (passes(middle)) {
                passed = middle;
            } else {
                failed = middle;
            }
        }
        // A burst of loss may have hit the first attempts.
        if (failed == configured && passes(configured)) {
            return OptionalInt.of(configured);
        }
        return OptionalInt.of(passed > ETHERNET && passed <= ETHERNET + TAGS ? ETHERNET : passed);
    }

    private boolean passes(int packetLength) {
        int length = packetLength - headers;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            socket.send(state, bytes, length);
            int received;
            do {
                // A shorter one is a late reply to an earlier probe.
                received = socket.receive(state, bytes);
            } while (received >= 0 && received < length);
            if (received >= length) {
                return true;
            }
        }
        return false;
    }
}
