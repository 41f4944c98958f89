package weave.core.engine;

import java.util.List;
import org.agrona.DirectBuffer;
import weave.core.control.ForwardingSnapshot;
import weave.core.frame.FlowHash;
import weave.core.udp.PeerQueues;

/** Chooses the lane of a unicast frame by its flow. Each agent has its own. */
final class LaneSelector {
    private final List<Connections<SleeveConnection>> connectionsOfAll;

    // The last next hop of this duty cycle.
    private long hop = ForwardingSnapshot.NONE;
    private long[] keys;

    /**
     * @param connectionsOfAll for each queue those that belong to it
     */
    LaneSelector(List<Connections<SleeveConnection>> connectionsOfAll) {
        this.connectionsOfAll = connectionsOfAll;
    }

    /** Begins a duty cycle. */
    void begin() {
        hop = ForwardingSnapshot.NONE;
        keys = null;
    }

    /** Returns the {@link NeighbourConnection#key} of the lane; that of lane 0 is the next hop. */
    long select(long nextHop, DirectBuffer buffer, int offset, int length) {
        if (nextHop != hop) {
            hop = nextHop;
            int owner = PeerQueues.queueOf(nextHop, connectionsOfAll.size());
            SleeveConnection main = connectionsOfAll.get(owner).currentAcquire().byNeighbour(hop);
            keys = main == null ? null : main.path().laneKeys();
        }
        int bucket = keys == null ? FlowHash.NONE : FlowHash.bucket(buffer, offset, length);
        return bucket == FlowHash.NONE ? nextHop : keys[bucket];
    }
}
