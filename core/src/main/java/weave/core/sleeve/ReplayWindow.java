package weave.core.sleeve;

import java.util.Arrays;

/**
 * Remembers which sequence numbers have come already. Numbers fall into windows of 2^20, or less;
 * the current window and the one before it are remembered exactly, older numbers are refused, and
 * any newer number moves the windows on.
 *
 * <pre>
 *   number:  | window (43 bits) | offset in it (20 bits) |
 *
 *    refused  | previous | current | next: becomes current | later: both forgotten
 * </pre>
 */
final class ReplayWindow {
    /** As in Weave Net. */
    private static final int WINDOW_BITS = 20;

    /** A lane has one path through the network, and a connection has many lanes. */
    static final int LANE_WINDOW_BITS = 14;

    private final int windowBits;
    private long window;
    private long[] current;
    private long[] previous;

    ReplayWindow() {
        this(WINDOW_BITS);
    }

    ReplayWindow(int windowBits) {
        this.windowBits = windowBits;
        current = new long[(1 << windowBits) / Long.SIZE];
        previous = new long[current.length];
    }

    /**
     * Returns whether a number is new, and remembers it.
     *
     * @param sequence 0 to 2^63 - 1
     */
    boolean accept(long sequence) {
        long ahead = (sequence >>> windowBits) - window;
        int offset = (int) sequence & (1 << windowBits) - 1;
        if (ahead < -1) {
            return false;
        }
        if (ahead == -1) {
            return testAndSet(previous, offset);
        }
        if (ahead > 0) {
            advance(ahead);
        }
        return testAndSet(current, offset);
    }

    private void advance(long windows) {
        window += windows;
        long[] oldest = previous;
        previous = current;
        current = oldest;
        Arrays.fill(current, 0);
        if (windows > 1) {
            Arrays.fill(previous, 0);
        }
    }

    private static boolean testAndSet(long[] bits, int offset) {
        int word = offset >>> 6;
        long bit = 1L << offset;
        boolean isNew = (bits[word] & bit) == 0;
        bits[word] |= bit;
        return isNew;
    }
}
