package weave.gossip.traversal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.mesh.LiveConnection;
import weave.gossip.mesh.PeerList;
import weave.gossip.topology.ConnectionRecord;
import weave.gossip.topology.Connections;
import weave.gossip.topology.Peer;
import weave.gossip.topology.Peers;

/**
 * The links of the mesh that have lost UDP. The topology reports an interruption late, and calls a
 * link with a tunnel established. So each host broadcasts the neighbours of such links at once.
 */
final class TunnelledLinks {
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long LIFETIME_NANOS = 3 * REPEAT_NANOS;

    /** The topology calls a link established for a moment after its tunnel has closed. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(3);

    private record Announcement(Set<PeerName> neighbours, long nanos) {}

    private final TraversalParts parts;
    private final Map<PeerName, Announcement> announcements = new HashMap<>();
    private final Map<PeerName, Long> lastSeenNanos = new HashMap<>();
    private Announcement own = new Announcement(Set.of(), 0);
    private int peerCount;

    TunnelledLinks(TraversalParts parts) {
        this.parts = parts;
    }

    /**
     * Broadcasts this host's links without UDP if they have changed, or if a peer may not know
     * them.
     */
    void announce(Set<PeerName> current) {
        long now = parts.loop().nanoTime();
        current.forEach(neighbour -> lastSeenNanos.put(neighbour, now));
        lastSeenNanos.values().removeIf(nanos -> now - nanos > LINGER_NANOS);
        Set<PeerName> neighbours = Set.copyOf(lastSeenNanos.keySet());
        int count = parts.mesh().peers().count();
        boolean isDue = count != peerCount || now - own.nanos > REPEAT_NANOS;
        if (!own.neighbours.containsAll(neighbours)) {
            parts.connector().connections().forEach(LiveConnection::checkDelivery);
        }
        if (!neighbours.equals(own.neighbours) || (isDue && !neighbours.isEmpty())) {
            own = new Announcement(neighbours, now);
            peerCount = count;
            parts.sender().broadcast(new PeerList(neighbours));
        }
    }

    boolean isAnnouncing() {
        return !own.neighbours.isEmpty();
    }

    /** The cause may affect our links to both ends too, which look like a UDP route while idle. */
    void receive(PeerName source, PeerList neighbours) {
        long now = parts.loop().nanoTime();
        neighbours.peers().stream()
                .filter(neighbour -> !isAnnounced(source, neighbour))
                .flatMap(neighbour -> Stream.of(source, neighbour))
                .distinct()
                .flatMap(end -> parts.connector().connectionTo(end).stream())
                .forEach(LiveConnection::checkDelivery);
        announcements.values().removeIf(known -> now - known.nanos > LIFETIME_NANOS);
        if (announcements.size() < Peers.COUNT_MAX || announcements.containsKey(source)) {
            announcements.put(source, new Announcement(neighbours.peers(), now));
        }
    }

    /** The peers that frames can reach from here over UDP alone. */
    Set<PeerName> reachedByUdp() {
        Peers peers = parts.mesh().peers();
        PeerName self = peers.self().name();
        Set<PeerName> reached = new HashSet<>(Set.of(self));
        Deque<Peer> waiting = new ArrayDeque<>();
        for (LiveConnection connection : parts.connector().connections()) {
            if (connection.carriesUdp()) {
                follow(self, connection.remoteName(), reached, waiting);
            }
        }
        while (!waiting.isEmpty()) {
            Peer peer = waiting.remove();
            Connections links = peer.connections();
            for (int i = 0; i < links.size(); i++) {
                if (links.established(i)) {
                    follow(peer.name(), new PeerName(links.remote(i)), reached, waiting);
                }
            }
        }
        return reached;
    }

    private void follow(PeerName from, PeerName to, Set<PeerName> reached, Deque<Peer> waiting) {
        if (!reached.contains(to) && !isAnnounced(from, to) && !isAnnounced(to, from)) {
            parts.mesh()
                    .peers()
                    .find(to)
                    .filter(peer ->
                            peer.connection(from).filter(ConnectionRecord::established).isPresent())
                    .ifPresent(peer -> {
                        reached.add(to);
                        waiting.add(peer);
                    });
        }
    }

    private boolean isAnnounced(PeerName by, PeerName neighbour) {
        Announcement known = by.equals(parts.mesh().name()) ? own : announcements.get(by);
        return known != null
                && parts.loop().nanoTime() - known.nanos <= LIFETIME_NANOS
                && known.neighbours.contains(neighbour);
    }
}
