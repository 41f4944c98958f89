package weave.xdp.port;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import weave.core.frame.Checksum;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Udp;
import weave.core.udp.SourceAddress;
import weave.core.udp.UdpAddress;

/**
 * Reads and checks the headers before the payload of a datagram. It checks everything that the
 * kernel's network stack would check, although the XDP program has checked some of it already.
 * There may be up to two VLAN tags before the IPv4 header, which may have options.
 *
 * <p>It ignores the time to live, as a host must not discard a packet because of a low one (RFC
 * 1122, section 3.2.1.7). It does not check that the destination address is ours, as the XDP
 * program has done that.
 */
final class OuterDecoder {
    private static final int TAGS_MAX = 2;
    private static final int VERSION_SHIFT = 4;
    private static final int VERSION = 4;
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
        return type == Ethernet.TYPE_IPV4 ? ip(buffer, at, end) : Arrival.NOT_UDP;
    }

    private static boolean isTag(int type) {
        return type == Ethernet.TYPE_VLAN || type == Ethernet.TYPE_VLAN_SERVICE;
    }

    private Arrival ip(DirectBuffer buffer, int ip, int end) {
        if (end - ip < Ipv4.HEADER_LENGTH_MIN) {
            return Arrival.CUT_OFF;
        }
        int headerLength = Ipv4.headerLength(buffer, ip);
        int totalLength = Ipv4.totalLength(buffer, ip);
        if ((buffer.getByte(ip) & 0xFF) >>> VERSION_SHIFT != VERSION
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
        return udp(buffer, ip, ip + headerLength, ip + totalLength);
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
        source.setIpv4(Ipv4.source(buffer, ip), word(buffer, udp));
        destinationPort = word(buffer, udp + Short.BYTES);
        trafficClass = buffer.getByte(ip + Ipv4.TYPE_OF_SERVICE_OFFSET) & 0xFF;
        return checksum(buffer, ip, udp, length);
    }

    private static Arrival checksum(DirectBuffer buffer, int ip, int udp, int length) {
        int stated = word(buffer, udp + Udp.CHECKSUM_OFFSET);
        if (stated == 0) {
            return Arrival.DATAGRAM;
        }
        int pseudoHeader =
                Checksum.add(Checksum.pseudoHeaderIpv4(buffer, ip, Ipv4.PROTOCOL_UDP), length);
        if (Checksum.add(pseudoHeader, Checksum.sum(buffer, udp, length)) == SUM_OF_ALL) {
            return Arrival.DATAGRAM;
        }
        return stated == pseudoHeader
                ? Arrival.DATAGRAM_WITHOUT_CHECKSUM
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

    /** Returns the sender's address, a packed {@link UdpAddress}. */
    SourceAddress source() {
        return source;
    }

    /** Returns the DSCP and ECN of the IPv4 header. */
    int trafficClass() {
        return trafficClass;
    }

    /** Returns the port of ours that the datagram is for. */
    int destinationPort() {
        return destinationPort;
    }
}
