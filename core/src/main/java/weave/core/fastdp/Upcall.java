package weave.core.fastdp;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import weave.core.frame.Ethernet;
import weave.core.frame.VlanTags;
import weave.core.udp.SourceAddress;

/**
 * The header before a frame that the kernel received in VXLAN and leaves to user space. It says
 * where the frame came from. All fields are big-endian.
 *
 * <pre>
 *   | magic (4) | tunnel id (4) | sender's IPv4 address (4) | our UDP port (4) | Ethernet frame |
 *   | IPv6 magic (4) | tunnel id (4) | unused (4) | our UDP port (4) | sender (16) | frame |
 * </pre>
 *
 * The kernel keeps a frame's outer VLAN tag as metadata, and a TAP inserts it at offset 12 of what
 * it transmits: before the port. {@link #restoreTag} moves it into the frame.
 */
public final class Upcall {
    /** Bytes before the frame in the IPv4 form. */
    public static final int HEADER_LENGTH = 16;

    /**
     * Marks an upcall. A kernel may send other things out of the device, but none of them begins
     * like this.
     */
    public static final int MAGIC = 0x0277_6476;

    public static final int TUNNEL_ID_OFFSET = 4;
    public static final int ADDRESS_OFFSET = 8;
    public static final int PORT_OFFSET = 12;

    /** Marks the form with an IPv6 address, which may be a mapped IPv4 address. */
    public static final int IPV6_MAGIC = 0x0277_6436;

    public static final int IPV6_HEADER_LENGTH = 32;
    public static final int IPV6_ADDRESS_OFFSET = 16;

    private Upcall() {}

    /** Whether {@code length} bytes at {@code offset}, which are untrusted, are an upcall. */
    public static boolean isWhole(DirectBuffer buffer, int offset, int length) {
        if (length < HEADER_LENGTH) {
            return false;
        }
        int magic = buffer.getInt(offset, ByteOrder.BIG_ENDIAN);
        return magic == MAGIC || (magic == IPV6_MAGIC && length >= IPV6_HEADER_LENGTH);
    }

    /** Bytes before the frame of an upcall that {@link #isWhole}. */
    public static int headerLength(DirectBuffer buffer, int offset) {
        return buffer.getInt(offset, ByteOrder.BIG_ENDIAN) == IPV6_MAGIC
                ? IPV6_HEADER_LENGTH
                : HEADER_LENGTH;
    }

    /**
     * Moves a VLAN tag from the header to its place in the frame. The length stays the same. The
     * upper half of a port is zero, so a port is never mistaken for a tag.
     *
     * @param length bytes of the upcall, at least {@link #HEADER_LENGTH}
     * @return false if there is a tag, but no Ethernet header to put it in
     */
    public static boolean restoreTag(MutableDirectBuffer buffer, int offset, int length) {
        if (!VlanTags.isTag(Ethernet.type(buffer, offset))) {
            return true;
        }
        int header = headerLength(buffer, offset);
        if (length < header + Ethernet.VLAN_TAG_LENGTH + Ethernet.HEADER_LENGTH) {
            return false;
        }
        int tag = buffer.getInt(offset + PORT_OFFSET);
        int place = offset + header + Ethernet.TYPE_OFFSET;
        for (int at = offset + PORT_OFFSET; at < place; at += Integer.BYTES) {
            buffer.putInt(at, buffer.getInt(at + Ethernet.VLAN_TAG_LENGTH));
        }
        buffer.putInt(place, tag);
        return true;
    }

    /** The network identifier, {@link VxlanLayout#tunnelId(int, int)}; untrusted. */
    public static int tunnelId(DirectBuffer buffer, int offset) {
        return buffer.getInt(offset + TUNNEL_ID_OFFSET, ByteOrder.BIG_ENDIAN);
    }

    /**
     * Reads the address of the host that sent the frame, with port 0, after {@link #restoreTag}.
     */
    public static void sender(DirectBuffer buffer, int offset, SourceAddress into) {
        if (headerLength(buffer, offset) == HEADER_LENGTH) {
            into.setIpv4(address(buffer, offset), 0);
        } else {
            int ip = offset + IPV6_ADDRESS_OFFSET;
            into.set(
                    buffer.getLong(ip, ByteOrder.BIG_ENDIAN),
                    buffer.getLong(ip + Long.BYTES, ByteOrder.BIG_ENDIAN),
                    0);
        }
    }

    /** The sender's address in the IPv4 form. */
    public static int address(DirectBuffer buffer, int offset) {
        return buffer.getInt(offset + ADDRESS_OFFSET, ByteOrder.BIG_ENDIAN);
    }

    /** The UDP port at which the frame was received. */
    public static int port(DirectBuffer buffer, int offset) {
        return buffer.getInt(offset + PORT_OFFSET, ByteOrder.BIG_ENDIAN);
    }

    /** Writes the header before a frame, for kernels whose upcalls come in another form. */
    public static void write(
            MutableDirectBuffer buffer, int offset, int tunnelId, int address, int port) {
        buffer.putInt(offset, MAGIC, ByteOrder.BIG_ENDIAN);
        buffer.putInt(offset + TUNNEL_ID_OFFSET, tunnelId, ByteOrder.BIG_ENDIAN);
        buffer.putInt(offset + ADDRESS_OFFSET, address, ByteOrder.BIG_ENDIAN);
        buffer.putInt(offset + PORT_OFFSET, port, ByteOrder.BIG_ENDIAN);
    }
}
