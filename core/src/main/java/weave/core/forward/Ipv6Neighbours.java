package weave.core.forward;

import java.util.concurrent.ThreadLocalRandom;
import org.agrona.DirectBuffer;
import weave.core.frame.Ethernet;
import weave.core.frame.NeighbourDiscovery;

/**
 * The keys and values of IPv6 addresses in {@link ArpTables}. A key is a 61-bit hash of the
 * address, seeded for each process; a value is a MAC with flags above it.
 */
public final class Ipv6Neighbours {
    private static final long MAC = (1L << 48) - 1;
    private static final long ROUTER = 1L << 48;

    /** The address's owner has advertised it, so the router flag is known. */
    private static final long ADVERTISED = 1L << 49;

    private static final long SEED = ThreadLocalRandom.current().nextLong();

    private Ipv6Neighbours() {}

    /** The key of the address at this offset. It is negative, unlike any IPv4 address's. */
    public static long key(DirectBuffer buffer, int offset) {
        long hash = mix(mix(SEED ^ buffer.getLong(offset)) ^ buffer.getLong(offset + Long.BYTES));
        return (hash & MacTable.KEY_BITS) | Long.MIN_VALUE;
    }

    /** The key of the address that the sender of a {@link NeighbourDiscovery} message claims. */
    public static long claimedKey(DirectBuffer frame, int offset) {
        return key(
                frame,
                offset
                        + (NeighbourDiscovery.isSolicitation(frame, offset)
                                ? NeighbourDiscovery.SOURCE_OFFSET
                                : NeighbourDiscovery.TARGET_OFFSET));
    }

    /**
     * The value for {@link #claimedKey}. A solicitation has no router flag, so it can only renew or
     * invalidate an advertisement.
     *
     * @param known the current value
     */
    public static long value(DirectBuffer frame, int offset, long known) {
        long mac = Ethernet.source(frame, offset);
        if (NeighbourDiscovery.isSolicitation(frame, offset)) {
            return mac(known) == mac ? known : mac;
        }
        return mac
                | (NeighbourDiscovery.isFromOwner(frame, offset) ? ADVERTISED : 0)
                | (NeighbourDiscovery.isFromRouter(frame, offset) ? ROUTER : 0);
    }

    public static long mac(long value) {
        return value & MAC;
    }

    public static boolean isAdvertised(long value) {
        return (value & ADVERTISED) != 0;
    }

    public static boolean isRouter(long value) {
        return (value & ROUTER) != 0;
    }

    /** The finaliser of SplitMix64. */
    private static long mix(long number) {
        long mixed = (number ^ (number >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D0_49BB_1331_11EBL;
        return mixed ^ (mixed >>> 31);
    }
}
