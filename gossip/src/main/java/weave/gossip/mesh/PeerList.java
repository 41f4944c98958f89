package weave.gossip.mesh;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipData;
import weave.gossip.topology.Peers;

/** A message that is a sequence of peer names. A later one replaces an earlier one. */
public record PeerList(Set<PeerName> peers) implements GossipData {
    /** Ignores an incomplete last name, and names beyond the limit of peers. */
    public static PeerList decode(byte[] data) {
        return new PeerList(
                IntStream.range(0, Math.min(data.length / PeerName.LENGTH, Peers.COUNT_MAX))
                        .map(index -> index * PeerName.LENGTH)
                        .mapToObj(at -> Arrays.copyOfRange(data, at, at + PeerName.LENGTH))
                        .map(PeerName::fromBytes)
                        .collect(Collectors.toUnmodifiableSet()));
    }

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
