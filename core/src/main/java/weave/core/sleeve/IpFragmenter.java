package weave.core.sleeve;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Fragments a frame of either IP version, tagged or not. Used by one thread. */
public final class IpFragmenter {
    private final Fragmenter ipv4 = new Fragmenter();
    private final Ipv6Fragmenter ipv6 = new Ipv6Fragmenter();
    private boolean isIpv4;

    /**
     * @param mtu for untagged frames, in bytes
     * @return the number of pieces; 0 if the frame cannot be fragmented
     */
    public int wrap(DirectBuffer frame, int offset, int length, int mtu) {
        int pieces = ipv4.wrapBehindTags(frame, offset, length, mtu);
        isIpv4 = pieces > 0;
        return isIpv4 ? pieces : ipv6.wrap(frame, offset, length, mtu);
    }

    /** Writes the frame of a piece, and returns its length. */
    public int write(int index, MutableDirectBuffer to, int at) {
        if (!isIpv4) {
            return ipv6.write(index, to, at);
        }
        ipv4.write(index, to, at);
        return ipv4.frameLength(index);
    }
}
