package weave.core.engine;

import org.agrona.MutableDirectBuffer;
import weave.core.sleeve.SleeveDecoder;
import weave.core.sleeve.SleeveLayout;

/**
 * Ingress's fast path for the datagrams of one {@code UDP_GRO} message. They are usually the
 * segments of one GSO frame, one segment each. Only the first needs the MAC lookups and the
 * forwarding decision; a later datagram with the same peers and headers is appended to the frame
 * that is being joined, and all of those are counted together.
 *
 * <p>The decoder has authenticated every datagram and checked it for replay before it comes here.
 */
final class SegmentRun {
    private final DataplaneCounters counters;

    /** {@code null} while there is no run. */
    private Arrivals arrivals;

    private SleeveConnection connection;
    private long source;
    private long destination;
    private int datagrams;
    private int bytes;

    SegmentRun(DataplaneCounters counters) {
        this.counters = counters;
    }

    /**
     * Starts a run behind the frame that {@code to} has just accepted.
     *
     * @param sourcePeer as the record has it, including {@link SleeveLayout#MARK_PARTIAL_CHECKSUM}
     */
    void begin(Arrivals to, SleeveConnection from, long sourcePeer, long destinationPeer) {
        end();
        arrivals = to;
        connection = from;
        source = sourcePeer;
        destination = destinationPeer;
    }

    /**
     * Appends an opened datagram if it holds the run's next segment and nothing else.
     *
     * @return false if the datagram needs the full path; at most its ECN field has changed then
     */
    boolean extend(
            SleeveConnection from,
            int outerClass,
            MutableDirectBuffer buffer,
            int offset,
            int length) {
        if (arrivals == null || from != connection) {
            return false;
        }
        int frame = from.decoder().soleFrame(buffer, offset, length, source, destination);
        int frameLength = offset + length - frame;
        // The mark comes first: only segments with equal ECN fields are joined.
        if (frame == SleeveDecoder.NO_FRAME
                || !from.decapsulate(outerClass, buffer, frame, frameLength)
                || !arrivals.extend(frame, frameLength)) {
            return false;
        }
        datagrams++;
        bytes += length;
        return true;
    }

    /** Ends the run, if there is one, and counts its datagrams. */
    void end() {
        if (datagrams > 0) {
            counters.add(DataplaneCounter.FRAMES_RECEIVED, datagrams);
            connection.countReceived(datagrams, bytes);
            datagrams = 0;
            bytes = 0;
        }
        arrivals = null;
    }
}
