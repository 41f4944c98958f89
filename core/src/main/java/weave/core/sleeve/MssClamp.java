package weave.core.sleeve;

import static java.nio.ByteOrder.BIG_ENDIAN;

import org.agrona.MutableDirectBuffer;
import weave.core.frame.Checksum;
import weave.core.frame.Ethernet;
import weave.core.frame.FrameClass;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.core.frame.Tcp;
import weave.core.frame.VlanTags;

/** Lowers the MSS option of a TCP SYN, so that the other end's segments fit an MTU. */
public final class MssClamp {
    private MssClamp() {}

    /**
     * Leaves every other frame unchanged.
     *
     * @param frame with a complete TCP checksum
     * @param mtu for untagged frames, in bytes
     */
    public static void apply(MutableDirectBuffer frame, int offset, int length, int mtu) {
        int link = VlanTags.headerLength(frame, offset, length);
        int ip = offset + link;
        int room = Oversize.mtuBehind(link, mtu) - Tcp.HEADER_LENGTH_MIN;
        if (FrameClass.isIpv4(FrameClass.behindTags(frame, offset, length))) {
            if (Ipv4.protocol(frame, ip) == Ipv4.PROTOCOL_TCP
                    && (Ipv4.fragmentField(frame, ip) & Ipv4.FRAGMENT_OFFSET_MASK) == 0) {
                int tcp = ip + Ipv4.headerLength(frame, ip);
                clamp(frame, tcp, offset + length, room - Ipv4.HEADER_LENGTH_MIN);
            }
        } else if (length >= link + Ipv6.HEADER_LENGTH
                && VlanTags.type(frame, offset, link) == Ethernet.TYPE_IPV6
                && Ipv6.nextHeader(frame, ip) == Ipv4.PROTOCOL_TCP) {
            clamp(frame, ip + Ipv6.HEADER_LENGTH, offset + length, room - Ipv6.HEADER_LENGTH);
        }
    }

    private static void clamp(MutableDirectBuffer frame, int tcp, int frameEnd, int mss) {
        int at = tcp + Tcp.HEADER_LENGTH_MIN;
        if (at > frameEnd || (Tcp.flags(frame, tcp) & Tcp.FLAG_SYN) == 0 || mss <= 0) {
            return;
        }
        int end = Math.min(frameEnd, tcp + Tcp.headerLength(frame, tcp));
        while (at + Tcp.OPTION_MSS_LENGTH <= end && frame.getByte(at) != Tcp.OPTION_END) {
            int kind = frame.getByte(at);
            int length = kind == Tcp.OPTION_NOP ? 1 : frame.getByte(at + 1) & 0xFF;
            if (kind == Tcp.OPTION_MSS && length == Tcp.OPTION_MSS_LENGTH) {
                lower(frame, tcp, at + Short.BYTES, mss);
                return;
            }
            at += Math.max(1, length);
        }
    }

    private static void lower(MutableDirectBuffer frame, int tcp, int field, int mss) {
        int present = frame.getShort(field, BIG_ENDIAN) & 0xFFFF;
        if (present <= mss) {
            return;
        }
        frame.putShort(field, (short) mss, BIG_ENDIAN);
        boolean isOdd = (field - tcp) % 2 != 0;
        int sum = ~frame.getShort(tcp + Tcp.CHECKSUM_OFFSET, BIG_ENDIAN) & 0xFFFF;
        sum = Checksum.add(Checksum.subtract(sum, word(present, isOdd)), word(mss, isOdd));
        frame.putShort(tcp + Tcp.CHECKSUM_OFFSET, (short) Checksum.complement(sum), BIG_ENDIAN);
    }

    /** A value at an odd offset enters the checksum with its bytes swapped. */
    private static int word(int value, boolean isOdd) {
        return isOdd ? Short.reverseBytes((short) value) & 0xFFFF : value;
    }
}
