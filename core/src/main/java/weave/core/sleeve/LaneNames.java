package weave.core.sleeve;

/**
 * The sender field of a lane's datagrams. Lane 0 has the peer's name; the others have a number that
 * is no name, because its group bit is set. So a lane is looked up, and steered to a queue, like a
 * neighbour of its own.
 *
 * <pre>
 *   47                 41  40  39                  4  3      0
 *   | name * MULTIPLIER | 1  | name * MULTIPLIER     | lane   |
 * </pre>
 */
public final class LaneNames {
    /** Lane 0 included. */
    public static final int LANES_MAX = 16;

    /** Odd, so that different names give different products, and similar names distant ones. */
    private static final long MULTIPLIER = 0x9E37_79B9_7F4BL;

    private static final long NAME_MASK = (1L << 48) - 1;
    private static final long GROUP_BIT = 1L << 40;

    private LaneNames() {}

    public static long of(long peer, int lane) {
        return lane == 0 ? peer : (peer * MULTIPLIER & NAME_MASK & -LANES_MAX) | GROUP_BIT | lane;
    }
}
