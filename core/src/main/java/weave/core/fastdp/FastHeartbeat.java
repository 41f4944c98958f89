package weave.core.fastdp;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The frame by which neighbours find out whether the fast datapath carries anything, and of what
 * length. See docs/protocol/fastdp.md.
 *
 * <pre>
 *   | 14 zeros | connection UID (8) | length of the whole frame (2) | zeros ... |
 * </pre>
 */
public final class FastHeartbeat {
    /** Bytes of the shortest heartbeat. */
    public static final int LENGTH_MIN = 24;

    /** Bytes of a heartbeat that requests a short one. */
    static final int LENGTH_REQUEST = 25;

    /** Bytes of a heartbeat that requests a short one and one of full length. */
    public static final int LENGTH_FULL_REQUEST = 26;

    /** Bytes of a heartbeat that requests {@link FastControl#PROBE_REPORT}. */
    public static final int LENGTH_REPORT_REQUEST = 27;

    /** Bytes of a short heartbeat that says that fewer will follow. */
    public static final int LENGTH_QUIET = 32;

    private static final int UID_OFFSET = 14;
    private static final int LENGTH_OFFSET = 22;
    private static final int LENGTH_MASK = 0xFFFF;

    private FastHeartbeat() {}

    /** Writes a heartbeat of {@code length} bytes, at least {@link #LENGTH_MIN}. */
    public static void write(
            MutableDirectBuffer buffer, int offset, int length, long connectionUid) {
        buffer.setMemory(offset, length, (byte) 0);
        buffer.putLong(offset + UID_OFFSET, connectionUid, ByteOrder.BIG_ENDIAN);
        buffer.putShort(offset + LENGTH_OFFSET, (short) length, ByteOrder.BIG_ENDIAN);
    }

    /** Whether a special frame, which is untrusted, is a heartbeat that arrived whole. */
    public static boolean isWhole(DirectBuffer buffer, int offset, int length) {
        return length >= LENGTH_MIN
                && (buffer.getShort(offset + LENGTH_OFFSET, ByteOrder.BIG_ENDIAN) & LENGTH_MASK)
                        == (length & LENGTH_MASK);
    }

    /** Whether a heartbeat of this length asks for an immediate response. */
    public static boolean isRequest(int length) {
        return length == LENGTH_REQUEST || length == LENGTH_FULL_REQUEST;
    }

    /** Whether a heartbeat of this length tests what the path carries. */
    public static boolean isLong(int length) {
        return length > LENGTH_QUIET;
    }

    /** The UID of the connection that a heartbeat is about. */
    public static long connectionUid(DirectBuffer buffer, int offset) {
        return buffer.getLong(offset + UID_OFFSET, ByteOrder.BIG_ENDIAN);
    }
}
