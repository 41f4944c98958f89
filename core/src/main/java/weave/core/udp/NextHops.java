package weave.core.udp;

import java.util.ArrayList;
import java.util.List;

/**
 * Where packets for a destination go on a link, for code that writes Ethernet and IP headers
 * itself: the source and destination addresses, and how long a packet may be. Destinations that are
 * not in it are left to the kernel. Immutable, so that agents read it without locks.
 *
 * <p>Open addressing: an empty slot ends every chain of probes, and there always is one.
 */
public final class NextHops {
    /** A table without destinations. */
    public static final NextHops EMPTY = builder().build();

    /** 2^32 divided by the golden ratio: addresses that follow on each other spread evenly. */
    private static final int MULTIPLIER = 0x9E37_79B1;

    private static final int SLOTS_MIN = 16;

    private final int shift;
    private final int mask;
    private final int size;

    /** An empty slot is {@code null}. */
    private final NextHop[] slots;

    /**
     * The next hop of one destination. The ports of the addresses are ignored.
     *
     * @param source our address, of the destination's family
     * @param sourceMac our link's MAC address, 48 bits
     * @param destinationMac that of the next router or of the destination itself, 48 bits
     * @param mtu bytes of the longest IP packet that the kernel believes to get there whole
     * @param linkMtu bytes of the longest IP packet that our link sends
     */
    public record NextHop(
            UdpAddress destination,
            UdpAddress source,
            long sourceMac,
            long destinationMac,
            int mtu,
            int linkMtu) {
        public NextHop {
            if (destination.hasIpOf(UdpAddress.NONE)) {
                throw new IllegalArgumentException("0.0.0.0 is no destination");
            }
        }

        /** For a path that carries as much as the link. */
        public NextHop(
                UdpAddress destination,
                UdpAddress source,
                long sourceMac,
                long destinationMac,
                int mtu) {
            this(destination, source, sourceMac, destinationMac, mtu, mtu);
        }

        /** For IPv4 addresses that are given as numbers. */
        public NextHop(int destination, int source, long sourceMac, long destinationMac, int mtu) {
            this(
                    UdpAddress.ofIpv4(destination, 0),
                    UdpAddress.ofIpv4(source, 0),
                    sourceMac,
                    destinationMac,
                    mtu);
        }
    }

    /** Collects next hops. */
    public static final class Builder {
        private final List<NextHop> hops = new ArrayList<>();

        private Builder() {}

        /** Adds a destination that has not been added before. */
        public Builder add(NextHop hop) {
            hops.add(hop);
            return this;
        }

        /** Makes a table of all that was added. */
        public NextHops build() {
            return new NextHops(hops);
        }
    }

    public static Builder builder() {
        return new Builder();
    }

    private NextHops(List<NextHop> hops) {
        size = hops.size();
        slots = new NextHop[Integer.highestOneBit(Math.max(SLOTS_MIN, 2 * size) * 2 - 1)];
        mask = slots.length - 1;
        shift = Integer.SIZE - Integer.numberOfTrailingZeros(slots.length);
        hops.forEach(this::put);
    }

    private void put(NextHop hop) {
        int slot = slot(hop.destination);
        if (slots[slot] != null) {
            throw new IllegalArgumentException("twice: " + hop);
        }
        slots[slot] = hop;
    }

    /** The slot in which a destination is, or would be. */
    private int slot(UdpAddress destination) {
        int slot =
                Long.hashCode(31 * destination.high() + destination.low()) * MULTIPLIER >>> shift;
        while (slots[slot] != null && !slots[slot].destination.hasIpOf(destination)) {
            slot = slot + 1 & mask;
        }
        return slot;
    }

    /** The next hop of a destination, whatever its port; {@code null} if it has none. */
    public NextHop find(UdpAddress destination) {
        return slots[slot(destination)];
    }

    /** How many destinations there are. */
    public int size() {
        return size;
    }
}
