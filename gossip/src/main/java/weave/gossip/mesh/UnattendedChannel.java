package weave.gossip.mesh;

import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipData;

/**
 * The gossip channel on which a peer names the unattended peers that respond to its own probes. A
 * message is a sequence of peer names. See docs/protocol/departures.md.
 */
final class UnattendedChannel implements GossipChannel {
    static final String NAME = "weaved-unattended";

    private final Supplier<Set<PeerName>> probed;
    private final Consumer<Set<PeerName>> listener;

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
        return Optional.of(new PeerList(receive(data)));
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
        return peers.isEmpty() ? Optional.empty() : Optional.of(new PeerList(peers));
    }

    private Set<PeerName> receive(byte[] data) {
        Set<PeerName> peers = PeerList.decode(data).peers();
        listener.accept(peers);
        return peers;
    }
}
