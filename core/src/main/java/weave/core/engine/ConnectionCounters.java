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

    /** Counts a datagram that egress has handed over. */
    void datagramSent(int length) {
        datagramsSent.incrementRelease();
        bytesSent.getAndAddRelease(length);
    }

    /** Counts a datagram that ingress has received and could open. */
    void datagramReceived(int length) {
        datagramsReceived.incrementRelease();
        bytesReceived.getAndAddRelease(length);
    }

    /** Counts several such datagrams, of {@code bytes} together. */
    void datagramsReceived(int count, int bytes) {
        datagramsReceived.getAndAddRelease(count);
        bytesReceived.getAndAddRelease(bytes);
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
