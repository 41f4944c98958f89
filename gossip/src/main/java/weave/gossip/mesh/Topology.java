package weave.gossip.mesh;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipData;
import weave.gossip.channel.GossipException;
import weave.gossip.topology.CollectionResult;
import weave.gossip.topology.Effects;
import weave.gossip.topology.Peer;
import weave.gossip.topology.PeerRecord;
import weave.gossip.topology.Peers;
import weave.gossip.topology.TopologyException;
import weave.gossip.topology.UpdateResult;
import weave.gossip.wire.TopologyCodec;
import weave.gossip.wire.WireException;

/**
 * The channel on which peers tell each other who is connected to whom. It also does what every
 * change in the database of peers calls for: new routes and targets, removal of peers that are
 * gone, and news to others.
 */
final class Topology implements GossipChannel {
    static final String CHANNEL = "topology";

    private static final Logger LOG = System.getLogger(MeshRouter.LOGGER);

    private final Peers peers;
    private final RouteKeeper routes;
    private final ConnectionMaker connectionMaker;
    private final Gossiper gossiper;
    private final RecordRequests requests;
    private final Delayed update;
    private final Delayed collection;
    private final Set<PeerName> touched = new HashSet<>();

    /** The version of our own record that was told last. */
    private long toldVersion;

    private final List<Consumer<List<PeerRecord>>> removalListeners = new ArrayList<>();
    private final List<Runnable> shortIdListeners = new ArrayList<>();

    Topology(
            MeshTimes times,
            ControlLoop loop,
            Peers peers,
            RouteKeeper routes,
            ConnectionMaker connectionMaker,
            Gossiper gossiper) {
        this.peers = peers;
        this.routes = routes;
        this.connectionMaker = connectionMaker;
        this.update = new Delayed(loop, times.topologyDelay(), this::sendUpdate);
        this.collection = new Delayed(loop, times.collectionDelay(), this::collect);
        this.gossiper = gossiper;
        this.requests = new RecordRequests(times, loop, peers, routes::reaches);
        gossiper.register(CHANNEL, this);
        gossiper.register(TopologyDeltas.CHANNEL, new TopologyDeltas(peers, this, requests));
    }

    /** Adds somebody who hears of peers that are gone, with their last records. */
    void onPeersRemoved(Consumer<List<PeerRecord>> listener) {
        removalListeners.add(listener);
    }

    /** Adds somebody who hears that some short id means another peer now. */
    void onShortIdsInvalidated(Runnable listener) {
        shortIdListeners.add(listener);
    }

    /**
     * Tells others in a while that our record has changed, together with the records of {@code
     * remotes}.
     */
    void changed(Set<PeerName> remotes) {
        touched.addAll(remotes);
        routes.invalidateNeighbours();
        update.request();
    }

    /** Sends the pending update of our record now. */
    void flush() {
        update.runIfPending();
    }

    /** Does what a change of the database calls for. */
    void apply(Effects effects) {
        if (effects.ourselvesChanged()) {
            changed(Set.of());
        }
        if (effects.shortIdsInvalidated()) {
            LOG.log(Level.DEBUG, "short IDs invalidated");
            List.copyOf(shortIdListeners).forEach(Runnable::run);
        }
    }

    /** Replaces the revoked names. Peers that become excluded are reported as removed. */
    void revoke(Set<PeerName> names) {
        if (peers.revoke(names)) {
            routes.publishNow();
            connectionMaker.refresh();
            collect();
        }
    }

    /** Forgets peers that cannot be reached any more. */
    void collect() {
        long revision = peers.revision();
        CollectionResult result = peers.garbageCollect();
        if (peers.revision() != revision) {
            // The records of excluded peers are deleted without being listed again.
            routes.invalidate();
        }
        if (!result.removed().isEmpty()) {
            for (PeerRecord peer : result.removed()) {
                LOG.log(
                        Level.INFO,
                        () ->
                                "removed unreachable peer "
                                        + peer.name()
                                        + "("
                                        + peer.nickName()
                                        + ")");
            }
            connectionMaker.refresh();
            List.copyOf(removalListeners).forEach(l -> l.accept(result.removed()));
        }
        apply(result.effects());
    }

    /** Forgets peers that cannot be reached any more, in a while. */
    void collectSoon() {
        collection.request();
    }

    /** Sends updates and publishes routes after {@code delayNanos} for a period. */
    void expedite(long delayNanos, long periodNanos) {
        update.shorten(delayNanos, periodNanos);
        routes.expedite(delayNanos, periodNanos);
        requests.expedite(delayNanos, periodNanos);
        gossiper.expedite(periodNanos);
    }

    void stop() {
        update.cancel();
        requests.stop();
        collection.cancel();
    }

    @Override
    public void onUnicast(PeerName source, byte[] data) throws GossipException {
        throw new GossipException("unexpected topology unicast from " + source);
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] data) throws GossipException {
        UpdateResult result = merge(data);
        return result.received().isEmpty()
                ? Optional.empty()
                : Optional.of(dataOf(result.received(), result.before()));
    }

    @Override
    public Optional<GossipData> onGossip(byte[] data) throws GossipException {
        UpdateResult result = merge(data);
        return result.before().isEmpty()
                ? Optional.empty()
                : Optional.of(dataOf(result.improved(), result.before()));
    }

    @Override
    public Optional<GossipData> gossip() {
        Set<PeerName> all = peers.recorded().stream().map(Peer::name).collect(Collectors.toSet());
        return Optional.of(new TopologyData(peers, all, DeltaData.digest(peers)));
    }

    /** Does what a merge calls for, and passes on what was new. */
    void merged(UpdateResult result, PeerName from) {
        follow(result);
        if (!result.before().isEmpty()) {
            gossiper.relay(CHANNEL, dataOf(result.improved(), result.before()), from);
        }
    }

    private UpdateResult merge(byte[] data) throws GossipException {
        try {
            UpdateResult result = peers.applyUpdate(TopologyCodec.decode(data));
            follow(result);
            collectSoon();
            return result;
        } catch (WireException | TopologyException e) {
            throw new GossipException("topology update: " + e.getMessage());
        }
    }

    private void follow(UpdateResult result) {
        if (!result.before().isEmpty()) {
            connectionMaker.refresh();
            routes.invalidate();
            collectSoon();
        }
        apply(result.effects());
    }

    /**
     * Gossip with the records of some peers.
     *
     * @param bases for each peer the version that others may have
     */
    private TopologyData dataOf(Set<PeerName> names, Map<PeerName, Long> bases) {
        return new TopologyData(peers, names, DeltaData.news(peers, bases));
    }

    private void sendUpdate() {
        Peer self = peers.self();
        touched.add(self.name());
        Map<PeerName, Long> bases = new HashMap<>();
        for (PeerName name : touched) {
            peers.find(name).ifPresent(peer -> bases.put(name, peer.version()));
        }
        bases.put(self.name(), toldVersion);
        toldVersion = self.version();
        gossiper.gossipToSome(CHANNEL, dataOf(touched, bases), self.name());
        touched.clear();
    }
}
