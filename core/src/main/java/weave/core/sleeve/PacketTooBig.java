package weave.core.sleeve;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import weave.core.frame.Checksum;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv6;
import weave.core.frame.VlanTags;

/**
 * The answer to an IPv6 frame that is too big for the path: ICMPv6 "packet too big", RFC 4443,
 * section 3.2, written as if its destination had sent it. As in Linux, its rate is not limited: it
 * is always shorter than the frame that it answers.
 *
 * <pre>
 *   +-----------+------+------+------+----------+-----+--------------------+
 *   | Ethernet, | IPv6 | type | code | checksum | MTU | the packet's first |
 *   | tags      | (40) | 2    | 0    | (2)      | (4) | 1232 bytes         |
 *   +-----------+------+------+------+----------+-----+--------------------+
 * </pre>
 */
public final class PacketTooBig {
    /** Every link must carry IPv6 packets of this many bytes: RFC 8200, section 5. */
    public static final int MTU_MIN = 1280;

    /** Bytes of the longest answer. */
    public static final int FRAME_LENGTH_MAX = VlanTags.HEADER_LENGTH_MAX + MTU_MIN;

    private static final int VERSION = 6;
    private static final int VERSION_SHIFT = 28;
    private static final int HOP_LIMIT_OFFSET = 7;
    private static final int HOP_LIMIT = 64;
    private static final int DESTINATION_OFFSET = Ipv6.SOURCE_OFFSET + Ipv6.ADDRESS_LENGTH;
    private static final byte MULTICAST_PREFIX = (byte) 0xFF;
    private static final int TYPE = 2;
    private static final int FIRST_INFORMATIONAL_TYPE = 128;
    private static final int ICMP_HEADER_LENGTH = 8;
    private static final int CHECKSUM_OFFSET = 2;
    private static final int MTU_OFFSET = 4;
    private static final int ICMP_LENGTH = MTU_MIN - Ipv6.HEADER_LENGTH;

    private PacketTooBig() {}

    /**
     * Whether a frame is IPv6 beyond the minimum MTU and may be answered: RFC 4443, section 2.4
     * (e). Multicast is not, as there is no address to answer from.
     */
    static boolean answers(DirectBuffer frame, int offset, int length) {
        if (length <= MTU_MIN) {
            return false;
        }
        int header = VlanTags.headerLength(frame, offset, length);
        int ip = offset + header;
        return VlanTags.type(frame, offset, header) == Ethernet.TYPE_IPV6
                && length - header > MTU_MIN
                && frame.getInt(ip, ByteOrder.BIG_ENDIAN) >>> VERSION_SHIFT == VERSION
                && !Ethernet.isGroup(Ethernet.destination(frame, offset))
                && isUnicast(frame, ip + Ipv6.SOURCE_OFFSET)
                && isUnicast(frame, ip + DESTINATION_OFFSET)
                && !isError(frame, ip);
    }

    /**
     * Writes the answer to a frame, in the frame's VLAN.
     *
     * @param mtu the inner MTU for untagged frames, in bytes
     * @return the length of the answer's frame, or 0 if the frame is not to be answered
     */
    public static int write(
            DirectBuffer frame, int offset, int length, int mtu, MutableDirectBuffer to, int at) {
        if (!answers(frame, offset, length)) {
            return 0;
        }
        int header = VlanTags.headerLength(frame, offset, length);
        int original = offset + header;
        int ip = at + header;
        int icmp = ip + Ipv6.HEADER_LENGTH;
        VlanTags.putReplyHeader(frame, offset, header, to, at);
        writeIp(frame, original, to, ip);
        to.putInt(icmp, 0);
        to.putByte(icmp, (byte) TYPE);
        int named = Math.max(MTU_MIN, Oversize.mtuBehind(header, mtu));
        to.putInt(icmp + MTU_OFFSET, named, ByteOrder.BIG_ENDIAN);
        to.putBytes(icmp + ICMP_HEADER_LENGTH, frame, original, ICMP_LENGTH - ICMP_HEADER_LENGTH);
        int sum = Checksum.add(Checksum.pseudoHeaderIpv6(to, ip, Ipv6.ICMPV6), ICMP_LENGTH);
        sum = Checksum.add(sum, Checksum.sum(to, icmp, ICMP_LENGTH));
        to.putShort(icmp + CHECKSUM_OFFSET, (short) Checksum.complement(sum), ByteOrder.BIG_ENDIAN);
        return header + MTU_MIN;
    }

    private static void writeIp(DirectBuffer frame, int original, MutableDirectBuffer to, int ip) {
        to.putInt(ip, VERSION << VERSION_SHIFT, ByteOrder.BIG_ENDIAN);
        to.putShort(ip + Ipv6.PAYLOAD_LENGTH_OFFSET, (short) ICMP_LENGTH, ByteOrder.BIG_ENDIAN);
        to.putByte(ip + Ipv6.NEXT_HEADER_OFFSET, (byte) Ipv6.ICMPV6);
        to.putByte(ip + HOP_LIMIT_OFFSET, (byte) HOP_LIMIT);
        to.putBytes(
                ip + Ipv6.SOURCE_OFFSET, frame, original + DESTINATION_OFFSET, Ipv6.ADDRESS_LENGTH);
        to.putBytes(
                ip + DESTINATION_OFFSET, frame, original + Ipv6.SOURCE_OFFSET, Ipv6.ADDRESS_LENGTH);
    }

    private static boolean isUnicast(DirectBuffer frame, int address) {
        return frame.getByte(address) != MULTICAST_PREFIX
                && (frame.getLong(address) | frame.getLong(address + Long.BYTES)) != 0;
    }

    private static boolean isError(DirectBuffer frame, int ip) {
        return Ipv6.nextHeader(frame, ip) == Ipv6.ICMPV6
                && (frame.getByte(ip + Ipv6.HEADER_LENGTH) & 0xFF) < FIRST_INFORMATIONAL_TYPE;
    }
}
