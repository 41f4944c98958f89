package weave.bench.traffic;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import java.util.concurrent.FutureTask;
import weave.bench.lab.Namespace;
import weave.core.frame.FrameMemory;
import weave.core.udp.DatagramReceiver;
import weave.linux.call.CallState;
import weave.linux.call.Pollfd;
import weave.linux.call.Polling;

/** Counts the datagrams of one generator. */
final class UdpSink implements Responder {
    private static final int BATCH = 64;
    private static final int HEADROOM = 128;
    private static final int WAIT_MILLIS = 50;

    private final CallState state = new CallState();
    private final int length;
    private final long mark;
    private final UdpSocket socket;
    private final FutureTask<Void> task;
    private final DatagramReceiver receiver;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment readable = arena.allocate(Pollfd.LAYOUT);
    private volatile boolean stopped;
    private volatile long received;
    private volatile long spanNanos;

    /**
     * @param length the length of the payload
     * @param mark the first bytes of the payload; a datagram with another mark is from another run
     */
    UdpSink(Endpoint endpoint, int flow, int length, long mark) {
        this.length = length;
        this.mark = mark;
        Ports ports = endpoint.ports();
        socket = endpoint.udp(ports.datagrams(flow, true), ports.datagrams(flow, false));
        receiver = new DatagramReceiver(state, socket.fd(), BATCH, length + HEADROOM);
        Pollfd.set(readable, 0, socket.fd(), Pollfd.POLLIN);
        task = endpoint.namespace().begin("bench-sink", () -> run(endpoint.affinity(), flow));
    }

    private Void run(Affinity affinity, int flow) {
        affinity.pinFlow(flow);
        FrameMemory memory = receiver.memory();
        long total = 0;
        long firstNanos = 0;
        while (!stopped) {
            int count = receiver.receive();
            for (int i = 0; i < count; i++) {
                boolean ours =
                        receiver.length(i) == length
                                && memory.buffer()
                                                .getLong(
                                                        receiver.offset(i), ByteOrder.nativeOrder())
                                        == mark;
                total += ours ? 1 : 0;
            }
            if (total > received) {
                long now = System.nanoTime();
                firstNanos = received == 0 ? now : firstNanos;
                spanNanos = now - firstNanos;
                received = total;
            }
            if (count == 0) {
                Polling.poll(state, readable.address(), 1, WAIT_MILLIS);
            }
        }
        return null;
    }

    /** Its clock runs from the first datagram to the latest. */
    @Override
    public Count count() {
        return new Count(received, spanNanos);
    }

    /** Lets its thread end, without waiting for it. */
    void stop() {
        stopped = true;
    }

    @Override
    public void close() {
        stop();
        try (socket;
                receiver;
                arena) {
            Namespace.await(task);
        }
    }
}
