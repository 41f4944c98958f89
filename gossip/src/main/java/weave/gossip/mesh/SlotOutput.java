package weave.gossip.mesh;

import java.util.function.Consumer;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipSlots;
import weave.gossip.wire.Envelope;
import weave.gossip.wire.ProtocolMessage;

/** Puts the gossip that a connection's slots release into envelopes. */
record SlotOutput(PeerName self, Consumer<ProtocolMessage> sender) implements GossipSlots.Output {
    @Override
    public void gossip(String channel, byte[] data) {
        sender.accept(new Envelope.Gossip(channel, self, data).encode());
    }

    @Override
    public void broadcast(String channel, PeerName source, byte[] data) {
        sender.accept(new Envelope.Broadcast(channel, source, data).encode());
    }
}
