package weave.kernel.vxlan;

import java.net.Inet6Address;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import weave.core.control.ForwardingSnapshot;
import weave.kernel.vxlan.NeighbourPath.Kind;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.DirectWay;
import weave.kernel.vxlan.maps.NeighbourEntry;
import weave.kernel.vxlan.maps.PeerEntries;

/** Publishes the {@link NeighbourPath} of every neighbour that the routes use. */
public final class NeighbourPaths {
    private final PeerEntries peers;
    private final Uplinks uplinks;
    private final LongPredicate isRoutedDirectly;
    private volatile List<NeighbourPath> current = List.of();
    private volatile Runnable listener = () -> {};

    NeighbourPaths(PeerEntries peers, Uplinks uplinks, LongPredicate isRoutedDirectly) {
        this.peers = peers;
        this.uplinks = uplinks;
        this.isRoutedDirectly = isRoutedDirectly;
    }

    /** Ordered by peer name. May be called on any thread. */
    public List<NeighbourPath> current() {
        return current;
    }

    /** Sets the listener that runs after a change, on the datapath's thread. It must not block. */
    public void onChange(Runnable changed) {
        listener = changed;
    }

    /** Called on the datapath's thread. */
    void update() {
        ForwardingSnapshot routes = peers.snapshot();
        List<NeighbourPath> next =
                Arrays.stream(routes.broadcast(routes.self()))
                        .sorted()
                        .mapToObj(this::pathTo)
                        .toList();
        if (!next.equals(current)) {
            current = next;
            listener.run();
        }
    }

    private NeighbourPath pathTo(long peer) {
        return peers.entryOf(peer)
                .filter(entry -> entry.isChosen() && !entry.forgotten)
                .map(entry ->
                        new NeighbourPath(
                                peer,
                                kind(peer, entry),
                                uplinks.routedLink(peer),
                                entry.ip instanceof Inet6Address))
                .orElseGet(() -> new NeighbourPath(peer, Kind.USER_SPACE, 0, false));
    }

    private Kind kind(long peer, NeighbourEntry entry) {
        if (entry.mark != 0) {
            return Kind.ESP;
        }
        if (entry.carries == DatapathMaps.CARRYING_DIRECTLY && entry.way.equals(DirectWay.NONE)) {
            return Kind.USER_SPACE;
        }
        return isRoutedDirectly.test(peer) ? Kind.DIRECT : Kind.VXLAN;
    }
}
