package weave.kernel.link;

import static weave.linux.socket.EthernetConstants.ARPHRD_ETHER;
import static weave.linux.socket.EthernetConstants.ARPOP_REQUEST;
import static weave.linux.socket.EthernetConstants.ETH_P_ARP;

import java.net.Inet4Address;
import java.nio.ByteBuffer;
import weave.linux.LinuxException;

/**
 * Tells everyone on a link whose an address is now, so that those who knew it elsewhere need not
 * wait until they forget (RFC 5227, section 2.3): an ARP request by the address for itself.
 *
 * <pre>
 *   | ff:ff:ff:ff:ff:ff (6) | MAC (6) | ETH_P_ARP (2) |
 *   | ARPHRD_ETHER (2) | ETH_P_IP (2) | 6 (1) | 4 (1) | ARPOP_REQUEST (2) |
 *   | MAC (6) | address (4) | 0 (6) | address (4) |
 * </pre>
 */
public final class ArpAnnouncement {
    private static final int LENGTH = 42;
    private static final int MAC_LENGTH = 6;
    private static final int IPV4 = 0x0800;

    private ArpAnnouncement() {}

    /**
     * Sends an announcement on a link of the namespace that the calling thread is in.
     *
     * @throws LinuxException if the kernel refuses
     */
    public static void send(Link link, Inet4Address address) {
        String operation = "announce " + address.getHostAddress() + " on " + link.name();
        RawFrames.send(operation, link.index(), ETH_P_ARP, frame(link.mac(), address));
    }

    static byte[] octets(long mac) {
        byte[] octets = new byte[MAC_LENGTH];
        for (int i = 0; i < MAC_LENGTH; i++) {
            octets[i] = (byte) (mac >>> Byte.SIZE * (MAC_LENGTH - 1 - i));
        }
        return octets;
    }

    static byte[] frame(long mac, Inet4Address address) {
        byte[] sender = octets(mac);
        ByteBuffer frame = ByteBuffer.allocate(LENGTH);
        frame.putInt(-1).putShort((short) -1).put(sender).putShort((short) ETH_P_ARP);
        frame.putShort((short) ARPHRD_ETHER).putShort((short) IPV4);
        frame.put((byte) MAC_LENGTH).put((byte) Integer.BYTES).putShort((short) ARPOP_REQUEST);
        frame.put(sender).put(address.getAddress());
        frame.put(new byte[MAC_LENGTH]).put(address.getAddress());
        return frame.array();
    }
}
