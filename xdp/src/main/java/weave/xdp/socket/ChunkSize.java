package weave.xdp.socket;

/**
 * Chooses the chunk size of a {@link Umem}, and computes the longest packet that one chunk holds.
 *
 * <p>In copy mode the kernel uses all of a chunk after the headroom. With zero copy the driver
 * programs that length into the NIC, rounded down to the unit of its register: 1,024 bytes on
 * Intel's igb, igc and ixgbe. A chunk of 2,048 bytes then holds only 1,024, and the NIC loses all
 * longer frames of the queue, the host's own included.
 */
public final class ChunkSize {
    /** The smallest chunk that the kernel accepts. */
    public static final int SMALL = 2048;

    /** The largest chunk that the kernel accepts on all architectures: a page. */
    public static final int LARGE = 4096;

    private static final int DRIVER_GRANULARITY = 1024;

    /** An Ethernet header with two VLAN tags. */
    private static final int ETHERNET_OVERHEAD = 14 + 2 * 4;

    private ChunkSize() {}

    /**
     * Returns the chunk size for an interface. Where zero copy is possible it is {@link #LARGE} for
     * every MTU, because the MTU may be raised while the memory is in use.
     */
    public static int of(CopyMode mode, int mtu) {
        return mode == CopyMode.COPY && holds(mode, SMALL, mtu) ? SMALL : LARGE;
    }

    /** Returns the length in bytes of the longest frame that one chunk holds with every driver. */
    public static int capacity(CopyMode mode, int chunkSize) {
        int usable = chunkSize - Umem.HEADROOM;
        return mode == CopyMode.COPY ? usable : usable - usable % DRIVER_GRANULARITY;
    }

    /** Returns whether every frame of this MTU fits one chunk; if not, multi-buffer is required. */
    public static boolean holds(CopyMode mode, int chunkSize, int mtu) {
        return frameLengthMax(mtu) <= capacity(mode, chunkSize);
    }

    /** Returns the greatest MTU whose frames fit one chunk. */
    public static int mtuMax(CopyMode mode, int chunkSize) {
        return capacity(mode, chunkSize) - ETHERNET_OVERHEAD;
    }

    /** Returns the length in bytes of the longest frame that an interface of this MTU receives. */
    public static int frameLengthMax(int mtu) {
        return mtu + ETHERNET_OVERHEAD;
    }
}
