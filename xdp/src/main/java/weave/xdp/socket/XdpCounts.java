package weave.xdp.socket;

/**
 * The kernel's counts for a socket since it was opened.
 *
 * @param dropped received frames that were dropped for other reasons than the next two, for example
 *     because they were too long
 * @param ringFull received frames that were dropped because we did not take earlier ones in time
 * @param withoutMemory how often the fill ring was empty when a frame arrived
 * @param invalid slots of ours that named no valid memory: a bug of ours
 */
public record XdpCounts(long dropped, long ringFull, long withoutMemory, long invalid) {
    /** No drops. */
    public static final XdpCounts NONE = new XdpCounts(0, 0, 0, 0);

    /** Returns the sums of these counts and others. */
    public XdpCounts plus(XdpCounts other) {
        return new XdpCounts(
                dropped + other.dropped,
                ringFull + other.ringFull,
                withoutMemory + other.withoutMemory,
                invalid + other.invalid);
    }
}
