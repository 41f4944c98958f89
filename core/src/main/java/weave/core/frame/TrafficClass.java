package weave.core.frame;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The type of service of IPv4 and the traffic class of IPv6, which have the same layout.
 *
 * <pre>
 *   | DSCP, RFC 2474 (6 bits) | ECN, RFC 3168 (2 bits) |
 * </pre>
 *
 * Methods take an untrusted frame of any length, and find the packet behind its VLAN tags.
 */
public final class TrafficClass {
    public static final int DSCP_SHIFT = 2;
    public static final int DSCP_MASK = 0xFC;
    public static final int ECN_MASK = 3;

    public static final int NOT_ECT = 0;
    public static final int ECT_1 = 1;
    public static final int ECT_0 = 2;
    public static final int CE = 3;

    /** The position of the class in the first 16 bits of an IPv6 header. */
    public static final int IPV6_SHIFT = 4;

    private static final int NOT_IP = -1;

    private TrafficClass() {}

    /** The class of the packet in a frame; 0 if it is not IP. */
    public static int of(DirectBuffer buffer, int offset, int length) {
        int ip = ipOffset(buffer, offset, length);
        return ip == NOT_IP ? 0 : Ipv4.word(buffer, ip) >>> shift(buffer, ip) & 0xFF;
    }

    /**
     * Merges the ECN field of the outer header into the packet, by RFC 6040, section 4.2. The DSCP
     * and frames that are not IP stay unchanged. A second call changes nothing.
     *
     * <pre>
     *   inner \ outer   Not-ECT   ECT(0)    ECT(1)    CE
     *   Not-ECT         Not-ECT   Not-ECT   Not-ECT   drop
     *   ECT(0)          ECT(0)    ECT(0)    ECT(1)    CE
     *   ECT(1)          ECT(1)    ECT(1)    ECT(1)    CE
     *   CE              CE        CE        CE        CE
     * </pre>
     *
     * @param outer the class of the outer header
     * @return false if the frame must be dropped
     */
    public static boolean decapsulate(
            int outer, MutableDirectBuffer buffer, int offset, int length) {
        // Only ECT(1) and CE can change the packet, and both have this bit.
        return (outer & ECT_1) == 0 || merge(outer & ECN_MASK, buffer, offset, length);
    }

    /**
     * The same for VXLAN, where an outer ECT(1) is ignored for a frame with two tags: Linux 6.1
     * takes the outer ECN field of such a frame from its inner VLAN id.
     */
    public static boolean decapsulateVxlan(
            int outer, MutableDirectBuffer buffer, int offset, int length) {
        boolean isUnreliable =
                (outer & ECN_MASK) == ECT_1
                        && ipOffset(buffer, offset, length) == offset + VlanTags.HEADER_LENGTH_MAX;
        return isUnreliable || decapsulate(outer, buffer, offset, length);
    }

    private static boolean merge(int outer, MutableDirectBuffer buffer, int offset, int length) {
        int ip = ipOffset(buffer, offset, length);
        if (ip == NOT_IP) {
            return true;
        }
        int shift = shift(buffer, ip);
        int before = Ipv4.word(buffer, ip);
        int inner = before >>> shift & ECN_MASK;
        if (inner == NOT_ECT) {
            return outer != CE;
        }
        if (inner != CE && inner != outer) {
            int after = before ^ (inner ^ outer) << shift;
            Ipv4.putWord(buffer, ip, after);
            if (isIpv4(buffer, ip)) {
                updateChecksum(buffer, ip, before, after);
            }
        }
        return true;
    }

    /** Updates it incrementally (RFC 1624), so that a damaged header stays detectable. */
    private static void updateChecksum(MutableDirectBuffer buffer, int ip, int before, int after) {
        int field = ip + Ipv4.CHECKSUM_OFFSET;
        int sum = Checksum.subtract(Checksum.complement(Ipv4.word(buffer, field)), before);
        Ipv4.putWord(buffer, field, Checksum.complement(Checksum.add(sum, after)));
    }

    private static int ipOffset(DirectBuffer buffer, int offset, int length) {
        if (length < Ethernet.HEADER_LENGTH) {
            return NOT_IP;
        }
        int header = VlanTags.headerLength(buffer, offset, length);
        int type = VlanTags.type(buffer, offset, header);
        boolean isIp =
                (type == Ethernet.TYPE_IPV4 && length - header >= Ipv4.HEADER_LENGTH_MIN)
                        || (type == Ethernet.TYPE_IPV6 && length - header >= Ipv6.HEADER_LENGTH);
        return isIp ? offset + header : NOT_IP;
    }

    private static int shift(DirectBuffer buffer, int ip) {
        return isIpv4(buffer, ip) ? 0 : IPV6_SHIFT;
    }

    private static boolean isIpv4(DirectBuffer buffer, int ip) {
        return Ipv4.word(buffer, ip - Short.BYTES) == Ethernet.TYPE_IPV4;
    }
}
