package weave.core.bulk;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.AtomicBuffer;
import weave.core.control.ForwardingSnapshot;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.core.frame.VlanTags;

/**
 * The memory that the BPF programs, the agents and the conductor share. The programs count, the
 * conductor decides, and both programs and agents send a frame by sleeve if its flow is moved and
 * its destination has a lease.
 *
 * <pre>
 *   peers  [short id]           | end of the lease, or 0 (8) | bytes in ESP (8) |
 *   flows  [tag's top 12 bits]  | tag, or 0 (8) | bytes since the last sample (8) |
 *
 *   tag    | hash (50 bits) | 1 | moved | short id (12 bits) |
 * </pre>
 *
 * While a peer has a lease, a long frame claims its flow's slot if that is free. A slot counts only
 * the flow that holds it, so a short flow never moves along with a heavy one.
 */
public final class BulkTable {
    private static final int SHORT_ID_BITS = 12;

    /** Both the number of short ids and that of flow slots. */
    public static final int ENTRIES = 1 << SHORT_ID_BITS;

    public static final int ENTRY_LENGTH = 16;

    /** The offset of the counter in both kinds of entry. */
    public static final int BYTES = 8;

    public static final int FLOWS = ENTRIES * ENTRY_LENGTH;
    public static final int LENGTH = 2 * FLOWS;
    public static final int MOVED = ENTRIES;
    public static final int CLAIMED = 2 * MOVED;
    public static final int HASH_MASK = -2 * CLAIMED;
    public static final int SLOT_SHIFT = Long.SIZE - SHORT_ID_BITS;

    /** 2^64 divided by the golden ratio. */
    public static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    /** Shorter frames claim no slot: sleeve would only delay acknowledgements and requests. */
    public static final int CLAIMING_LENGTH = 768;

    public static final int PORTS_LENGTH = 4;

    /** The tag of a frame that is not IP, and of a free slot. */
    static final long NO_TAG = 0;

    private final AtomicBuffer memory;

    /**
     * @param memory of {@link #LENGTH} bytes
     */
    public BulkTable(AtomicBuffer memory) {
        this.memory = memory;
    }

    /**
     * Whether a frame for the peer with this short id goes by sleeve. The agents need no clock: the
     * conductor revokes a lease that has ended, and a stopped process stops them too.
     */
    public boolean isMoved(int shortId, DirectBuffer buffer, int offset, int length) {
        if (shortId == ForwardingSnapshot.NO_SHORT_ID
                || memory.getLongAcquire(shortId * ENTRY_LENGTH) == 0) {
            return false;
        }
        long tag = tag(shortId, buffer, offset, length);
        return tag != NO_TAG && tagAt(slotOf(tag)) == (tag | MOVED);
    }

    /**
     * Hashes the addresses, the protocol and, of TCP and UDP directly after a plain IP header, the
     * ports. {@code BulkCode} computes the same in BPF.
     */
    public static long tag(int shortId, DirectBuffer buffer, int offset, int length) {
        int header = VlanTags.headerLength(buffer, offset, length);
        int type = VlanTags.type(buffer, offset, header);
        int ip = offset + header;
        int ipLength = type == Ethernet.TYPE_IPV4 ? Ipv4.HEADER_LENGTH_MIN : Ipv6.HEADER_LENGTH;
        if ((type != Ethernet.TYPE_IPV4 && type != Ethernet.TYPE_IPV6)
                || length - header < ipLength + PORTS_LENGTH) {
            return NO_TAG;
        }
        boolean isIpv4 = type == Ethernet.TYPE_IPV4;
        long hash = shortId;
        for (int at = isIpv4 ? Ipv4.SOURCE_OFFSET : Ipv6.SOURCE_OFFSET;
                at < ipLength;
                at += Integer.BYTES) {
            hash = mix(hash, buffer.getInt(ip + at));
        }
        int protocol = isIpv4 ? Ipv4.protocol(buffer, ip) : Ipv6.nextHeader(buffer, ip);
        hash = mix(hash, protocol);
        if ((protocol == Ipv4.PROTOCOL_TCP || protocol == Ipv4.PROTOCOL_UDP)
                && (!isIpv4 || isPlain(buffer, ip))) {
            hash = mix(hash, buffer.getInt(ip + ipLength));
        }
        return (hash & HASH_MASK) | CLAIMED | shortId;
    }

    private static boolean isPlain(DirectBuffer buffer, int ip) {
        return Ipv4.headerLength(buffer, ip) == Ipv4.HEADER_LENGTH_MIN
                && !Ipv4.isFragment(buffer, ip);
    }

    private static long mix(long hash, int word) {
        return (hash + Integer.toUnsignedLong(word)) * MULTIPLIER;
    }

    public static int slotOf(long tag) {
        return (int) (tag >>> SLOT_SHIFT);
    }

    /**
     * @param untilNanos by {@link System#nanoTime}, which is CLOCK_MONOTONIC; 0 revokes the lease
     */
    public void lease(int shortId, long untilNanos) {
        memory.putLongRelease(shortId * ENTRY_LENGTH, untilNanos);
    }

    /** What the programs have sent in ESP to the peer with this short id. */
    public long espBytes(int shortId) {
        return memory.getLongAcquire(shortId * ENTRY_LENGTH + BYTES);
    }

    public long tagAt(int slot) {
        return memory.getLongAcquire(offsetOf(slot));
    }

    /** Whether a flow to the peer with this short id holds the slot. */
    boolean isHeldFor(int slot, int shortId) {
        return (tagAt(slot) & (CLAIMED | (ENTRIES - 1))) == (CLAIMED | shortId);
    }

    /** Returns a slot's count, and resets it. */
    public long takeBytes(int slot) {
        return memory.getAndSetLong(offsetOf(slot) + BYTES, 0);
    }

    public void move(long tag) {
        memory.putLongRelease(offsetOf(slotOf(tag)), tag | MOVED);
    }

    /** A flow that was moved returns to ESP. */
    void free(int slot) {
        memory.putLongRelease(offsetOf(slot) + BYTES, 0);
        memory.putLongRelease(offsetOf(slot), NO_TAG);
    }

    private static int offsetOf(int slot) {
        return FLOWS + slot * ENTRY_LENGTH;
    }
}
