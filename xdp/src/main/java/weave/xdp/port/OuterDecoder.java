package weave.xdp.port;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import weave.core.frame.Checksum;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.core.frame.TrafficClass;
import weave.core.frame.Udp;
import weave.core.udp.SourceAddress;

/**
 * Reads and checks the headers before the payload of a datagram. It checks everything that the
 * kernel's network stack would check, although the XDP program has checked some of it already.
 * There may be up to two VLAN tags before the IP header. IPv4 may have options, but IPv6 no
 * extension headers.
 *
 * <p>It ignores the time to live, as a host must not discard a packet because of a low one (RFC
 * 1122, section 3.2.1.7). It does not check that the destination address is ours, as the XDP
 * program has done that.
 */
final class OuterDecoder {
    private static final int TAGS_MAX = 2;
    private static final int VERSION_SHIFT = 4;
    private static final int FRAGMENT_BITS = Ipv4.FLAG_MF | Ipv4.FRAGMENT_OFFSET_MASK;

    /** The sum over data with its own checksum, if it arrived undamaged. */
    private static final int SUM_OF_ALL = 0xFFFF;

    private int payloadOffset;
    private int payloadLength;
    private final SourceAddress source = new SourceAddress();
    private int destinationPort;
    private int trafficClass;

    /**
     * Reads the headers of a frame. The other methods tell about this frame until the next one is
     * read, but only if it is good or has nothing wrong but its UDP checksum.
     */
    Arrival decode(DirectBuffer buffer, int offset, int length) {
        int end = offset + length;
        int at = offset + Ethernet.TYPE_OFFSET;
        if (length < Ethernet.HEADER_LENGTH) {
            return Arrival.CUT_OFF;
        }
        for (int tag = 0; tag < TAGS_MAX && isTag(word(buffer, at)); tag++) {
            at += Ethernet.VLAN_TAG_LENGTH;
            if (end - at < Short.BYTES) {
                return Arrival.CUT_OFF;
            }
        }
        int type = word(buffer, at);
        at += Short.BYTES;
        return switch (type) {
            case Ethernet.TYPE_IPV4 -> ipv4(buffer, at, end);
            case Ethernet.TYPE_IPV6 -> ipv6(buffer, at, end);
            default -> Arrival.NOT_UDP;
        };
    }

    private static boolean isTag(int type) {
        return type == Ethernet.TYPE_VLAN || type == Ethernet.TYPE_VLAN_SERVICE;
    }

    private Arrival ipv4(DirectBuffer buffer, int ip, int end) {
        if (end - ip < Ipv4.HEADER_LENGTH_MIN) {
            return Arrival.CUT_OFF;
        }
        int headerLength = Ipv4.headerLength(buffer, ip);
        int totalLength = Ipv4.totalLength(buffer, ip);
        if (version(buffer, ip) != 4
                || headerLength < Ipv4.HEADER_LENGTH_MIN
                || totalLength < headerLength) {
            return Arrival.MALFORMED;
        }
        if (totalLength > end - ip) {
            return Arrival.CUT_OFF;
        }
        if (Checksum.sum(buffer, ip, headerLength) != SUM_OF_ALL) {
            return Arrival.WRONG_IP_CHECKSUM;
        }
        if (Ipv4.protocol(buffer, ip) != Ipv4.PROTOCOL_UDP
                || (Ipv4.fragmentField(buffer, ip) & FRAGMENT_BITS) != 0) {
            return Arrival.NOT_UDP;
        }
        source.setIpv4(Ipv4.source(buffer, ip), 0);
        trafficClass = buffer.getByte(ip + Ipv4.TYPE_OF_SERVICE_OFFSET) & 0xFF;
        return udp(buffer, ip, ip + headerLength, ip + totalLength);
    }

    private Arrival ipv6(DirectBuffer buffer, int ip, int end) {
        int udp = ip + Ipv6.HEADER_LENGTH;
        if (udp > end) {
            return Arrival.CUT_OFF;
        }
        long high = buffer.getLong(ip + Ipv6.SOURCE_OFFSET, ByteOrder.BIG_ENDIAN);
        long low = buffer.getLong(ip + Ipv6.SOURCE_OFFSET + Long.BYTES, ByteOrder.BIG_ENDIAN);
        source.set(high, low, 0);
        // An IPv4-mapped source would pass for an IPv4 neighbour.
        if (version(buffer, ip) != 6 || !source.isIpv6()) {
            return Arrival.MALFORMED;
        }
        int length = Ipv6.payloadLength(buffer, ip);
        if (length > end - udp) {
            return Arrival.CUT_OFF;
        }
        if (Ipv6.nextHeader(buffer, ip) != Ipv4.PROTOCOL_UDP) {
            return Arrival.NOT_UDP;
        }
        trafficClass = word(buffer, ip) >>> TrafficClass.IPV6_SHIFT & 0xFF;
        return udp(buffer, ip, udp, udp + length);
    }

    private static int version(DirectBuffer buffer, int ip) {
        return (buffer.getByte(ip) & 0xFF) >>> VERSION_SHIFT;
    }

    private Arrival udp(DirectBuffer buffer, int ip, int udp, int end) {
        if (end - udp < Udp.HEADER_LENGTH) {
            return Arrival.MALFORMED;
        }
        int length = word(buffer, udp + Udp.LENGTH_OFFSET);
        if (length < Udp.HEADER_LENGTH || length > end - udp) {
            return Arrival.MALFORMED;
        }
        payloadOffset = udp + Udp.HEADER_LENGTH;
        payloadLength = length - Udp.HEADER_LENGTH;
        source.set(source.high(), source.low(), word(buffer, udp));
        destinationPort = word(buffer, udp + Short.BYTES);
        return checksum(buffer, ip, udp, length);
    }

    private Arrival checksum(DirectBuffer buffer, int ip, int udp, int length) {
        int stated = word(buffer, udp + Udp.CHECKSUM_OFFSET);
        if (stated == 0) {
            // Only IPv4 may omit the checksum: RFC 8200, section 8.1.
            return source.isIpv6() ? Arrival.WRONG_UDP_CHECKSUM : Arrival.DATAGRAM;
        }
        int withoutLength =
                source.isIpv6()
                        ? Checksum.pseudoHeaderIpv6(buffer, ip, Ipv4.PROTOCOL_UDP)
                        : Checksum.pseudoHeaderIpv4(buffer, ip, Ipv4.PROTOCOL_UDP);
        int pseudoHeader = Checksum.add(withoutLength, length);
        if (stated == pseudoHeader) {
            return Arrival.DATAGRAM_WITHOUT_CHECKSUM;
        }
        return Checksum.add(pseudoHeader, Checksum.sum(buffer, udp, length)) == SUM_OF_ALL
                ? Arrival.DATAGRAM
                : Arrival.WRONG_UDP_CHECKSUM;
    }

    private static int word(DirectBuffer buffer, int at) {
        return buffer.getShort(at, ByteOrder.BIG_ENDIAN) & 0xFFFF;
    }

    /** Returns where the payload begins. */
    int payloadOffset() {
        return payloadOffset;
    }

    /** Returns the length of the payload in bytes. */
    int payloadLength() {
        return payloadLength;
    }

    /** Returns the sender's address, which the next frame overwrites. */
    SourceAddress source() {
        return source;
    }

    /** Returns the DSCP and ECN of the IP header. */
    int trafficClass() {
        return trafficClass;
    }

    /** Returns the port of ours that the datagram is for. */
    int destinationPort() {
        return destinationPort;
    }
}
