package weave.gossip.mesh;

import weave.core.control.ForwardingSnapshot;
import weave.core.control.ForwardingTable;
import weave.core.peer.PeerName;
import weave.gossip.topology.Peers;
import weave.gossip.topology.RouteCalculator;
import weave.gossip.topology.Routes;
import weave.gossip.topology.SnapshotBuilder;

/**
 * Keeps the routes up to date. Changes are gathered for a while before new routes are computed and
 * published to the dataplane. Gossip that must not go astray has them computed at once.
 */
final class RouteKeeper {
    private final Peers peers;
    private final ForwardingTable table;
    private final Delayed publication;
    private Routes routes;

    /** The routes that the dataplane has; {@code null} at first. */
    private Routes published;

    private long shortIdsRevision;
    private boolean stale;
    private boolean neighboursStale;

    RouteKeeper(MeshTimes times, ControlLoop loop, Peers peers, ForwardingTable table) {
        this.peers = peers;
        this.table = table;
        this.publication = new Delayed(loop, times.routesDelay(), this::publish);
        this.routes = Routes.alone(peers.self().name());
    }

    /** Notes that something has changed on which the routes depend. */
    void invalidate() {
        stale = true;
        publication.request();
    }

    /** Notes that our own connections have changed. */
    void invalidateNeighbours() {
        neighboursStale = true;
        invalidate();
    }

    /** Gives the dataplane new routes at once. */
    void publishNow() {
        invalidate();
        publication.runIfPending();
    }

    /** Whether frames can reach {@code peer}, by the routes computed last. */
    boolean reaches(PeerName peer) {
        return routes.reaches(peer);
    }

    /** The routes computed last, for unicasts and for a first look. */
    Routes current() {
        return routes;
    }

    /** Routes that know all our own connections, which is enough to choose neighbours to tell. */
    Routes ofNeighbours() {
        return neighboursStale ? fresh() : routes;
    }

    /** The routes with every change in them, computed now if need be. */
    Routes fresh() {
        if (stale) {
            routes = RouteCalculator.calculate(peers, routes);
            stale = false;
            neighboursStale = false;
        }
        return routes;
    }

    /** Publishes changes after {@code delayNanos} for a period. */
    void expedite(long delayNanos, long periodNanos) {
        publication.shorten(delayNanos, periodNanos);
    }

    void stop() {
        publication.cancel();
    }

    private void publish() {
        Routes newest = fresh();
        ForwardingSnapshot before = table.currentAcquire();
        if (published == null
                || !newest.leadFramesLike(published)
                || shortIdsRevision != peers.shortIds().revision()
                        && !SnapshotBuilder.hasShortIdsOf(peers, before)) {
            table.publishRelease(SnapshotBuilder.build(before.version() + 1, newest, peers));
            published = newest;
        }
        shortIdsRevision = peers.shortIds().revision();
    }
}
