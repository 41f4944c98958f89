package weave.core.frame;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * IPv6 neighbour solicitations and advertisements, RFC 4861, in the form that resolves an address:
 * untagged, without extension headers, and with the sender's MAC as the only option.
 *
 * <pre>
 *   14     54     55     56         58      62       78       79       80    86
 *   +------+------+------+----------+-------+--------+--------+--------+-----+
 *   | IPv6 | type | code | checksum | flags | target | option | length | MAC |
 *   +------+------+------+----------+-------+--------+--------+--------+-----+
 * </pre>
 *
 * Accessors take the offset of a frame for which {@link #isMessage} is true.
 */
public final class NeighbourDiscovery {
    public static final int FRAME_LENGTH = 86;
    public static final int SOURCE_OFFSET = Ethernet.HEADER_LENGTH + Ipv6.SOURCE_OFFSET;
    public static final int TARGET_OFFSET = 62;

    private static final int DESTINATION_OFFSET = SOURCE_OFFSET + Ipv6.ADDRESS_LENGTH;
    private static final int FORM_OFFSET = Ethernet.HEADER_LENGTH + Ipv6.PAYLOAD_LENGTH_OFFSET;
    private static final int TYPE_OFFSET = 54;
    private static final int CHECKSUM_OFFSET = 56;
    private static final int FLAGS_OFFSET = 58;
    private static final int OPTION_OFFSET = 78;
    private static final int MAC_OFFSET = 80;
    private static final int ICMP_LENGTH = FRAME_LENGTH - TYPE_OFFSET;

    /** The payload length, the next header, and the hop limit 255. */
    private static final int FORM = ICMP_LENGTH << 16 | Ipv6.ICMPV6 << 8 | 255;

    // Types with the code 0, and options with their length.
    private static final int SOLICITATION = 0x8700;
    private static final int ADVERTISEMENT = 0x8800;
    private static final int SOURCE_MAC = 0x0101;
    private static final int TARGET_MAC = 0x0201;

    private static final int ROUTER = 0x8000;
    private static final int SOLICITED = 0x4000;
    private static final int OVERRIDE = 0x2000;

    private NeighbourDiscovery() {}

    /** Whether a frame is a valid message that names its own source MAC. Probes from :: are not. */
    public static boolean isMessage(DirectBuffer frame, int offset, int length) {
        return length == FRAME_LENGTH
                && Ethernet.type(frame, offset) == Ethernet.TYPE_IPV6
                && frame.getInt(offset + FORM_OFFSET, ByteOrder.BIG_ENDIAN) == FORM
                && isValid(frame, offset);
    }

    private static boolean isValid(DirectBuffer frame, int offset) {
        int type = Ipv4.word(frame, offset + TYPE_OFFSET);
        int option = Ipv4.word(frame, offset + OPTION_OFFSET);
        int source = offset + SOURCE_OFFSET;
        return ((type == SOLICITATION && option == SOURCE_MAC)
                        || (type == ADVERTISEMENT && option == TARGET_MAC))
                && (frame.getLong(source) | frame.getLong(source + Long.BYTES)) != 0
                && Ethernet.destination(frame, offset + MAC_OFFSET)
                        == Ethernet.source(frame, offset)
                && checksum(frame, offset) == 0;
    }

    public static boolean isSolicitation(DirectBuffer frame, int offset) {
        return Ipv4.word(frame, offset + TYPE_OFFSET) == SOLICITATION;
    }

    /** The router flag of an advertisement. */
    public static boolean isFromRouter(DirectBuffer frame, int offset) {
        return (Ipv4.word(frame, offset + FLAGS_OFFSET) & ROUTER) != 0;
    }

    /** The override flag of an advertisement, which proxies and anycast addresses leave clear. */
    public static boolean isFromOwner(DirectBuffer frame, int offset) {
        return (Ipv4.word(frame, offset + FLAGS_OFFSET) & OVERRIDE) != 0;
    }

    /**
     * Writes the advertisement for a solicitation. As a proxy's, it has no override flag: RFC 4861,
     * section 7.2.8.
     *
     * @return its length
     */
    public static int writeReply(
            DirectBuffer request,
            int offset,
            long targetMac,
            boolean isRouter,
            MutableDirectBuffer reply,
            int at) {
        reply.putBytes(at, request, offset, FRAME_LENGTH);
        Ethernet.putDestination(reply, at, Ethernet.source(request, offset));
        Ethernet.putSource(reply, at, targetMac);
        reply.putBytes(at + SOURCE_OFFSET, request, offset + TARGET_OFFSET, Ipv6.ADDRESS_LENGTH);
        reply.putBytes(
                at + DESTINATION_OFFSET, request, offset + SOURCE_OFFSET, Ipv6.ADDRESS_LENGTH);
        reply.putLong(at + TYPE_OFFSET, 0);
        putWord(reply, at + TYPE_OFFSET, ADVERTISEMENT);
        putWord(reply, at + FLAGS_OFFSET, isRouter ? ROUTER | SOLICITED : SOLICITED);
        putWord(reply, at + OPTION_OFFSET, TARGET_MAC);
        Ethernet.putDestination(reply, at + MAC_OFFSET, targetMac);
        putWord(reply, at + CHECKSUM_OFFSET, checksum(reply, at));
        return FRAME_LENGTH;
    }

    private static int checksum(DirectBuffer frame, int offset) {
        int sum = Checksum.pseudoHeaderIpv6(frame, offset + Ethernet.HEADER_LENGTH, Ipv6.ICMPV6);
        sum = Checksum.add(sum, Checksum.sum(frame, offset + TYPE_OFFSET, ICMP_LENGTH));
        return Checksum.complement(Checksum.add(sum, ICMP_LENGTH));
    }

    private static void putWord(MutableDirectBuffer frame, int offset, int value) {
        frame.putShort(offset, (short) value, ByteOrder.BIG_ENDIAN);
    }
}
