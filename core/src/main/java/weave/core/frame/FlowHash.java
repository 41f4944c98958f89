package weave.core.frame;

import org.agrona.DirectBuffer;

/**
 * Sorts IP packets into buckets by their addresses and ports. Both directions of a flow have the
 * same bucket. Fragments and other protocols than TCP and UDP are hashed by their addresses only.
 */
public final class FlowHash {
    /** For each class. */
    public static final int BUCKETS = 256;

    /** The classes of packets; the bucket's number continues from one to the next. */
    public static final int TCP = 0;

    public static final int OTHER = 1;
    public static final int CLASSES = 2;

    /** The bucket of a frame that is not IP. */
    public static final int NONE = -1;

    /** 2^32 divided by the golden ratio: consecutive ports spread evenly. */
    private static final int MULTIPLIER = 0x9E37_79B1;

    private static final int PORTS_LENGTH = 4;

    private FlowHash() {}

    /** The bucket of an Ethernet frame: below {@code CLASSES * BUCKETS}, or {@link #NONE}. */
    public static int bucket(DirectBuffer buffer, int offset, int length) {
        int header = VlanTags.headerLength(buffer, offset, length);
        int type = VlanTags.type(buffer, offset, header);
        int ip = offset + header;
        int end = offset + length;
        if (type == Ethernet.TYPE_IPV4 && end - ip >= Ipv4.HEADER_LENGTH_MIN) {
            int addresses = Ipv4.source(buffer, ip) ^ Ipv4.destination(buffer, ip);
            int transport = Ipv4.isFragment(buffer, ip) ? end : ip + Ipv4.headerLength(buffer, ip);
            return bucket(buffer, addresses, Ipv4.protocol(buffer, ip), transport, end);
        }
        if (type == Ethernet.TYPE_IPV6 && end - ip >= Ipv6.HEADER_LENGTH) {
            int addresses = 0;
            for (int at = Ipv6.SOURCE_OFFSET; at < Ipv6.HEADER_LENGTH; at += Integer.BYTES) {
                addresses ^= buffer.getInt(ip + at);
            }
            int protocol = Ipv6.nextHeader(buffer, ip);
            return bucket(buffer, addresses, protocol, ip + Ipv6.HEADER_LENGTH, end);
        }
        return NONE;
    }

    private static int bucket(
            DirectBuffer buffer, int addresses, int protocol, int transport, int end) {
        int hash = addresses * MULTIPLIER;
        boolean isTcp = protocol == Ipv4.PROTOCOL_TCP;
        if ((isTcp || protocol == Ipv4.PROTOCOL_UDP) && end - transport >= PORTS_LENGTH) {
            hash += Ipv4.word(buffer, transport) + Ipv4.word(buffer, transport + Short.BYTES);
        }
        return (isTcp ? TCP : OTHER) * BUCKETS + (hash * MULTIPLIER >>> (Integer.SIZE - Byte.SIZE));
    }
}
