package weave.core.frame;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Finds the packet behind the 802.1Q and 802.1ad tags of a frame, which is untrusted. */
public final class VlanTags {
    /** Bytes of an Ethernet header with two tags. Further tags count as payload. */
    public static final int HEADER_LENGTH_MAX =
            Ethernet.HEADER_LENGTH + 2 * Ethernet.VLAN_TAG_LENGTH;

    private VlanTags() {}

    /** Whether an EtherType introduces a tag. */
    public static boolean isTag(int type) {
        return type == Ethernet.TYPE_VLAN || type == Ethernet.TYPE_VLAN_SERVICE;
    }

    /** Bytes of the Ethernet header with its tags. The frame has at least an untagged header. */
    public static int headerLength(DirectBuffer buffer, int offset, int length) {
        int header = Ethernet.HEADER_LENGTH;
        int limit = Math.min(length, HEADER_LENGTH_MAX);
        while (header + Ethernet.VLAN_TAG_LENGTH <= limit && isTag(type(buffer, offset, header))) {
            header += Ethernet.VLAN_TAG_LENGTH;
        }
        return header;
    }

    /** The EtherType at the end of a header of this length. */
    public static int type(DirectBuffer buffer, int offset, int headerLength) {
        return buffer.getShort(offset + headerLength - Short.BYTES, ByteOrder.BIG_ENDIAN) & 0xFFFF;
    }

    /** Writes the header of a reply: the same tags and EtherType, with the addresses swapped. */
    public static void putReplyHeader(
            DirectBuffer frame, int offset, int headerLength, MutableDirectBuffer to, int at) {
        to.putBytes(at, frame, offset, headerLength);
        Ethernet.putDestination(to, at, Ethernet.source(frame, offset));
        Ethernet.putSource(to, at, Ethernet.destination(frame, offset));
    }
}
