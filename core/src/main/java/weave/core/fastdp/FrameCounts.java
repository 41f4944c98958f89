package weave.core.fastdp;

/**
 * The frames that this host has sent by one neighbour, and those that it has received from it. Both
 * ends count the same frames: those that entered the overlay at the sender, without heartbeats and
 * probes. A GSO or GRO packet counts as its segments.
 */
public record FrameCounts(long sent, long received, long bytesReceived) {
    /** The counts of a path that has carried nothing. */
    public static final FrameCounts NONE = new FrameCounts(0, 0, 0);

    /** Both together. */
    public FrameCounts plus(FrameCounts other) {
        return new FrameCounts(
                sent + other.sent, received + other.received, bytesReceived + other.bytesReceived);
    }
}
