package weave.core.sleeve;

import org.agrona.DirectBuffer;
import weave.core.frame.Ethernet;
import weave.core.frame.FrameClass;

/** Decides what is done with a frame for a neighbour; nothing else does. Pure. */
public final class PathDecision {
    /** Send the frame on the path whose datagrams are not to be fragmented. */
    public static final int SEND_DF = 0;

    /** Send the frame on the path whose datagrams the underlay may fragment. */
    public static final int SEND_NON_DF = 1;

    /** Cut the frame into IPv4 fragments and send each on the DF path; see {@link Fragmenter}. */
    public static final int FRAGMENT = 2;

    /** Drop the frame and answer with {@link FragmentationNeeded} or {@link PacketTooBig}. */
    public static final int ANSWER_TOO_BIG = 3;

    /** Drop the frame: it is too big with DF, and flooded, so that nobody is to answer. */
    public static final int DROP_TOO_BIG = 4;

    /** Drop the frame: the neighbour's UDP address is not known yet. */
    public static final int DROP_NO_ADDRESS = 5;

    private PathDecision() {}

    /**
     * @param addressKnown whether the neighbour's UDP address is known
     * @param frameClass of {@link FrameClass}
     * @param frameLength of the Ethernet frame, in bytes
     * @param mtu the inner MTU: the largest IP packet that one datagram carries, in bytes
     * @param flooded whether the frame goes to several peers
     * @param fragmentsPass whether the neighbour has confirmed the fragmentation test
     */
    public static int decide(
            boolean addressKnown,
            int frameClass,
            int frameLength,
            int mtu,
            boolean flooded,
            boolean fragmentsPass) {
        if (!addressKnown) {
            return DROP_NO_ADDRESS;
        }
        boolean tooBig = isTooBig(frameLength, mtu);
        if (frameClass == FrameClass.IPV4_DF) {
            if (!tooBig) {
                return SEND_DF;
            }
            return flooded ? DROP_TOO_BIG : ANSWER_TOO_BIG;
        }
        if (fragmentsPass || frameClass != FrameClass.IPV4) {
            return SEND_NON_DF;
        }
        return tooBig ? FRAGMENT : SEND_DF;
    }

    /**
     * Decides on a frame of the class {@link FrameClass#ETHERNET} that is too big: IPv6 and tagged
     * IPv4 are treated as a router would. What can be neither answered nor fragmented here is left
     * to the underlay's fragmentation.
     *
     * @param length bytes in the buffer
     * @param frameLength bytes on the wire: less than {@code length} for a super-frame
     */
    public static int decideTooBig(
            DirectBuffer buffer,
            int offset,
            int length,
            int frameLength,
            boolean flooded,
            boolean fragmentsPass) {
        int frameClass = FrameClass.behindTags(buffer, offset, length);
        if (frameClass == FrameClass.IPV4) {
            return fragmentsPass ? SEND_NON_DF : FRAGMENT;
        }
        if (flooded) {
            return SEND_NON_DF;
        }
        boolean answered =
                frameClass == FrameClass.IPV4_DF
                        || PacketTooBig.answers(buffer, offset, Math.min(length, frameLength));
        return answered ? ANSWER_TOO_BIG : SEND_NON_DF;
    }

    /** The largest IP packet behind an Ethernet header of this length, tags included. */
    static int mtuBehind(int headerLength, int mtu) {
        return mtu + Ethernet.HEADER_LENGTH - headerLength;
    }

    /** Whether a frame exceeds the path's inner MTU. */
    public static boolean isTooBig(int frameLength, int mtu) {
        return frameLength > mtu + Ethernet.HEADER_LENGTH;
    }
}
