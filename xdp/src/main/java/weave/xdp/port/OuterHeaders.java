package weave.xdp.port;

import java.nio.ByteOrder;
import java.util.List;
import org.agrona.MutableDirectBuffer;
import weave.core.frame.Checksum;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.core.frame.TrafficClass;
import weave.core.frame.Udp;
import weave.core.udp.NextHops.NextHop;
import weave.core.udp.UdpAddress;
import weave.xdp.program.VlanTag;

/**
 * Writes the headers before the payload of a datagram on an Ethernet. All numbers are big-endian.
 * {@link OuterDecoder} reads them.
 *
 * <pre>
 *   | Ethernet (14) with VLAN tag (0 or 4) | IPv4 (20) or IPv6 (40) | UDP (8) | payload
 * </pre>
 *
 * The headers are written backwards from the payload, which is in place before its next hop is
 * known. Used by egress only.
 */
final class OuterHeaders {
    /** The length of all three headers in bytes, with IPv4 and without a tag. */
    static final int IPV4_LENGTH =
            Ethernet.HEADER_LENGTH + Ipv4.HEADER_LENGTH_MIN + Udp.HEADER_LENGTH;

    /** Version 4, a header of five words. The traffic class and total length follow. */
    private static final int IPV4_FIRST_BYTES = 0x4500_0000;

    /** Version 6. The traffic class and a flow label of 0 follow. */
    private static final int IPV6_FIRST_BYTES = 0x6000_0000;

    /** The time to live, or hop limit, that hosts use by default (RFC 1700). */
    private static final int TIME_TO_LIVE = 64;

    private static final int TIME_TO_LIVE_AND_PROTOCOL = TIME_TO_LIVE << 8 | Ipv4.PROTOCOL_UDP;
    private static final int NEXT_HEADER_AND_HOP_LIMIT = Ipv4.PROTOCOL_UDP << 8 | TIME_TO_LIVE;

    private final MutableDirectBuffer buffer;
    private int sourcePort;

    /** The VLAN tag with its TPID; 0 for none. */
    private int tag;

    /** For the next IPv4 packet that may be fragmented. */
    private int identification;

    OuterHeaders(MutableDirectBuffer buffer, int sourcePort) {
        this.buffer = buffer;
        this.sourcePort = sourcePort;
    }

    /**
     * The length in bytes of the longest payload that leaves whole. As with the sockets, only the
     * link limits a datagram with DF.
     */
    static int payloadMax(NextHop hop, boolean dontFragment) {
        return (dontFragment ? hop.linkMtu() : hop.mtu()) - ipLength(hop) - Udp.HEADER_LENGTH;
    }

    private static int ipLength(NextHop hop) {
        return hop.destination().isIpv6() ? Ipv6.HEADER_LENGTH : Ipv4.HEADER_LENGTH_MIN;
    }

    void sourcePort(int port) {
        sourcePort = port;
    }

    /** Sets the VLAN of the frames: no tag or one. */
    void vlan(List<VlanTag> tags) {
        tag = 0;
        for (VlanTag one : tags) {
            int type = one.isService() ? Ethernet.TYPE_VLAN_SERVICE : Ethernet.TYPE_VLAN;
            tag = type << Short.SIZE | one.id();
        }
    }

    /**
     * Writes all headers. The UDP checksum is the sum of the pseudo-header for now, as a NIC and
     * {@link #completeChecksum} expect it.
     *
     * @param payload where the payload begins
     * @param length the length of the payload in bytes
     * @param port the destination's UDP port
     * @param dontFragment ignored for IPv6, which routers never fragment
     * @return where the frame begins
     */
    int put(
            int payload,
            int length,
            NextHop hop,
            int port,
            boolean dontFragment,
            int trafficClass) {
        boolean isIpv6 = hop.destination().isIpv6();
        int udp = payload - Udp.HEADER_LENGTH;
        int udpLength = Udp.HEADER_LENGTH + length;
        int ip = udp - ipLength(hop);
        int pseudoHeader =
                isIpv6
                        ? putIpv6(ip, hop, udpLength, trafficClass)
                        : putIpv4(ip, hop, udpLength, dontFragment, trafficClass);
        putInt(udp, sourcePort << Short.SIZE | port);
        putInt(
                udp + Udp.LENGTH_OFFSET,
                udpLength << Short.SIZE | Checksum.add(pseudoHeader, udpLength));
        return putEthernet(ip, hop, isIpv6 ? Ethernet.TYPE_IPV6 : Ethernet.TYPE_IPV4);
    }

    /** Returns the sum of the pseudo-header without the length. */
    private int putIpv4(
            int ip, NextHop hop, int udpLength, boolean dontFragment, int trafficClass) {
        int source = hop.source().ipv4();
        int destination = hop.destination().ipv4();
        int first =
                IPV4_FIRST_BYTES
                        | trafficClass << Short.SIZE
                        | (Ipv4.HEADER_LENGTH_MIN + udpLength);
        int second = dontFragment ? Ipv4.FLAG_DF : identification++ << Short.SIZE;
        int third = TIME_TO_LIVE_AND_PROTOCOL << Short.SIZE;
        int addresses = Checksum.addInt(Checksum.addInt(0, source), destination);
        int sum = Checksum.addInt(addresses, first);
        sum = Checksum.addInt(sum, second);
        sum = Checksum.addInt(sum, third);
        putInt(ip, first);
        putInt(ip + Ipv4.IDENTIFICATION_OFFSET, second);
        putInt(ip + Ipv4.TIME_TO_LIVE_OFFSET, third | Checksum.complement(sum));
        putInt(ip + Ipv4.SOURCE_OFFSET, source);
        putInt(ip + Ipv4.DESTINATION_OFFSET, destination);
        return Checksum.add(addresses, Ipv4.PROTOCOL_UDP);
    }

    /** Returns the sum of the pseudo-header without the length. */
    private int putIpv6(int ip, NextHop hop, int udpLength, int trafficClass) {
        putInt(ip, IPV6_FIRST_BYTES | trafficClass << (Short.SIZE + TrafficClass.IPV6_SHIFT));
        putInt(
                ip + Ipv6.PAYLOAD_LENGTH_OFFSET,
                udpLength << Short.SIZE | NEXT_HEADER_AND_HOP_LIMIT);
        putIpv6Address(ip + Ipv6.SOURCE_OFFSET, hop.source());
        putIpv6Address(ip + Ipv6.SOURCE_OFFSET + Ipv6.ADDRESS_LENGTH, hop.destination());
        return Checksum.pseudoHeaderIpv6(buffer, ip, Ipv4.PROTOCOL_UDP);
    }

    private void putIpv6Address(int at, UdpAddress address) {
        buffer.putLong(at, address.high(), ByteOrder.BIG_ENDIAN);
        buffer.putLong(at + Long.BYTES, address.low(), ByteOrder.BIG_ENDIAN);
    }

    private int putEthernet(int ip, NextHop hop, int type) {
        int untagged = ip - Ethernet.HEADER_LENGTH;
        int frame = tag == 0 ? untagged : untagged - Ethernet.VLAN_TAG_LENGTH;
        Ethernet.putDestination(buffer, frame, hop.destinationMac());
        Ethernet.putSource(buffer, frame, hop.sourceMac());
        if (tag != 0) {
            putInt(frame + Ethernet.TYPE_OFFSET, tag);
        }
        Ethernet.putType(buffer, untagged, type);
        return frame;
    }

    /**
     * Completes the checksum that {@link #put} has begun.
     *
     * @param length how many bytes of the payload follow the headers; even if there are more
     * @param restSum the sum of the others
     */
    void completeChecksum(int payload, int length, int restSum) {
        int udp = payload - Udp.HEADER_LENGTH;
        int sum = Checksum.add(Checksum.sum(buffer, udp, Udp.HEADER_LENGTH + length), restSum);
        buffer.putShort(
                udp + Udp.CHECKSUM_OFFSET,
                (short) Checksum.complementNotZero(sum),
                ByteOrder.BIG_ENDIAN);
    }

    private void putInt(int at, int value) {
        buffer.putInt(at, value, ByteOrder.BIG_ENDIAN);
    }
}
