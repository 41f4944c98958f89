package weave.xdp.port;

import java.nio.ByteOrder;
import org.agrona.MutableDirectBuffer;
import weave.core.frame.Checksum;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Udp;

/**
 * Writes the headers before the payload of a datagram on an Ethernet. All numbers are big-endian.
 * {@link OuterDecoder} reads them.
 *
 * <pre>
 *   0          14                       34             42
 *   +----------+------------------------+--------------+---------
 *   | Ethernet | IPv4, without options  | UDP          | payload
 *   +----------+------------------------+--------------+---------
 * </pre>
 *
 * All methods take the offset at which the frame begins.
 */
final class OuterHeaders {
    /** The length of all three headers in bytes. */
    static final int LENGTH = Ethernet.HEADER_LENGTH + Ipv4.HEADER_LENGTH_MIN + Udp.HEADER_LENGTH;

    /** The length of the IPv4 and UDP headers in bytes. */
    static final int IP_OVERHEAD = LENGTH - Ethernet.HEADER_LENGTH;

    static final int IP_OFFSET = Ethernet.HEADER_LENGTH;
    static final int UDP_OFFSET = IP_OFFSET + Ipv4.HEADER_LENGTH_MIN;

    /** Version 4, a header of five words. The traffic class and total length follow. */
    private static final int FIRST_BYTES = 0x4500_0000;

    /** The time to live that hosts use by default (RFC 1700). */
    private static final int TIME_TO_LIVE = 64;

    private static final int TIME_TO_LIVE_AND_PROTOCOL = TIME_TO_LIVE << 8 | Ipv4.PROTOCOL_UDP;

    private OuterHeaders() {}

    /** Writes the Ethernet header. */
    static void putEthernet(
            MutableDirectBuffer buffer, int offset, long sourceMac, long destinationMac) {
        Ethernet.putDestination(buffer, offset, destinationMac);
        Ethernet.putSource(buffer, offset, sourceMac);
        Ethernet.putType(buffer, offset, Ethernet.TYPE_IPV4);
    }

    /**
     * Writes an Ethernet header with a VLAN tag. It begins four bytes before {@code offset}, so
     * that the other headers stay where they are without a tag.
     *
     * @param tag the TPID in the upper half, the VLAN id in the lower
     */
    static void putTaggedEthernet(
            MutableDirectBuffer buffer, int offset, long sourceMac, long destinationMac, int tag) {
        int frame = offset - Ethernet.VLAN_TAG_LENGTH;
        Ethernet.putDestination(buffer, frame, destinationMac);
        Ethernet.putSource(buffer, frame, sourceMac);
        putInt(buffer, frame + Ethernet.TYPE_OFFSET, tag);
        Ethernet.putType(buffer, offset, Ethernet.TYPE_IPV4);
    }

    /**
     * Writes the IPv4 header with its checksum.
     *
     * @param payloadLength the length of the datagram's payload in bytes
     * @param identification 16 bits; has no meaning with DF
     */
    static void putIp(
            MutableDirectBuffer buffer,
            int offset,
            int source,
            int destination,
            int payloadLength,
            int identification,
            boolean dontFragment,
            int trafficClass) {
        int ip = offset + IP_OFFSET;
        int first = FIRST_BYTES | trafficClass << Short.SIZE | (IP_OVERHEAD + payloadLength);
        int second = identification << Short.SIZE | (dontFragment ? Ipv4.FLAG_DF : 0);
        int third = TIME_TO_LIVE_AND_PROTOCOL << Short.SIZE;
        int sum = Checksum.addInt(0, first);
        sum = Checksum.addInt(sum, second);
        sum = Checksum.addInt(sum, third);
        sum = Checksum.addInt(sum, source);
        sum = Checksum.addInt(sum, destination);
        putInt(buffer, ip, first);
        putInt(buffer, ip + Ipv4.IDENTIFICATION_OFFSET, second);
        putInt(buffer, ip + Ipv4.TIME_TO_LIVE_OFFSET, third | Checksum.complement(sum));
        putInt(buffer, ip + Ipv4.SOURCE_OFFSET, source);
        putInt(buffer, ip + Ipv4.DESTINATION_OFFSET, destination);
    }

    /**
     * Writes the UDP header. Its checksum is that of the pseudo-header for now, not complemented:
     * whoever completes the checksum expects it so.
     *
     * @param source our own IPv4 address
     * @param destination the receiver's IPv4 address
     */
    static void putUdp(
            MutableDirectBuffer buffer,
            int offset,
            int source,
            int sourcePort,
            int destination,
            int destinationPort,
            int payloadLength) {
        int udp = offset + UDP_OFFSET;
        int length = Udp.HEADER_LENGTH + payloadLength;
        int pseudoHeader = Checksum.addInt(Checksum.addInt(0, source), destination);
        pseudoHeader = Checksum.add(Checksum.add(pseudoHeader, Ipv4.PROTOCOL_UDP), length);
        putInt(buffer, udp, sourcePort << Short.SIZE | destinationPort);
        putInt(buffer, udp + Udp.LENGTH_OFFSET, length << Short.SIZE | pseudoHeader);
    }

    /** Completes the checksum that {@link #putUdp} has begun. The payload must be in place. */
    static void completeChecksum(MutableDirectBuffer buffer, int offset, int payloadLength) {
        completeChecksum(buffer, offset, payloadLength, 0);
    }

    /**
     * The same for a payload of which only the first bytes follow the headers.
     *
     * @param payloadLength of those bytes; even if there are more
     * @param restSum the sum of the others
     */
    static void completeChecksum(
            MutableDirectBuffer buffer, int offset, int payloadLength, int restSum) {
        int udp = offset + UDP_OFFSET;
        int sum =
                Checksum.add(Checksum.sum(buffer, udp, Udp.HEADER_LENGTH + payloadLength), restSum);
        buffer.putShort(
                udp + Udp.CHECKSUM_OFFSET,
                (short) Checksum.complementNotZero(sum),
                ByteOrder.BIG_ENDIAN);
    }

    private static void putInt(MutableDirectBuffer buffer, int at, int value) {
        buffer.putInt(at, value, ByteOrder.BIG_ENDIAN);
    }
}
