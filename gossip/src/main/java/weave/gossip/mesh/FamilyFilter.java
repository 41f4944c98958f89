package weave.gossip.mesh;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import weave.core.peer.PeerName;
import weave.gossip.topology.Peers;

/** Keeps {@link ConnectionMaker} from dialling targets whose address family is of no use. */
final class FamilyFilter {
    private final Collection<MeshLink> links;
    private final Delayed recheck;
    private Predicate<InetAddress> hasRoute = _ -> true;

    /**
     * @param links a view of the connections in the mesh
     * @param recheck evaluates the targets again, since a route may appear
     */
    FamilyFilter(Collection<MeshLink> links, Delayed recheck) {
        this.links = links;
        this.recheck = recheck;
    }

    void checkRoutesBy(Predicate<InetAddress> check) {
        hasRoute = check;
    }

    /** Whether this host is connected in the other family only, and has no route to the target. */
    boolean lacksFamilyOf(String target) {
        if (links.isEmpty() || links.stream().anyMatch(link -> link.hasFamilyOf(target))) {
            return false;
        }
        InetSocketAddress address = AddressText.parse(target);
        if (address == null || hasRoute.test(address.getAddress())) {
            return false;
        }
        recheck.request();
        return true;
    }

    /** Whether a peer is a neighbour in the family that the target does not have. */
    boolean isConnectedInOtherFamily(PeerName peer, String target) {
        return links.stream()
                .anyMatch(link -> link.remoteName().equals(peer) && !link.hasFamilyOf(target));
    }

    /** Removes the targets of a lacking family to which other peers relay. */
    void removeRelayed(Set<String> targets, Peers peers, int meshPort) {
        List<String> lacking = targets.stream().filter(this::lacksFamilyOf).toList();
        if (!lacking.isEmpty()) {
            Map<String, PeerName> reached = ListeningAddresses.of(peers, meshPort, _ -> true);
            lacking.stream().filter(reached::containsKey).forEach(targets::remove);
        }
    }

    void stop() {
        recheck.cancel();
    }
}
