package weave.gossip.wire;

import java.util.List;
import weave.core.peer.PeerName;
import weave.gossip.topology.PeerNews;
import weave.gossip.topology.PeerRecord;
import weave.gossip.topology.PeersDigest;

/** A message between two neighbours that exchange deltas of the topology. */
public sealed interface DeltaMessage {
    /**
     * Stands for all records that the sender has. A peer with other records answers with a summary.
     */
    record Digest(PeersDigest digest) implements DeltaMessage {}

    /** Announces all records that the sender has, each with name and version. */
    record Summary(List<PeerNews> records) implements DeltaMessage {}

    /** News of records that have changed. */
    record News(List<PeerNews> news) implements DeltaMessage {}

    /** Asks for whole records. */
    record Want(List<PeerName> names) implements DeltaMessage {}

    /** Has the whole records that {@link Want} has asked for. */
    record Records(List<PeerRecord> records) implements DeltaMessage {}

    default byte[] encode() {
        return DeltaCodec.encode(this);
    }

    /**
     * @throws WireException if the message is malformed: the connection it came over must end
     */
    static DeltaMessage decode(byte[] data) throws WireException {
        return decode(data, (_, _, _) -> true);
    }

    /**
     * The same, but items of {@link News} that the filter rejects are only checked for their form.
     */
    static DeltaMessage decode(byte[] data, ItemFilter filter) throws WireException {
        return DeltaCodec.decode(data, filter);
    }

    /** Selects the items worth decoding. */
    @FunctionalInterface
    interface ItemFilter {
        boolean accepts(PeerName name, long uid, long version);
    }
}
