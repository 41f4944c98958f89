package weave.kernel.link;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import weave.core.frame.Checksum;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv6;

/**
 * The IPv6 counterpart of {@link ArpAnnouncement}: an unsolicited advertisement to all nodes, which
 * overrides their cached MAC for an address (RFC 4861, section 7.2.6).
 *
 * <pre>
 *   | 33:33:00:00:00:01 (6) | MAC (6) | EtherType (2) | IPv6, from the address to ff02::1 (40) |
 *   | type (1) | 0 (1) | checksum (2) | flags (4) | address (16) | option (2) | MAC (6) |
 * </pre>
 */
public final class NeighbourAdvertisement {
    private static final long ALL_NODES_MAC = 0x3333_0000_0001L;
    private static final InetAddress ALL_NODES = InetAddress.ofLiteral("ff02::1");
    private static final int VERSION = 6 << 28;
    private static final int HOP_LIMIT = 255;
    private static final int TYPE = 136;
    private static final int ROUTER = 1 << 31;
    private static final int OVERRIDE = 1 << 29;

    /** The type and the length of the option "target link-layer address". */
    private static final short TARGET_MAC = 0x0201;

    private static final int MESSAGE_OFFSET = Ethernet.HEADER_LENGTH + Ipv6.HEADER_LENGTH;
    private static final int MESSAGE_LENGTH = 32;
    private static final int CHECKSUM_OFFSET = MESSAGE_OFFSET + 2;

    private NeighbourAdvertisement() {}

    /**
     * Sends one on a link of the calling thread's network namespace.
     *
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    public static void send(Link link, Inet6Address address, boolean isRouter) {
        String operation = "announce " + address.getHostAddress() + " on " + link.name();
        RawFrames.send(
                operation, link.index(), Ethernet.TYPE_IPV6, frame(link.mac(), address, isRouter));
    }

    private static byte[] frame(long mac, Inet6Address address, boolean isRouter) {
        ByteBuffer frame = ByteBuffer.allocate(MESSAGE_OFFSET + MESSAGE_LENGTH);
        frame.put(ArpAnnouncement.octets(ALL_NODES_MAC)).put(ArpAnnouncement.octets(mac));
        frame.putShort((short) Ethernet.TYPE_IPV6);
        frame.putInt(VERSION).putShort((short) MESSAGE_LENGTH);
        frame.put((byte) Ipv6.ICMPV6).put((byte) HOP_LIMIT);
        frame.put(address.getAddress()).put(ALL_NODES.getAddress());
        frame.put((byte) TYPE)
                .put((byte) 0)
                .putShort((short) 0)
                .putInt(isRouter ? ROUTER | OVERRIDE : OVERRIDE);
        frame.put(address.getAddress()).putShort(TARGET_MAC).put(ArpAnnouncement.octets(mac));

        UnsafeBuffer bytes = new UnsafeBuffer(frame.array());
        int sum = Checksum.pseudoHeaderIpv6(bytes, Ethernet.HEADER_LENGTH, Ipv6.ICMPV6);
        sum = Checksum.add(sum, MESSAGE_LENGTH);
        sum = Checksum.add(sum, Checksum.sum(bytes, MESSAGE_OFFSET, MESSAGE_LENGTH));
        return frame.putShort(CHECKSUM_OFFSET, (short) Checksum.complement(sum)).array();
    }
}
