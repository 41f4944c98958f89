package weave.core.sleeve;

import java.nio.ByteOrder;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import weave.core.overlay.FrameOpener;

/**
 * Unpacks the datagrams of one neighbour: opens them in place, refuses those that came before, and
 * hands their frames to a {@link RecordHandler}. It returns what became of each datagram, for the
 * caller to count. There is one for each connection, used by one thread.
 */
public final class SleeveDecoder {
    /** All frames were delivered. */
    public static final int OK = 0;

    /**
     * The datagram has no room for the sender's name, or for the sequence field of a sealed one.
     */
    public static final int TOO_SHORT = 1;

    /** The datagram was not sealed by the neighbour, or it was changed on the way. */
    public static final int FORGED = 2;

    /** The datagram is genuine, but it has come before or is too old to tell. */
    public static final int REPLAYED = 3;

    /** The last record claims more bytes than there are; those before it were delivered. */
    public static final int TRUNCATED_RECORD = 4;

    /** Less than the head of a record is left over; all frames were delivered. */
    public static final int TRAILING_GARBAGE = 5;

    /** The number of results, for tables of counters. */
    public static final int RESULTS = 6;

    /** What {@link #soleFrame} returns for any other datagram. */
    public static final int NO_FRAME = -1;

    private final FrameOpener opener;
    private final int overhead;
    private final ReplayWindow dfWindow;
    private final ReplayWindow nonDfWindow;

    /**
     * @param opener {@code null} if the neighbour sends in clear
     */
    public SleeveDecoder(FrameOpener opener) {
        this(opener, ReplayWindow::new);
    }

    /** The same with smaller replay windows, for a further lane. */
    public static SleeveDecoder ofLane(FrameOpener opener) {
        return new SleeveDecoder(opener, () -> new ReplayWindow(ReplayWindow.LANE_WINDOW_BITS));
    }

    private SleeveDecoder(FrameOpener opener, Supplier<ReplayWindow> windows) {
        this.opener = opener;
        overhead = SleeveLayout.packetOverhead(opener == null ? 0 : opener.expectedTagLength());
        dfWindow = opener == null ? null : windows.get();
        nonDfWindow = opener == null ? null : windows.get();
    }

    /**
     * Delivers the frames of a whole UDP payload; a sealed one is opened in place.
     *
     * @param length untrusted; the caller has read the sender's name at the front
     */
    public int decode(MutableDirectBuffer buffer, int offset, int length, RecordHandler handler) {
        int result = open(buffer, offset, length);
        return result == OK ? deliver(buffer, offset, length, handler) : result;
    }

    /**
     * The first half of {@link #decode}: authenticates and decrypts a datagram, if the connection
     * is encrypted, and rejects a replay.
     *
     * @return {@link #OK} if its records may be read
     */
    public int open(MutableDirectBuffer buffer, int offset, int length) {
        if (length < SleeveLayout.NAME_LENGTH) {
            return TOO_SHORT;
        }
        return opener == null ? OK : openSealed(buffer, offset, length);
    }

    /**
     * Finds the frame of an opened datagram that consists of one record with these peers.
     *
     * @return the frame's offset, or {@link #NO_FRAME}; the frame ends with the datagram
     */
    public int soleFrame(
            DirectBuffer buffer, int offset, int length, long source, long destination) {
        int record = offset + overhead;
        int frameLength = length - overhead - SleeveLayout.FRAME_OVERHEAD;
        boolean matches =
                frameLength >= 0
                        && frameLength <= 0xFFFF
                        && SleeveLayout.hasRecordHead(
                                buffer, record, source, destination, frameLength);
        return matches ? record + SleeveLayout.FRAME_OVERHEAD : NO_FRAME;
    }

    private int openSealed(MutableDirectBuffer buffer, int offset, int length) {
        int sealed = length - SleeveLayout.NAME_LENGTH - SleeveLayout.SEQUENCE_LENGTH;
        if (sealed < 0) {
            return TOO_SHORT;
        }
        int tag = offset + length - sealed;
        long field = buffer.getLong(offset + SleeveLayout.SEQUENCE_OFFSET, ByteOrder.BIG_ENDIAN);
        if (length < overhead || !opener.open(buffer, tag, sealed, field)) {
            return FORGED;
        }
        // Not earlier, because only a genuine datagram may move the window.
        ReplayWindow window = (field & SleeveLayout.SEQUENCE_DF) != 0 ? dfWindow : nonDfWindow;
        return window.accept(opener.number(field)) ? OK : REPLAYED;
    }

    /** The second half of {@link #decode}, for a datagram that {@link #open} has accepted. */
    public int deliver(MutableDirectBuffer buffer, int offset, int size, RecordHandler handler) {
        int end = offset + size;
        int record = offset + overhead;
        while (end - record >= SleeveLayout.FRAME_OVERHEAD) {
            int frame = record + SleeveLayout.FRAME_OVERHEAD;
            int length =
                    buffer.getShort(record + SleeveLayout.LENGTH_OFFSET, ByteOrder.BIG_ENDIAN)
                            & 0xFFFF;
            if (length > end - frame) {
                return TRUNCATED_RECORD;
            }
            long source = SleeveLayout.name(buffer, record + SleeveLayout.SOURCE_OFFSET);
            long destination = SleeveLayout.name(buffer, record + SleeveLayout.DESTINATION_OFFSET);
            handler.onRecord(source, destination, buffer, frame, length);
            record = frame + length;
        }
        return record == end ? OK : TRAILING_GARBAGE;
    }
}
