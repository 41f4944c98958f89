package weave.core.engine;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import weave.core.udp.LaneSocket;

/**
 * What the agents and the conductor tell each other about one of a connection's further lanes. A
 * length that is noted during a take may be lost, which only delays a proof.
 */
public final class Lane {
    private final AtomicInteger longestSent = new AtomicInteger();
    private final AtomicInteger longestReceived = new AtomicInteger();
    private final AtomicReference<LaneSocket> socket = new AtomicReference<>();
    private final AtomicInteger remotePort = new AtomicInteger();

    Lane() {}

    /** {@code null} while its datagrams leave from the main port. */
    public LaneSocket socket() {
        return socket.getAcquire();
    }

    public void publishSocket(LaneSocket next) {
        socket.setRelease(next);
    }

    /** Notes a datagram with container frames. */
    void sent(int length) {
        if (length > longestSent.getOpaque()) {
            longestSent.setOpaque(length);
        }
    }

    /** Notes a datagram, which may be a probe. */
    void received(int length, int sourcePort) {
        if (length > longestReceived.getOpaque()) {
            longestReceived.setOpaque(length);
            remotePort.setOpaque(sourcePort);
        }
    }

    /** The source port of a recent datagram from the neighbour; 0 if none has arrived. */
    public int remotePort() {
        return remotePort.getOpaque();
    }

    /** The longest datagram with container frames since the last call, in bytes. */
    public int takeLongestSent() {
        return longestSent.getAndSet(0);
    }

    /** The longest datagram that has arrived since the last call, in bytes. */
    public int takeLongestReceived() {
        return longestReceived.getAndSet(0);
    }
}
