package weave.core.udp;

import org.agrona.MutableDirectBuffer;
import weave.core.frame.FrameMemory;

/**
 * Takes datagrams that are built in place and sent in batches. A datagram is claimed, written, and
 * submitted or released; what was submitted leaves with the next flush. What cannot be sent is told
 * to {@link DatagramSender.Refusals}. Used by egress only.
 */
public interface DatagramTarget extends AutoCloseable {
    /** The buffer in which datagrams are built. */
    MutableDirectBuffer buffer();

    /** The memory that {@link #buffer} is part of. */
    FrameMemory memory();

    /**
     * Whether there is room for so many bytes, and so many datagrams, before the next flush. After
     * a flush there is room for as much as the target was made for.
     */
    boolean hasRoom(int bytes, int datagrams);

    /**
     * Reserves room for a datagram and returns its offset. The caller has made sure of the room by
     * {@link #hasRoom}.
     */
    int claim(int lengthMax);

    /** Gives claimed room back unused. */
    void release(int offset);

    /**
     * Queues a datagram, with bytes at its end that may lie elsewhere until the next flush.
     *
     * @param path how the datagram leaves
     * @param lane gives the source port, with DF; {@code null} for the main port
     * @param offset as {@link #claim} returned it
     * @param headLength bytes at {@code offset}
     * @param tailAddress the address of the bytes that lie elsewhere
     * @param tailLength how many lie elsewhere; 0 if none do
     * @param source our address, whose port is ignored; {@link UdpAddress#NONE} to let the system
     *     choose
     * @param connectionId told to {@link DatagramSender.Refusals}
     * @param trafficClass the DSCP and ECN of its IP header
     */
    void submit(
            SendPath path,
            LaneSocket lane,
            int offset,
            int headLength,
            long tailAddress,
            int tailLength,
            UdpAddress destination,
            UdpAddress source,
            int connectionId,
            int trafficClass);

    /** Sends all that waits. All room is free afterwards, unless a datagram is still open. */
    void flush();

    /**
     * Whether some of what was flushed has yet to leave, because the system could not take it:
     * flush again in a while, also if there is nothing else to send.
     */
    boolean isUnsent();

    /** How many datagrams have been taken to be sent since the start. */
    long datagramsSent();

    /** How many bytes of UDP payload have been taken to be sent since the start. */
    long bytesSent();

    @Override
    void close();
}
