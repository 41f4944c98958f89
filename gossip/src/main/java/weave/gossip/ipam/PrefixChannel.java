package weave.gossip.ipam;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipData;

/**
 * Tells neighbours this peer's IPv6 prefix, and records theirs. A peer without a prefix sends
 * nothing, and nothing is relayed. Used on the control loop.
 *
 * <pre>
 *   | peer name (8) | uid (8) | prefix (16) | prefix length (1) |
 * </pre>
 */
public final class PrefixChannel implements GossipChannel {
    public static final String NAME = "weaved-ipv6";

    private static final int ADDRESS_LENGTH = 16;
    private static final int LENGTH = 2 * Long.BYTES + ADDRESS_LENGTH + 1;

    /** Bounds the announcements of peers that the topology does not have, or not yet. */
    private static final int PEERS_MAX = 4096;

    private final Supplier<Optional<Announcement>> own;
    private final Predicate<Announcement> isCurrent;
    private final Map<PeerName, Announcement> received = new TreeMap<>();

    /**
     * A peer's prefix.
     *
     * @param uid identifies the peer's run, as the next one may have no prefix
     */
    public record Announcement(PeerName peer, long uid, Cidr prefix) implements GossipData {
        @Override
        public List<byte[]> encode() {
            ByteBuffer bytes = ByteBuffer.allocate(LENGTH).putLong(peer.value()).putLong(uid);
            bytes.put(prefix.address().getAddress()).put((byte) prefix.prefixLength());
            return List.of(bytes.array());
        }

        @Override
        public GossipData merge(GossipData later) {
            return later;
        }
    }

    /**
     * @param isCurrent whether the topology has that run of the peer
     */
    public PrefixChannel(Supplier<Optional<Announcement>> own, Predicate<Announcement> isCurrent) {
        this.own = own;
        this.isCurrent = isCurrent;
    }

    /** The announcements of running peers, ordered by name. */
    public List<Announcement> current() {
        return received.values().stream().filter(isCurrent).toList();
    }

    @Override
    public Optional<GossipData> onGossip(byte[] data) {
        if (received.size() >= PEERS_MAX) {
            received.values().removeIf(isCurrent.negate());
        }
        decode(ByteBuffer.wrap(data)).ifPresent(one -> received.put(one.peer(), one));
        return Optional.empty();
    }

    /** An invalid message closes no connection: an older neighbour may have relayed it. */
    private static Optional<Announcement> decode(ByteBuffer bytes) {
        try {
            long name = bytes.getLong();
            long uid = bytes.getLong();
            byte[] address = new byte[ADDRESS_LENGTH];
            int length = Byte.toUnsignedInt(bytes.get(address).get());
            return Optional.of(
                    new Announcement(
                            new PeerName(name), uid, new Cidr(Cidr.address(address), length)));
        } catch (BufferUnderflowException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<GossipData> gossip() {
        return own.get().map(GossipData.class::cast);
    }

    @Override
    public void onUnicast(PeerName source, byte[] data) {}

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] data) {
        return Optional.empty();
    }
}
