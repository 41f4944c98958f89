package weave.gossip.mesh;

import java.util.List;
import java.util.function.Supplier;
import weave.gossip.topology.Peers;

/** Shares encoded topology gossip between neighbours for as long as no record changes. */
final class EncodingCache {
    private List<byte[]> messages;
    private long revision;

    List<byte[]> get(Peers peers, Supplier<List<byte[]>> encoder) {
        if (messages == null || revision != peers.revision()) {
            messages = encoder.get();
            revision = peers.revision();
        }
        return messages;
    }
}
