package weave.kernel.vxlan;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import weave.core.control.ForwardingSnapshot;
import weave.core.overlay.OverlayTraffic;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.PeerEntries;

/**
 * Adds up what the kernel has carried to and from each neighbour. The kernel counts by the peers
 * that frames are for and from; here they count for the neighbour by which these are reached.
 */
final class NeighbourTraffic {
    /** Who asks for several neighbours gets them as they were at one time. */
    private static final long AGE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final PeerEntries peers;
    private final OverlayTraffic[] counted = new OverlayTraffic[DatapathMaps.PEERS];
    private final Map<Long, OverlayTraffic> neighbours = new HashMap<>();
    private ForwardingSnapshot routes;

    /** The short ids of all peers but ourselves that the routes lead to. */
    private int[] shortIds;

    private boolean isCounted;
    private long countedNanos;

    NeighbourTraffic(PeerEntries peers) {
        this.peers = peers;
        Arrays.fill(counted, OverlayTraffic.NONE);
    }

    /** May be called on any thread. */
    synchronized OverlayTraffic of(long neighbour, long nowNanos) {
        if (!isCounted || nowNanos - countedNanos > AGE_NANOS_MAX) {
            count(peers.snapshot());
            isCounted = true;
            countedNanos = nowNanos;
        }
        return neighbours.getOrDefault(neighbour, OverlayTraffic.NONE);
    }

    /** What was carried since the last time counts for the way that there is now. */
    private void count(ForwardingSnapshot current) {
        if (current != routes) {
            routes = current;
            shortIds = IntStream.range(0, DatapathMaps.PEERS).filter(this::isRemote).toArray();
        }
        for (int shortId : shortIds) {
            OverlayTraffic now = peers.trafficOf(shortId);
            neighbours.merge(
                    routes.nextHop(routes.principal(shortId)),
                    now.since(counted[shortId]),
                    OverlayTraffic::plus);
            counted[shortId] = now;
        }
    }

    private boolean isRemote(int shortId) {
        long peer = routes.principal(shortId);
        return peer != ForwardingSnapshot.NONE
                && peer != routes.self()
                && routes.nextHop(peer) != ForwardingSnapshot.NONE;
    }
}
