package weave.core.engine;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.UnsafeBuffer;
import weave.core.overlay.OverlayTraffic;
import weave.core.sleeve.SleeveLayout;
import weave.linux.call.CallState;
import weave.linux.call.Files;
import weave.linux.call.Memory;

/**
 * A TCP socket that carries one sleeve connection's datagrams. Egress writes to it, ingress reads
 * from it, and the control thread decides how long. The last of the three to release it closes it.
 *
 * <pre>
 *   | length (2, big-endian) | datagram | length | datagram | ...
 * </pre>
 */
public final class TcpTunnel {
    static final int PREFIX_LENGTH = Short.BYTES;
    static final int RECORD_LENGTH_MAX = PREFIX_LENGTH + SleeveLayout.PAYLOAD_MAX;

    /** What {@link #endCause} returns while the connection lasts. */
    public static final int NOT_ENDED = -1;

    /** What it returns after the peer's FIN. Other values are errnos. */
    public static final int END_OF_STREAM = 0;

    /** With more unsent bytes, frames are dropped: a longer queue would only delay them. */
    private static final int BACKLOG_MAX = 128 << 10;

    /** Behind the backlog, there is room for the open datagram and for one GSO frame. */
    private static final int UNSENT_LENGTH = BACKLOG_MAX + 3 * RECORD_LENGTH_MAX;

    static final int MEMORY_LENGTH = UNSENT_LENGTH + RECORD_LENGTH_MAX;

    private static final int OWNERS = 3;

    final SleeveConnection connection;
    final int fd;

    /** Used by egress only. */
    final UnsafeBuffer unsent;

    int unsentLength;

    /** The beginning of a record whose end has not arrived. Used by ingress only. */
    final UnsafeBuffer partial;

    int partialLength;

    private final AtomicInteger tunnelCount;
    private final AtomicInteger owners = new AtomicInteger(OWNERS);
    private final AtomicLong datagramsSent = new AtomicLong();
    private final AtomicLong bytesSent = new AtomicLong();
    private final AtomicLong datagramsReceived = new AtomicLong();
    private final AtomicLong bytesReceived = new AtomicLong();
    private final AtomicInteger endCause = new AtomicInteger(NOT_ENDED);
    private final AtomicBoolean carries = new AtomicBoolean();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /**
     * @param memory the address of a mapping of {@link #MEMORY_LENGTH} bytes, which is taken over
     * @param tunnelCount is decremented when the socket is closed
     */
    TcpTunnel(SleeveConnection connection, int fd, long memory, AtomicInteger tunnelCount) {
        this.connection = connection;
        this.fd = fd;
        this.tunnelCount = tunnelCount;
        unsent = new UnsafeBuffer(memory, UNSENT_LENGTH);
        partial = new UnsafeBuffer(memory + UNSENT_LENGTH, RECORD_LENGTH_MAX);
    }

    /** Has egress send frames here, from its next duty cycle on. */
    public void carry() {
        carries.setRelease(true);
    }

    /** Why ingress has stopped reading. */
    public int endCause() {
        return endCause.getAcquire();
    }

    public OverlayTraffic traffic() {
        return new OverlayTraffic(
                datagramsSent.getAcquire(),
                bytesSent.getAcquire(),
                datagramsReceived.getAcquire(),
                bytesReceived.getAcquire());
    }

    boolean carries() {
        return carries.getAcquire();
    }

    boolean hasRoom() {
        return unsentLength < BACKLOG_MAX;
    }

    void countSent(int length) {
        count(datagramsSent, bytesSent, length);
    }

    void countReceived(int length) {
        count(datagramsReceived, bytesReceived, length);
    }

    void end(int cause) {
        endCause.setRelease(cause);
    }

    /** Asks the agents to release the tunnel; returns false if that was done before. */
    boolean markClosed() {
        return !isClosed.getAndSet(true);
    }

    boolean isClosed() {
        return isClosed.getAcquire();
    }

    void release(CallState state) {
        if (owners.decrementAndGet() == 0) {
            Files.close(state, fd);
            Memory.munmap(state, unsent.addressOffset(), MEMORY_LENGTH);
            tunnelCount.decrementAndGet();
        }
    }

    private static void count(AtomicLong datagrams, AtomicLong bytes, int length) {
        datagrams.setRelease(datagrams.getPlain() + 1);
        bytes.setRelease(bytes.getPlain() + length);
    }
}
