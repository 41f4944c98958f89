package weave.kernel.odp;

import static weave.linux.openvswitch.OpenvswitchConstants.OVS_KEY_ATTR_ETHERNET;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_KEY_ATTR_IN_PORT;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_KEY_ATTR_SKB_MARK;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_KEY_ATTR_TUNNEL;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_TUNNEL_KEY_ATTR_ID;
import static weave.linux.openvswitch.OpenvswitchConstants.OVS_TUNNEL_KEY_ATTR_IPV4_SRC;

import java.nio.ByteBuffer;
import java.util.Optional;
import weave.core.fastdp.EspKernel;
import weave.kernel.netlink.AttributeReader;
import weave.linux.openvswitch.OvsKeyEthernet;

/** Reads the keys and masks of flows, including those that other programs have made. */
final class FlowKeyReader {
    private static final int MAC_LENGTH = 6;
    private static final long MAC_MASK = 0xFFFF_FFFF_FFFFL;
    private static final long EXACT_ID = -1;

    /** In a key these are the values; in a mask, the bits of them that count. */
    private int inPort;

    private boolean hasTunnel;
    private long tunnelId;
    private int tunnelSource;
    private int mark;
    private long source;
    private long destination;
    private final PacketKind.Reader kind = new PacketKind.Reader();

    /** Whether the key or mask has anything else that is not zero. */
    private boolean hasMore;

    private FlowKeyReader() {}

    /**
     * Reads the key of a frame that matched no flow.
     *
     * @return exact in all its parts
     */
    static FlowKey ofFrame(AttributeReader key) {
        return read(key).exact();
    }

    /**
     * Reads the key of a flow.
     *
     * @return empty if a {@link FlowKey} cannot express it
     */
    static Optional<FlowKey> ofFlow(AttributeReader key, AttributeReader mask) {
        FlowKeyReader bits = read(mask);
        FlowKeyReader values = read(key);
        values.mark &= bits.mark;
        FlowKey exact = values.exact();
        boolean isDecrypted = exact.tunnel() != null && exact.tunnel().isDecrypted();
        PacketKind kind = bits.kind.isMaskOf(PacketKind.ANY) ? PacketKind.ANY : exact.kind();
        boolean isOurs =
                !bits.hasMore
                        && bits.kind.isMaskOf(kind)
                        && bits.inPort == -1
                        && (bits.mark == 0 || bits.mark == EspKernel.MARK && isDecrypted)
                        && isAllOrNothing(bits.source)
                        && isAllOrNothing(bits.destination);
        boolean isSameTunnel =
                exact.tunnel() == null
                        ? bits.tunnelId == 0 && bits.tunnelSource == 0
                        : bits.tunnelId == EXACT_ID && bits.tunnelSource == -1;
        if (!isOurs || !isSameTunnel) {
            return Optional.empty();
        }
        return Optional.of(
                new FlowKey(
                        exact.inPort(),
                        exact.tunnel(),
                        bits.source == 0 ? FlowKey.ANY : exact.source(),
                        bits.destination == 0 ? FlowKey.ANY : exact.destination(),
                        kind));
    }

    private FlowKey exact() {
        TunnelKey tunnel =
                hasTunnel
                        ? new TunnelKey((int) tunnelId, tunnelSource, (mark & EspKernel.MARK) != 0)
                        : null;
        return new FlowKey(inPort, tunnel, source, destination, kind.kind());
    }

    private static boolean isAllOrNothing(long bits) {
        return bits == 0 || bits == MAC_MASK;
    }

    private static FlowKeyReader read(AttributeReader attributes) {
        FlowKeyReader reader = new FlowKeyReader();
        while (attributes.next()) {
            switch (attributes.type()) {
                case OVS_KEY_ATTR_IN_PORT -> reader.inPort = attributes.asInt();
                case OVS_KEY_ATTR_SKB_MARK -> reader.mark = attributes.asInt();
                case OVS_KEY_ATTR_TUNNEL -> reader.readTunnel(attributes.nested());
                case OVS_KEY_ATTR_ETHERNET -> reader.readEthernet(attributes);
                default -> reader.hasMore |= !isZero(reader.kind.take(attributes));
            }
        }
        return reader;
    }

    private void readTunnel(AttributeReader attributes) {
        hasTunnel = true;
        while (attributes.next()) {
            switch (attributes.type()) {
                case OVS_TUNNEL_KEY_ATTR_ID -> tunnelId = attributes.asNetworkLong();
                case OVS_TUNNEL_KEY_ATTR_IPV4_SRC -> tunnelSource = attributes.asNetworkInt();
                // A flag has no value, but it means something by being there.
                default -> hasMore |= attributes.length() == 0 || !isZero(attributes.asBytes());
            }
        }
    }

    private void readEthernet(AttributeReader attribute) {
        attribute.structure(OvsKeyEthernet.SIZE);
        ByteBuffer bytes = ByteBuffer.wrap(attribute.asBytes());
        source = mac(bytes, (int) OvsKeyEthernet.ETH_SRC_OFFSET);
        destination = mac(bytes, (int) OvsKeyEthernet.ETH_DST_OFFSET);
    }

    private static long mac(ByteBuffer bytes, int offset) {
        long mac = 0;
        for (int i = 0; i < MAC_LENGTH; i++) {
            mac = mac << Byte.SIZE | bytes.get(offset + i) & 0xFF;
        }
        return mac;
    }

    private static boolean isZero(byte[] bytes) {
        for (byte b : bytes) {
            if (b != 0) {
                return false;
            }
        }
        return true;
    }
}
