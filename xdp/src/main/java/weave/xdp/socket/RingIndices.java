package weave.xdp.socket;

/**
 * The indices of a socket's rings as the kernel and the agents have published them. They count
 * slots since the socket was opened and wrap around, so only differences have a meaning.
 *
 * @param fillNeedsWakeup whether the driver waits to be woken before it takes frames to receive
 *     into; always true for zero copy without {@code need_wakeup}, where it does not say
 */
public record RingIndices(
        int fillProducer,
        int fillConsumer,
        int rxProducer,
        int rxConsumer,
        int txProducer,
        int txConsumer,
        int completionProducer,
        int completionConsumer,
        boolean fillNeedsWakeup) {
    /** Received frames that ingress has not taken yet. */
    public int unread() {
        return rxProducer - rxConsumer;
    }

    /** Frames to send that the kernel has not taken yet. */
    public int unsent() {
        return txProducer - txConsumer;
    }

    /** Frames that were submitted and are not completed. */
    public int uncompleted() {
        return txProducer - completionProducer;
    }

    /** Completed frames that egress has not taken back yet. */
    public int unreaped() {
        return completionProducer - completionConsumer;
    }

    /**
     * Whether the driver has used up its receive buffers and takes no new ones, although it could.
     */
    public boolean isDriverStarved() {
        return fillNeedsWakeup
                && rxProducer != 0
                && fillConsumer == rxProducer
                && fillProducer != fillConsumer;
    }
}
