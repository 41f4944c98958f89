package weave.core.engine;

import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RecordDescriptor;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;
import weave.core.udp.SourceAddress;
import weave.core.udp.UdpAddress;

/**
 * Carries reports from the agents to the conductor: of special frames that arrived, datagrams that
 * were too long for their path, and whatever else concerns connections.
 *
 * <pre>
 *   | connection id (4) | value (4) | connection UID (8) | peer (8) | time (8) | address (20) |
 * </pre>
 */
public final class EventRing {
    /**
     * A heartbeat of sleeve has arrived: with its connection UID and the address that it came from.
     */
    public static final int HEARTBEAT = 1;

    /** A fragmentation test has arrived with the right length, all zero. */
    public static final int FRAGMENTATION_TEST = 2;

    /** A path-MTU probe has arrived: the value is the length of its frame. */
    public static final int PROBE = 3;

    /** The kernel refused a DF datagram as too long. */
    public static final int TOO_BIG = 4;

    /** The local port is gone: the errno is the value, and there is no connection. */
    public static final int PORT_LOST = 5;

    /** The connection is running out of keys. */
    public static final int KEYS_SPENT = 6;

    /**
     * The kernel does not cut messages into datagrams on the way to an address: the errno is the
     * value, and there is no connection.
     */
    public static final int NOT_CUT = 7;

    /**
     * A heartbeat of the fast datapath has arrived: its length is the value, and there is no
     * connection id.
     */
    public static final int FAST_HEARTBEAT = 8;

    /**
     * A MAC address was seen to send: it is in place of the connection UID, with the peer at which
     * it lives.
     */
    public static final int LEARNED = 9;

    /**
     * The device for a kernel datapath's upcalls is gone: the errno is the value, and there is no
     * connection.
     */
    public static final int UPCALLS_LOST = 10;

    /** A datagram has left that a narrower path would lose; told when awaited. */
    public static final int LONG_SENT = 11;

    /** The connection's TCP tunnel has ended. */
    public static final int TUNNEL_ENDED = 12;

    private static final int VALUE_OFFSET = 4;
    private static final int UID_OFFSET = 8;
    private static final int PEER_OFFSET = 16;
    private static final int TIME_OFFSET = 24;
    private static final int HIGH_OFFSET = 32;
    private static final int LOW_OFFSET = 40;
    private static final int PORT_OFFSET = 48;

    /**
     * With the ring's own header this is a power of two, so that records never leave a gap at the
     * end of the ring: who reads there would find nothing, and sleep although there is more.
     */
    private static final int LENGTH = 64 - RecordDescriptor.HEADER_LENGTH;

    private static final SourceAddress NO_ADDRESS = new SourceAddress();

    private final RingBuffer ring =
            new ManyToOneRingBuffer(
                    new UnsafeBuffer(
                            ByteBuffer.allocateDirect(
                                    2 * Limits.EVENT_RING_LENGTH
                                            + RingBufferDescriptor.TRAILER_LENGTH)));

    /**
     * Reports an event; returns false when the conductor is far behind and the event is lost. Any
     * agent may call this.
     */
    boolean offer(int type, int connectionId, int value, long connectionUid, long peer) {
        return offer(type, connectionId, value, connectionUid, peer, NO_ADDRESS);
    }

    /** Reports an event with an address. */
    boolean offer(
            int type, int connectionId, int value, long connectionUid, SourceAddress address) {
        return offer(type, connectionId, value, connectionUid, 0, address);
    }

    /** Reports a special frame of sleeve. The port at which it arrived takes the peer's place. */
    boolean offerSpecial(
            int type,
            int connectionId,
            int length,
            long connectionUid,
            SourceAddress source,
            int localPort) {
        return offer(type, connectionId, length, connectionUid, localPort, source);
    }

    private boolean offer(
            int type,
            int connectionId,
            int value,
            long connectionUid,
            long peer,
            SourceAddress address) {
        int index = ring.tryClaim(type, LENGTH);
        if (index < 0) {
            return false;
        }
        MutableDirectBuffer buffer = ring.buffer();
        buffer.putInt(index, connectionId);
        buffer.putInt(index + VALUE_OFFSET, value);
        buffer.putLong(index + UID_OFFSET, connectionUid);
        buffer.putLong(index + PEER_OFFSET, peer);
        buffer.putLong(index + HIGH_OFFSET, address.high());
        buffer.putLong(index + LOW_OFFSET, address.low());
        buffer.putInt(index + PORT_OFFSET, address.port());
        buffer.putLong(index + TIME_OFFSET, System.nanoTime());
        ring.commit(index);
        return true;
    }

    /** Has {@code handler} take all waiting events. Called by the conductor. */
    public int drain(MessageHandler handler) {
        return ring.read(handler);
    }

    public static int connectionId(DirectBuffer buffer, int index) {
        return buffer.getInt(index);
    }

    public static int value(DirectBuffer buffer, int index) {
        return buffer.getInt(index + VALUE_OFFSET);
    }

    public static long connectionUid(DirectBuffer buffer, int index) {
        return buffer.getLong(index + UID_OFFSET);
    }

    public static UdpAddress address(DirectBuffer buffer, int index) {
        return new UdpAddress(
                buffer.getLong(index + HIGH_OFFSET),
                buffer.getLong(index + LOW_OFFSET),
                buffer.getInt(index + PORT_OFFSET));
    }

    public static long peer(DirectBuffer buffer, int index) {
        return buffer.getLong(index + PEER_OFFSET);
    }

    /** The port at which a special frame of sleeve arrived. */
    public static int localPort(DirectBuffer buffer, int index) {
        return (int) peer(buffer, index);
    }

    /** When an event was reported, by {@link System#nanoTime}. */
    public static long nanos(DirectBuffer buffer, int index) {
        return buffer.getLong(index + TIME_OFFSET);
    }
}
