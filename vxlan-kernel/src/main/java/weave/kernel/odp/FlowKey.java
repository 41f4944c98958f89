package weave.kernel.odp;

import static weave.linux.openvswitch.OpenvswitchConstants.OVS_FLOW_ATTR_KEY;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_FLOW_ATTR_MASK;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_KEY_ATTR_ETHERNET;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_KEY_ATTR_IN_PORT;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_KEY_ATTR_SKB_MARK;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_KEY_ATTR_TUNNEL;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_TUNNEL_KEY_ATTR_ID;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_TUNNEL_KEY_ATTR_IPV4_DST;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_TUNNEL_KEY_ATTR_IPV4_SRC;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_TUNNEL_KEY_ATTR_TTL;

import java.nio.ByteBuffer;
import weave.core.fastdp.EspKernel;
import weave.kernel.netlink.RequestWriter;
import weave.linux.openvswitch.OvsKeyEthernet;

/**
 * Says which frames a flow takes. The kernel also compares VLAN tags, which our flows never have,
 * so tagged frames match none.
 *
 * @param inPort the vport by which the frames come
 * @param tunnel the VXLAN in which they come, or null if they do not come in any
 * @param source their source MAC, or {@link #ANY}
 * @param destination their destination MAC, or {@link #ANY}
 */
public record FlowKey(
        int inPort, TunnelKey tunnel, long source, long destination, PacketKind kind) {
    /** Stands for any MAC. */
    public static final long ANY = -1;

    private static final long EXACT = -1;

    /**
     * An address for keys without one. The kernel wants a destination in the key even if the mask
     * says that it does not matter.
     */
    private static final int SOME_ADDRESS = 0xFFFF_FFFF;

    /** A key for packets of any kind. */
    public FlowKey(int inPort, TunnelKey tunnel, long source, long destination) {
        this(inPort, tunnel, source, destination, PacketKind.ANY);
    }

    /** A key for frames from a port that is no tunnel. */
    public static FlowKey ofFrame(int inPort, long source, long destination) {
        return new FlowKey(inPort, null, source, destination);
    }

    /** A key for all frames from a port that is no tunnel. */
    public static FlowKey ofPort(int inPort) {
        return new FlowKey(inPort, null, ANY, ANY);
    }

    /** This key for frames with any MACs. */
    FlowKey withoutMacs() {
        return new FlowKey(inPort, tunnel, ANY, ANY);
    }

    FlowKey with(PacketKind other) {
        return new FlowKey(inPort, tunnel, source, destination, other);
    }

    /** Appends the key, by which the kernel knows the flow. */
    void writeKey(RequestWriter request) {
        request.putNested(
                OVS_FLOW_ATTR_KEY,
                key -> {
                    if (tunnel != null) {
                        key.putNested(OVS_KEY_ATTR_TUNNEL, this::writeTunnel);
                        writeMark(key);
                    }
                    key.putInt(OVS_KEY_ATTR_IN_PORT, inPort);
                    key.putBytes(
                            OVS_KEY_ATTR_ETHERNET,
                            ethernet(
                                    source == ANY ? 0 : source,
                                    destination == ANY ? 0 : destination));
                    kind.writeKey(key);
                });
    }

    /** Appends the mask, which says which bits of the key count. */
    void writeMask(RequestWriter request) {
        request.putNested(
                OVS_FLOW_ATTR_MASK,
                mask -> {
                    if (tunnel != null) {
                        mask.putNested(OVS_KEY_ATTR_TUNNEL, FlowKey::writeTunnelMask);
                        writeMark(mask);
                    }
                    mask.putInt(OVS_KEY_ATTR_IN_PORT, (int) EXACT);
                    // Without this attribute the kernel would compare nothing either, but libraries
                    // have understood its absence differently.
                    mask.putBytes(
                            OVS_KEY_ATTR_ETHERNET,
                            ethernet(source == ANY ? 0 : EXACT, destination == ANY ? 0 : EXACT));
                    kind.writeMask(mask);
                });
    }

    /** The mark is one bit, so key and mask are the same. */
    private void writeMark(RequestWriter attributes) {
        if (tunnel.isDecrypted()) {
            attributes.putInt(OVS_KEY_ATTR_SKB_MARK, EspKernel.MARK);
        }
    }

    private void writeTunnel(RequestWriter attributes) {
        attributes
                .putNetworkLong(OVS_TUNNEL_KEY_ATTR_ID, tunnel.id())
                .putNetworkInt(OVS_TUNNEL_KEY_ATTR_IPV4_SRC, tunnel.source())
                .putNetworkInt(OVS_TUNNEL_KEY_ATTR_IPV4_DST, SOME_ADDRESS)
                .putByte(OVS_TUNNEL_KEY_ATTR_TTL, 0);
    }

    private static void writeTunnelMask(RequestWriter attributes) {
        attributes
                .putNetworkLong(OVS_TUNNEL_KEY_ATTR_ID, EXACT)
                .putNetworkInt(OVS_TUNNEL_KEY_ATTR_IPV4_SRC, (int) EXACT);
    }

    private static byte[] ethernet(long source, long destination) {
        ByteBuffer bytes = ByteBuffer.allocate((int) OvsKeyEthernet.SIZE);
        putMac(bytes, (int) OvsKeyEthernet.ETH_SRC_OFFSET, source);
        putMac(bytes, (int) OvsKeyEthernet.ETH_DST_OFFSET, destination);
        return bytes.array();
    }

    private static void putMac(ByteBuffer bytes, int offset, long mac) {
        bytes.putInt(offset, (int) (mac >>> Short.SIZE));
        bytes.putShort(offset + Integer.BYTES, (short) mac);
    }
}
