package weave.gossip.mesh;

import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import weave.core.peer.PeerName;
import weave.gossip.topology.Acquired;
import weave.gossip.topology.ConnectionRecord;
import weave.gossip.topology.Introduction;
import weave.gossip.topology.Peer;
import weave.gossip.topology.Peers;
import weave.gossip.wire.Features;

/**
 * Keeps our own record in step with our connections. Of two connections to the same peer, the one
 * with the preferred path stays, else one from a host that has moved, else the one with the lower
 * UID. Both ends know all three, so they agree. A connection that an outage has stalled, or that
 * one end has given up, always yields.
 */
final class LocalPeer {
    private final Peers peers;
    private final Neighbours neighbours;
    private final RouteKeeper routes;
    private final Topology topology;
    private final Gossiper gossiper;
    private final ConnectionMaker connectionMaker;

    private boolean isReplacing;
    private BooleanSupplier sendsAll = () -> false;

    LocalPeer(
            Peers peers,
            Neighbours neighbours,
            RouteKeeper routes,
            Topology topology,
            Gossiper gossiper,
            ConnectionMaker connectionMaker) {
        this.peers = peers;
        this.neighbours = neighbours;
        this.routes = routes;
        this.topology = topology;
        this.gossiper = gossiper;
        this.connectionMaker = connectionMaker;
    }

    /**
     * Holds the record of a peer that has passed {@link Admission}.
     *
     * @param mayIntroduce whether a peer that is unknown so far is accepted
     * @throws MeshException if we do not want to be connected to it
     */
    Peer acquire(Features remote, boolean mayIntroduce) throws MeshException {
        if (!mayIntroduce) {
            String unknown = "Found unknown remote name: " + remote.name();
            return peers.acquireKnown(remote.name()).orElseThrow(() -> new MeshException(unknown));
        }
        Acquired acquired =
                peers.acquire(
                        new Introduction(
                                remote.name(),
                                remote.nickName(),
                                remote.uid(),
                                remote.shortId(),
                                remote.hasShortId()));
        topology.apply(acquired.effects());
        return acquired.peer();
    }

    /**
     * Adds a connection that has been introduced. It may replace another one to the same peer,
     * which is then closed. A peer that may know nothing yet is told everything.
     *
     * @return why the connection is refused; empty if it was added
     */
    Optional<String> add(MeshConnection connection, boolean restarted) {
        boolean hasMoved = closeReplaced(connection);
        Optional<String> refusal = settleDuplicate(connection).or(neighbours::refusal);
        if (refusal.isPresent()) {
            return refusal;
        }
        PeerName remote = connection.remoteName();
        boolean reached = routes.reaches(remote);
        neighbours.put(connection);
        peers.connectionAdded(record(connection));
        String who = restarted ? " (restarted peer)" : reached ? "" : " (new peer)";
        connection.log("connection added" + who);
        if (restarted || !reached || hasMoved || sendsAll.getAsBoolean()) {
            gossiper.sendAll(connection);
        }
        connectionMaker.connected(connection);
        topology.changed(Set.of(remote));
        return Optional.empty();
    }

    /** For a period, also tells everything to each new neighbour that the routes reach. */
    void sendAllFor(ControlLoop loop, long periodNanos) {
        long startNanos = loop.nanoTime();
        sendsAll = () -> loop.nanoTime() - startNanos < periodNanos;
    }

    /**
     * An arranged connection has the name of its kind for an address. Other peers dial the
     * addresses in the topology without a proof, and a private one may be a stranger's at their
     * site.
     */
    private static ConnectionRecord record(MeshConnection connection) {
        PathKind path = connection.path();
        String address = path == PathKind.ORDINARY ? connection.remoteAddress() : path.text();
        return new ConnectionRecord(
                connection.remoteName(), address, connection.isToTarget(), false);
    }

    /** Notes that frames get through over a connection. */
    void established(MeshConnection connection) {
        if (isCurrent(connection)) {
            peers.connectionEstablished(connection.remoteName());
            connection.log("connection fully established");
            topology.changed(Set.of());
        }
    }

    /** Takes a connection out of the routes of frames, until it is {@link #established} again. */
    void interrupted(MeshConnection connection) {
        if (isCurrent(connection)) {
            peers.connectionInterrupted(connection.remoteName());
            connection.log("connection interrupted: frames do not reach the peer");
            topology.changed(Set.of());
            // The other end may not notice a fault of one direction, and keeps sending this way.
            topology.flush();
        }
    }

    private boolean isCurrent(MeshConnection connection) {
        return neighbours.find(connection.remoteName()).orElse(null) == connection;
    }

    /**
     * Removes a connection that has ended and whose peer was acquired, whether it was ever added or
     * not.
     */
    void remove(MeshConnection connection) {
        peers.release(connection.remotePeer());
        if (neighbours.remove(connection)) {
            peers.connectionRemoved(connection.remoteName());
            connection.log("connection deleted");
            // Before others are told of the change, so that nobody hears from us of peers that are
            // gone.
            if (!isReplacing) {
                topology.collect();
            }
            topology.changed(Set.of());
        }
        topology.collectSoon();
    }

    /** Closes the connection that a new one replaces, and keeps the peers behind it known. */
    private boolean closeReplaced(MeshConnection connection) {
        Optional<MeshConnection> old =
                neighbours.find(connection.remoteName()).filter(connection.notice()::names);
        if (old.isPresent()) {
            connection.live().markAsReplacement();
            isReplacing = true;
            try {
                old.get().close("replaced by the connection with " + connection.remoteAddress());
            } finally {
                isReplacing = false;
            }
        }
        return old.isPresent();
    }

    private Optional<String> settleDuplicate(MeshConnection connection) {
        Optional<MeshConnection> found = neighbours.find(connection.remoteName());
        if (found.isEmpty()) {
            return Optional.empty();
        }
        MeshConnection present = found.get();
        String reason =
                "Multiple connections to " + connection.remotePeer() + " added to " + peers.self();
        int order = present.live().isStalled() ? -1 : compare(connection, present);
        if (order <= 0) {
            present.close(reason);
        } else {
            present.live().verify();
        }
        return order < 0 ? Optional.empty() : Optional.of(reason);
    }

    private static int compare(MeshConnection one, MeshConnection other) {
        if (one.path().isPreferredTo(other.path())) {
            return -1;
        }
        if (other.path().isPreferredTo(one.path())) {
            return 1;
        }
        int moves = Boolean.compare(other.notice().isMove(), one.notice().isMove());
        return moves != 0 ? moves : Long.compareUnsigned(one.uid(), other.uid());
    }
}
