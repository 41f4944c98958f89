package weave.kernel.vxlan.maps;

import weave.core.fastdp.VxlanLayout;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;

/**
 * How frames to a neighbour leave by {@code DirectSending}.
 *
 * @param link the index of the link; 0 if they do not leave that way
 * @param udpPort the port on which the neighbour receives VXLAN
 * @param source our IPv4 address on that link
 * @param nextHop the IPv4 address of the neighbour, or of the router on the way to it
 * @param lengthMax the greatest length of a frame that the link can carry in VXLAN, its Ethernet
 *     header included
 */
public record DirectWay(int link, int udpPort, int source, int nextHop, int lengthMax) {
    public static final DirectWay NONE = new DirectWay(0, 0, 0, 0, 0);

    /** Of the outer header. */
    public static final int TTL = 64;

    /**
     * The checksum's part for the fields that are the same in all packets: version and header
     * length, DF, TTL and protocol.
     */
    private static final int CONSTANT_SUM =
            0x4500 + Ipv4.FLAG_DF + (TTL << Byte.SIZE | Ipv4.PROTOCOL_UDP);

    /** Makes the way by a link with this MTU. */
    public static DirectWay by(int link, int mtu, int udpPort, int source, int nextHop) {
        int lengthMax = mtu + Ethernet.HEADER_LENGTH - VxlanLayout.OVERHEAD;
        return new DirectWay(link, udpPort, source, nextHop, lengthMax);
    }

    /**
     * Returns the sum of those words of the IPv4 header that are the same in all packets to a
     * neighbour. The checksum is made from it.
     */
    int sum(int destination) {
        return CONSTANT_SUM + words(source) + words(destination);
    }

    private static int words(int ip) {
        return (ip >>> Short.SIZE) + (ip & 0xFFFF);
    }
}
