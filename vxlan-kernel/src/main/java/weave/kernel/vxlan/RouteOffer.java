package weave.kernel.vxlan;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import weave.core.frame.Ethernet;
import weave.kernel.vxlan.maps.RoutingMaps;

/**
 * The control message with a host's NIC and container addresses. Its header alone is the
 * acknowledgement. See docs/protocol/direct.md.
 *
 * <pre>
 *   | version (4) | host's MAC (6) |  then for each address:  | MAC (6) | address (16) |
 * </pre>
 *
 * @param version rises whenever the addresses change
 * @param hostMac 0 if the sender cannot route directly on this connection
 * @param macs the containers' MACs by IPv4 address
 */
record RouteOffer(int version, long hostMac, NavigableMap<Integer, Long> macs) {
    /** The addresses of one host; further ones use VXLAN. */
    static final int ADDRESSES_MAX = 4096;

    static final RouteOffer NONE = new RouteOffer(0, 0, Collections.emptyNavigableMap());

    private static final int HEADER_LENGTH = 10;
    private static final int ENTRY_LENGTH = 22;

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(HEADER_LENGTH + macs.size() * ENTRY_LENGTH);
        putMac(out.putInt(version), hostMac);
        macs.forEach((ip, mac) ->
                putMac(out, mac).putLong(0).putInt(RoutingMaps.MAPPED_PREFIX).putInt(ip));
        return out.array();
    }

    RouteOffer acknowledgement() {
        return new RouteOffer(version, hostMac, NONE.macs);
    }

    /** A malformed message counts as {@link #NONE}. IPv6 addresses are skipped. */
    static RouteOffer decode(byte[] payload) {
        int length = payload.length - HEADER_LENGTH;
        if (length < 0 || length % ENTRY_LENGTH != 0 || length / ENTRY_LENGTH > ADDRESSES_MAX) {
            return NONE;
        }
        ByteBuffer in = ByteBuffer.wrap(payload);
        int version = in.getInt();
        long hostMac = getMac(in);
        NavigableMap<Integer, Long> macs = new TreeMap<>();
        while (in.hasRemaining()) {
            long mac = getMac(in);
            long high = in.getLong();
            int prefix = in.getInt();
            int ip = in.getInt();
            if (high == 0 && prefix == RoutingMaps.MAPPED_PREFIX && isUnicast(mac)) {
                macs.put(ip, mac);
            }
        }
        return isUnicast(hostMac) ? new RouteOffer(version, hostMac, macs) : NONE;
    }

    static boolean isUnicast(long mac) {
        return mac != 0 && !Ethernet.isGroup(mac);
    }

    private static ByteBuffer putMac(ByteBuffer out, long mac) {
        return out.putShort((short) (mac >>> Integer.SIZE)).putInt((int) mac);
    }

    private static long getMac(ByteBuffer in) {
        return Short.toUnsignedLong(in.getShort()) << Integer.SIZE
                | Integer.toUnsignedLong(in.getInt());
    }
}
