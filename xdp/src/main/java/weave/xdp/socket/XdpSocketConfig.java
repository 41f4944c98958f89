package weave.xdp.socket;

/**
 * The settings of an AF_XDP socket.
 *
 * @param device the interface's name, for messages
 * @param interfaceIndex the interface's index, in the network namespace of the thread that opens
 *     the socket
 * @param queue the number of the interface's queue, from 0
 * @param ringSize the number of slots in the RX, TX and completion rings: a power of two
 * @param fillSize the same for the fill ring
 * @param copyMode whether the kernel may or must copy frames
 * @param needsWakeup whether the kernel may sleep until it is woken; if not, it keeps looking for
 *     frames by itself
 * @param multiBuffer whether a packet may be longer than one frame of the memory; needs Linux 6.6
 * @param busyPollBudget the number of frames that the kernel moves at a time in our system calls; 0
 *     if it moves them in interrupts. Needs Linux 5.11
 */
public record XdpSocketConfig(
        String device,
        int interfaceIndex,
        int queue,
        int ringSize,
        int fillSize,
        CopyMode copyMode,
        boolean needsWakeup,
        boolean multiBuffer,
        int busyPollBudget) {
    /** The default of libxdp. */
    private static final int RING_SIZE = 2048;

    public XdpSocketConfig {
        if (Integer.bitCount(ringSize) != 1 || Integer.bitCount(fillSize) != 1) {
            throw new IllegalArgumentException(
                    "ring size must be a power of two: " + ringSize + ", " + fillSize);
        }
    }

    /**
     * Returns settings for a queue that work as well as possible with every driver. Each packet has
     * to fit into one frame.
     */
    public static XdpSocketConfig of(String device, int interfaceIndex, int queue) {
        return new XdpSocketConfig(
                device, interfaceIndex, queue, RING_SIZE, RING_SIZE, CopyMode.ANY, true, false, 0);
    }

    /** Returns these settings for another queue. */
    public XdpSocketConfig withQueue(int other) {
        return new XdpSocketConfig(
                device,
                interfaceIndex,
                other,
                ringSize,
                fillSize,
                copyMode,
                needsWakeup,
                multiBuffer,
                busyPollBudget);
    }

    /** Returns these settings with another ring size. */
    public XdpSocketConfig withRingSize(int slots) {
        return withRingSizes(slots, slots);
    }

    /** The same with a fill ring of its own size. */
    public XdpSocketConfig withRingSizes(int slots, int fillSlots) {
        return new XdpSocketConfig(
                device,
                interfaceIndex,
                queue,
                slots,
                fillSlots,
                copyMode,
                needsWakeup,
                multiBuffer,
                busyPollBudget);
    }

    /** Returns these settings with another copy mode. */
    public XdpSocketConfig withCopyMode(CopyMode mode) {
        return new XdpSocketConfig(
                device,
                interfaceIndex,
                queue,
                ringSize,
                fillSize,
                mode,
                needsWakeup,
                multiBuffer,
                busyPollBudget);
    }

    /** Returns these settings with another {@link #needsWakeup}. */
    public XdpSocketConfig withNeedsWakeup(boolean wakeup) {
        return new XdpSocketConfig(
                device,
                interfaceIndex,
                queue,
                ringSize,
                fillSize,
                copyMode,
                wakeup,
                multiBuffer,
                busyPollBudget);
    }

    /** Returns these settings with another {@link #multiBuffer}. */
    public XdpSocketConfig withMultiBuffer(boolean several) {
        return new XdpSocketConfig(
                device,
                interfaceIndex,
                queue,
                ringSize,
                fillSize,
                copyMode,
                needsWakeup,
                several,
                busyPollBudget);
    }

    /** Returns these settings with another {@link #busyPollBudget}. */
    public XdpSocketConfig withBusyPollBudget(int frames) {
        return new XdpSocketConfig(
                device,
                interfaceIndex,
                queue,
                ringSize,
                fillSize,
                copyMode,
                needsWakeup,
                multiBuffer,
                frames);
    }
}
