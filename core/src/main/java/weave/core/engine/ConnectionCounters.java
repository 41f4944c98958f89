package weave.core.engine;

import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersManager;
import weave.core.peer.PeerName;

/** Counts the datagrams that one connection has carried, and their bytes, both ways. */
public final class ConnectionCounters implements AutoCloseable {
    private final AtomicCounter datagramsSent;
    private final AtomicCounter bytesSent;
    private final AtomicCounter datagramsReceived;
    private final AtomicCounter bytesReceived;

    /**
     * Allocates the counters, so not for hot code.
     *
     * @param kind comes before the counters' names; empty or with a space at its end
     */
    public ConnectionCounters(CountersManager manager, long remotePeer, String kind) {
        String prefix = "CONNECTION " + PeerName.format(remotePeer) + " " + kind;
        datagramsSent = manager.newCounter(prefix + "DATAGRAMS_SENT");
        bytesSent = manager.newCounter(prefix + "BYTES_SENT");
        datagramsReceived = manager.newCounter(prefix + "DATAGRAMS_RECEIVED");
        bytesReceived = manager.newCounter(prefix + "BYTES_RECEIVED");
    }

    /** Counts a datagram that the only egress has handed over. */
    void datagramSent(int length) {
        datagramsSent.incrementRelease();
        bytesSent.getAndAddRelease(length);
    }

    /** Counts datagrams that the egress of any lane has handed over, of {@code bytes} together. */
    void datagramsSent(int count, long bytes) {
        datagramsSent.getAndAdd(count);
        bytesSent.getAndAdd(bytes);
    }

    /** Counts a datagram that ingress has received and could open. */
    void datagramReceived(int length) {
        datagramsReceived.incrementRelease();
        bytesReceived.getAndAddRelease(length);
    }

    /** Counts datagrams that the ingress of any lane has received and could open. */
    void datagramsReceived(int count, int bytes) {
        datagramsReceived.getAndAdd(count);
        bytesReceived.getAndAdd(bytes);
    }

    public long datagramsSent() {
        return datagramsSent.get();
    }

    public long bytesSent() {
        return bytesSent.get();
    }

    public long datagramsReceived() {
        return datagramsReceived.get();
    }

    public long bytesReceived() {
        return bytesReceived.get();
    }

    /**
     * Gives the counters back. They are reused only after a while, when no agent uses them any
     * more.
     */
    @Override
    public void close() {
        datagramsSent.close();
        bytesSent.close();
        datagramsReceived.close();
        bytesReceived.close();
    }
}
