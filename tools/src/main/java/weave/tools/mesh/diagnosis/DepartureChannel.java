package weave.tools.mesh.diagnosis;

import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipData;
import weave.gossip.channel.GossipSender;

/**
 * Announces that a host has left for good, by {@code weave reset} or {@code weave rmpeer}. The ring
 * shows that only for hosts that owned addresses. A message is a unicast that starts with the
 * host's peer name; peers that do not know the channel ignore it. Used on the control loop.
 */
public final class DepartureChannel implements GossipChannel {
    private static final String CHANNEL = "weaved-departures";

    private final BiConsumer<PeerName, PeerName> listener;
    private GossipSender sender;

    /**
     * @param listener receives the host that has left, and the peer that announced it
     */
    public DepartureChannel(BiConsumer<PeerName, PeerName> listener) {
        this.listener = listener;
    }

    /** Joins a mesh that is about to start; to be called once. */
    public void join(BiFunction<String, GossipChannel, GossipSender> register) {
        sender = register.apply(CHANNEL, this);
    }

    /** Notifies each of {@code peers} once; a message that is lost is not repeated. */
    public void announce(PeerName host, Collection<PeerName> peers) {
        peers.forEach(peer -> sender.unicast(peer, host.toBytes()));
    }

    @Override
    public void onUnicast(PeerName source, byte[] data) {
        if (data.length >= PeerName.LENGTH) {
            listener.accept(PeerName.fromBytes(Arrays.copyOf(data, PeerName.LENGTH)), source);
        }
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] data) {
        return Optional.empty();
    }

    @Override
    public Optional<GossipData> onGossip(byte[] data) {
        return Optional.empty();
    }

    @Override
    public Optional<GossipData> gossip() {
        return Optional.empty();
    }
}
