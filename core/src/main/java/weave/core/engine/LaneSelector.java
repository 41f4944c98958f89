package weave.core.engine;

import java.util.List;
import org.agrona.DirectBuffer;
import weave.core.control.ForwardingSnapshot;
import weave.core.frame.FlowHash;
import weave.core.udp.PeerQueues;

/** Chooses the lane of a unicast frame by its flow. Each agent has its own. */
final class LaneSelector {
    private final List<Connections<SleeveConnection>> connectionsOfAll;

    private final List<Connections<FastPath>> fastPathsOfAll;
    private ForwardingSnapshot snapshot;

    // The last next hop of this duty cycle.
    private long hop = ForwardingSnapshot.NONE;
    private long[] keys;

    /** {@code null} unless the fast datapath carries, so that only moved flows have lanes. */
    private FastPath fastPath;

    LaneSelector(AgentParts parts) {
        connectionsOfAll = parts.connectionsOfAll();
        fastPathsOfAll = parts.fastPathsOfAll();
    }

    /** Begins a duty cycle. */
    void begin(ForwardingSnapshot current) {
        snapshot = current;
        hop = ForwardingSnapshot.NONE;
        keys = null;
        fastPath = null;
    }

    /** Returns the {@link NeighbourConnection#key} of the lane; that of lane 0 is the next hop. */
    long select(long nextHop, DirectBuffer buffer, int offset, int length) {
        if (nextHop != hop) {
            hop = nextHop;
            int owner = PeerQueues.queueOf(nextHop, connectionsOfAll.size());
            SleeveConnection main = connectionsOfAll.get(owner).currentAcquire().byNeighbour(hop);
            keys = main == null ? null : main.path().laneKeys();
            FastPath path =
                    keys == null
                            ? null
                            : fastPathsOfAll.get(owner).currentAcquire().byNeighbour(hop);
            fastPath = path != null && path.carries() ? path : null;
        }
        if (fastPath != null
                && !fastPath.leavesToSleeve(snapshot.shortId(hop), buffer, offset, length)) {
            return nextHop;
        }
        int bucket = keys == null ? FlowHash.NONE : FlowHash.bucket(buffer, offset, length);
        return bucket == FlowHash.NONE ? nextHop : keys[bucket];
    }
}
