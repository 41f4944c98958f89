package weave.bench.traffic;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.FutureTask;
import weave.bench.lab.Namespace;
import weave.linux.call.CallState;

/**
 * Returns the datagrams of a {@link PingPong} or {@link PathMtuProbe}, without fragmenting them.
 */
final class UdpEcho implements Responder {
    private static final int WAIT_MILLIS = 50;

    private final UdpSocket socket;
    private final FutureTask<Void> task;
    private volatile boolean stopped;

    UdpEcho(Endpoint endpoint) {
        socket = endpoint.udp(endpoint.ports().echo(true), endpoint.ports().echo(false));
        socket.receiveTimeout(WAIT_MILLIS);
        socket.forbidFragments();
        task = endpoint.namespace().begin("bench-echo", () -> run(endpoint.affinity()));
    }

    private Void run(Affinity affinity) {
        affinity.pinToLast();
        CallState state = new CallState();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment bytes = arena.allocate(UdpProbe.LENGTH_MAX, Long.BYTES);
            while (!stopped) {
                int length = socket.receive(state, bytes);
                if (length > 0) {
                    socket.send(state, bytes, length);
                }
            }
        }
        return null;
    }

    @Override
    public void close() {
        stopped = true;
        try (socket) {
            Namespace.await(task);
        }
    }
}
