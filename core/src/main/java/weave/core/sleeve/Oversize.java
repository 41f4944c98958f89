package weave.core.sleeve;

import org.agrona.DirectBuffer;
import weave.core.frame.Ethernet;
import weave.core.frame.FrameClass;
import weave.core.frame.Ipv4;
import weave.core.frame.VlanTags;

/**
 * Decides what happens to a frame that exceeds the MTU of a path or of its destination. Pure.
 *
 * <p>UDP is fragmented even where a router would refuse: Linux sets DF by default, and an
 * unconnected socket never sees the ICMP error.
 */
public final class Oversize {
    /** The frame is not IP, so neither is possible. */
    public static final int NOT_IP = 0;

    /** Flag: send it in pieces, see {@link IpFragmenter}. */
    public static final int FRAGMENT = 1;

    /** Flag: send a {@link TooBigReply} to its source. */
    public static final int ANSWER = 2;

    /** It has DF, and no single destination in whose name to answer. */
    public static final int DROP = 4;

    private Oversize() {}

    /** Whether an untagged frame of this length exceeds an MTU. */
    public static boolean exceeds(int frameLength, int mtu) {
        return frameLength > mtu + Ethernet.HEADER_LENGTH;
    }

    /**
     * @param length of the frame; of a GSO frame's longest segment
     * @param flooded whether the frame goes to several peers
     */
    public static int decide(DirectBuffer frame, int offset, int length, boolean flooded) {
        if (length < Ethernet.HEADER_LENGTH) {
            return NOT_IP;
        }
        int frameClass = FrameClass.behindTags(frame, offset, length);
        if (frameClass == FrameClass.IPV4) {
            return FRAGMENT;
        }
        int header = VlanTags.headerLength(frame, offset, length);
        int ip = offset + header;
        if (frameClass == FrameClass.IPV4_DF) {
            boolean isFirst = (Ipv4.fragmentField(frame, ip) & Ipv4.FRAGMENT_OFFSET_MASK) == 0;
            int answer = isFirst && !flooded ? ANSWER : 0;
            if (Ipv4.protocol(frame, ip) == Ipv4.PROTOCOL_UDP) {
                return FRAGMENT | answer;
            }
            return answer == 0 ? DROP : answer;
        }
        if (VlanTags.type(frame, offset, header) != Ethernet.TYPE_IPV6) {
            return NOT_IP;
        }
        if (flooded || !PacketTooBig.answers(frame, offset, length)) {
            return FRAGMENT;
        }
        return Ipv6Fragmenter.isDatagram(frame, ip, length - header) ? FRAGMENT | ANSWER : ANSWER;
    }

    /** The largest IP packet behind an Ethernet header of this length, tags included. */
    static int mtuBehind(int headerLength, int mtu) {
        return mtu + Ethernet.HEADER_LENGTH - headerLength;
    }
}
