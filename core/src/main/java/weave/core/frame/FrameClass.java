package weave.core.frame;

import org.agrona.DirectBuffer;

/**
 * The kind of a frame, as far as it matters for the choice of a path: no frame at all, some
 * Ethernet frame, or IPv4 without or with "don't fragment". Frames with a VLAN tag are just
 * Ethernet, except to {@link #behindTags}.
 */
public final class FrameClass {
    /** The frame is shorter than an Ethernet header. */
    public static final int MALFORMED = 0;

    public static final int ETHERNET = 1;
    public static final int IPV4 = 2;
    public static final int IPV4_DF = 3;

    private FrameClass() {}

    public static int of(DirectBuffer buffer, int offset, int length) {
        if (length < Ethernet.HEADER_LENGTH) {
            return MALFORMED;
        }
        return behind(Ethernet.HEADER_LENGTH, buffer, offset, length);
    }

    /** The class that the frame would have without its VLAN tags. */
    public static int behindTags(DirectBuffer buffer, int offset, int length) {
        if (length < Ethernet.HEADER_LENGTH) {
            return MALFORMED;
        }
        return behind(VlanTags.headerLength(buffer, offset, length), buffer, offset, length);
    }

    private static int behind(int header, DirectBuffer buffer, int offset, int length) {
        if (VlanTags.type(buffer, offset, header) != Ethernet.TYPE_IPV4) {
            return ETHERNET;
        }
        int ip = offset + header;
        if (Ipv4.packetLength(buffer, ip, length - header) < 0) {
            return ETHERNET;
        }
        return Ipv4.dontFragment(buffer, ip) ? IPV4_DF : IPV4;
    }

    public static boolean isIpv4(int frameClass) {
        return frameClass >= IPV4;
    }
}
