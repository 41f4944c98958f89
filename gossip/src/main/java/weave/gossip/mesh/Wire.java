package weave.gossip.mesh;

import java.net.InetSocketAddress;

/** One TCP connection, or what stands for it in tests. Used on the control loop only. */
public interface Wire {
    /** The most bytes that wait for a peer that does not read; with more, the peer is given up. */
    int PENDING_MAX = 16 << 20;

    /** The reason when the other end has closed in order, without a reset. */
    String END = "EOF";

    InetSocketAddress localAddress();

    InetSocketAddress remoteAddress();

    /** Makes {@code listener} hear what arrives from now on; called once. */
    void start(WireListener listener);

    /**
     * Sends {@code bytes}, which are taken over. With more than {@link #PENDING_MAX} unsent, the
     * wire closes and its listener is told.
     */
    void write(byte[] bytes);

    /** The smoothed round-trip time as the transport measures it, in microseconds; 0 if unknown. */
    long roundTripMicros();

    /**
     * Whether the other host has sent a TCP acknowledgement within the last {@code nanos}; false if
     * the transport does not know.
     */
    default boolean isAcknowledged(long nanos) {
        return false;
    }

    /**
     * The present interval of TCP's retransmissions, which doubles with each failure; 0 if all data
     * is acknowledged in time, or the transport does not know.
     */
    default long retransmitIntervalNanos() {
        return 0;
    }

    /**
     * Whether little is unsent. If not, messages that can wait should wait for {@link
     * WireListener#writable()}.
     */
    boolean writable();

    /** The socket's file descriptor, which stays this wire's; negative if it has none. */
    default int descriptor() {
        return -1;
    }

    /** Resets the connection and forgets what is unsent. The listener hears nothing any more. */
    void close();
}
