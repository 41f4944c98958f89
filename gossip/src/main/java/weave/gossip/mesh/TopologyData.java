package weave.gossip.mesh;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipData;
import weave.gossip.channel.Shortened;
import weave.gossip.topology.Peer;
import weave.gossip.topology.PeerRecord;
import weave.gossip.topology.Peers;
import weave.gossip.wire.TopologyCodec;

/**
 * Gossip with the records of some peers, as they are when sent. Neighbours that take deltas are
 * told these instead.
 */
final class TopologyData implements Shortened {
    private final Peers peers;
    private final EncodingCache cache = new EncodingCache();
    private final Set<PeerName> names;
    private final DeltaData deltas;

    /**
     * @param deltas the gossip for neighbours that take deltas
     */
    TopologyData(Peers peers, Set<PeerName> names, DeltaData deltas) {
        this.peers = peers;
        this.names = Set.copyOf(names);
        this.deltas = deltas;
    }

    @Override
    public String channel() {
        return Topology.CHANNEL;
    }

    @Override
    public DeltaData deltas() {
        return deltas;
    }

    /** The message with all records; none if all these peers have been forgotten meanwhile. */
    @Override
    public List<byte[]> encode() {
        return cache.get(peers, this::encodeNow);
    }

    private List<byte[]> encodeNow() {
        List<PeerRecord> records = peers.records(names);
        return records.isEmpty() ? List.of() : List.of(TopologyCodec.encode(records));
    }

    @Override
    public GossipData merge(GossipData later) {
        TopologyData other = (TopologyData) later;
        Set<PeerName> both = new HashSet<>(names);
        both.addAll(other.names);
        return new TopologyData(peers, both, (DeltaData) deltas.merge(other.deltas));
    }

    /** A lost link never waits, because frames are dropped until the routes avoid it. */
    @Override
    public boolean mayBeBatched() {
        return names.stream()
                .map(peers::findRecorded)
                .flatMap(Optional::stream)
                .noneMatch(Peer::hasLostLink);
    }
}
