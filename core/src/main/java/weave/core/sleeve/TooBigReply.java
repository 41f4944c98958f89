package weave.core.sleeve;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** The ICMP error for a frame that is too big, whichever IP version it has. */
public final class TooBigReply {
    private TooBigReply() {}

    /**
     * Writes {@link FragmentationNeeded} or {@link PacketTooBig}.
     *
     * @param mtu the inner MTU for untagged frames, in bytes
     * @return the length of the reply's frame, or 0 if the frame gets none
     */
    public static int write(
            DirectBuffer frame, int offset, int length, int mtu, MutableDirectBuffer to, int at) {
        int written = FragmentationNeeded.writeBehindTags(frame, offset, length, mtu, to, at);
        return written > 0 ? written : PacketTooBig.write(frame, offset, length, mtu, to, at);
    }
}
