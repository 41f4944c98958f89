package weave.kernel.odp;

import static weave.linux.openvswitch.OpenvswitchConstants.OVS_FRAG_TYPE_LATER;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_KEY_ATTR_ETHERTYPE;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_KEY_ATTR_IPV4;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_KEY_ATTR_IPV6;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_KEY_ATTR_TCP;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_KEY_ATTR_TCP_FLAGS;

import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Tcp;
import weave.kernel.netlink.AttributeReader;
import weave.kernel.netlink.RequestWriter;

/**
 * The part of a {@link FlowKey} that tells TCP SYNs from other IP packets. Flows have no
 * priorities, and the kernel compares TCP flags only under an exact EtherType and protocol. So each
 * kind needs a flow of its own.
 */
public record PacketKind(int etherType, int protocol, boolean isSyn) {
    /** In a flow's key all frames; in a frame's key one that is not IP. */
    public static final PacketKind ANY = new PacketKind(0, 0, false);

    private static final int EXACT_TYPE = 0xFFFF;
    private static final int EXACT_PROTOCOL = 0xFF;

    /** {@code ovs_key_ipv4} and {@code ovs_key_ipv6} end with protocol, class, TTL and fragment. */
    private static final int TAIL_LENGTH = 4;

    private static final int IPV4_LENGTH = 12;
    private static final int IPV6_LENGTH = 40;

    void writeKey(RequestWriter key) {
        // For any but a later fragment, the kernel demands the attribute of the protocol.
        int fragment = isTcp() ? 0 : OVS_FRAG_TYPE_LATER;
        write(key, etherType, protocol, fragment, isSyn ? Tcp.FLAG_SYN : 0);
    }

    void writeMask(RequestWriter mask) {
        write(mask, EXACT_TYPE, EXACT_PROTOCOL, 0, Tcp.FLAG_SYN);
    }

    private void write(RequestWriter to, int type, int ipProtocol, int fragment, int flags) {
        if (equals(ANY)) {
            return;
        }
        boolean isIpv4 = etherType == Ethernet.TYPE_IPV4;
        byte[] ip = new byte[isIpv4 ? IPV4_LENGTH : IPV6_LENGTH];
        ip[ip.length - TAIL_LENGTH] = (byte) ipProtocol;
        ip[ip.length - 1] = (byte) fragment;
        to.putNetworkShort(OVS_KEY_ATTR_ETHERTYPE, type)
                .putBytes(isIpv4 ? OVS_KEY_ATTR_IPV4 : OVS_KEY_ATTR_IPV6, ip);
        if (isTcp()) {
            to.putInt(OVS_KEY_ATTR_TCP, 0).putNetworkShort(OVS_KEY_ATTR_TCP_FLAGS, flags);
        }
    }

    private boolean isTcp() {
        return protocol == Ipv4.PROTOCOL_TCP;
    }

    /** Collects these fields of a key or a mask. */
    static final class Reader {
        private int etherType;
        private int protocol;
        private int flags;

        /** Takes an attribute, and returns those of its bytes that are no such field. */
        byte[] take(AttributeReader attribute) {
            byte[] rest = {};
            switch (attribute.type()) {
                case OVS_KEY_ATTR_ETHERTYPE -> etherType = attribute.asNetworkShort();
                case OVS_KEY_ATTR_TCP_FLAGS -> flags = attribute.asNetworkShort();
                case OVS_KEY_ATTR_IPV4, OVS_KEY_ATTR_IPV6 -> {
                    attribute.structure(IPV4_LENGTH);
                    rest = attribute.asBytes();
                    protocol = Byte.toUnsignedInt(rest[rest.length - TAIL_LENGTH]);
                    rest[rest.length - TAIL_LENGTH] = 0;
                }
                default -> rest = attribute.asBytes();
            }
            return rest;
        }

        /** The kind of a key. */
        PacketKind kind() {
            return etherType == Ethernet.TYPE_IPV4 || etherType == Ethernet.TYPE_IPV6
                    ? new PacketKind(etherType, protocol, (flags & Tcp.FLAG_SYN) != 0)
                    : ANY;
        }

        /** Whether this is the mask that {@link #writeMask} writes for a kind. */
        boolean isMaskOf(PacketKind kind) {
            if (kind.equals(ANY)) {
                return (etherType | protocol | flags) == 0;
            }
            return etherType == EXACT_TYPE
                    && protocol == EXACT_PROTOCOL
                    && flags == (kind.isTcp() ? Tcp.FLAG_SYN : 0);
        }
    }
}
