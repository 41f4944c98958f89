package weave.gossip.mesh;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipData;
import weave.gossip.topology.Peers;

/**
 * The gossip channel on which a peer names the unattended peers that respond to its own probes. A
 * message is a sequence of peer names. See docs/protocol/departures.md.
 */
final class UnattendedChannel implements GossipChannel {
    static final String NAME = "weaved-unattended";

    private final Supplier<Set<PeerName>> probed;
    private final Consumer<Set<PeerName>> listener;

    /** A list of peers, as it waits to be sent. */
    record Names(Set<PeerName> peers) implements GossipData {
        @Override
        public List<byte[]> encode() {
            ByteBuffer message = ByteBuffer.allocate(peers.size() * PeerName.LENGTH);
            peers.forEach(peer -> message.put(peer.toBytes()));
            return List.of(message.array());
        }

        @Override
        public GossipData merge(GossipData later) {
            return later;
        }
    }

    /**
     * @param probed the peers that this host has found unattended
     * @param listener receives those that another host has found
     */
    UnattendedChannel(Supplier<Set<PeerName>> probed, Consumer<Set<PeerName>> listener) {
        this.probed = probed;
        this.listener = listener;
    }

    @Override
    public void onUnicast(PeerName source, byte[] data) {}

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] data) {
        return Optional.of(new Names(receive(data)));
    }

    /** Not passed on: peers would keep each other's hearsay alive. */
    @Override
    public Optional<GossipData> onGossip(byte[] data) {
        receive(data);
        return Optional.empty();
    }

    @Override
    public Optional<GossipData> gossip() {
        Set<PeerName> peers = probed.get();
        return peers.isEmpty() ? Optional.empty() : Optional.of(new Names(peers));
    }

    private Set<PeerName> receive(byte[] data) {
        Set<PeerName> peers =
                IntStream.range(0, Math.min(data.length / PeerName.LENGTH, Peers.COUNT_MAX))
                        .map(index -> index * PeerName.LENGTH)
                        .mapToObj(at -> Arrays.copyOfRange(data, at, at + PeerName.LENGTH))
                        .map(PeerName::fromBytes)
                        .collect(Collectors.toUnmodifiableSet());
        listener.accept(peers);
        return peers;
    }
}
