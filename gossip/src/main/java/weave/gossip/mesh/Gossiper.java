package weave.gossip.mesh;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipData;
import weave.gossip.channel.GossipException;
import weave.gossip.channel.GossipSender;
import weave.gossip.channel.Shortened;
import weave.gossip.channel.SurrogateChannel;
import weave.gossip.topology.RandomNeighbours;
import weave.gossip.wire.Envelope;
import weave.gossip.wire.ProtocolMessage;
import weave.gossip.wire.WireException;

/**
 * Brings gossip to its channels and passes it on: unicasts by the routes, broadcasts along the tree
 * of their source, and of other gossip what was new to a few neighbours chosen at random.
 */
final class Gossiper {
    private static final Logger LOG = System.getLogger(MeshRouter.LOGGER);

    /**
     * The most channels that are passed on without being served here; gossip of further ones is
     * dropped.
     */
    private static final int SURROGATES_MAX = 64;

    private final Map<String, GossipChannel> channels = new LinkedHashMap<>();
    private final Set<String> deltaChannels = new HashSet<>();
    private final Map<String, NeighbourChannel> neighbourChannels = new LinkedHashMap<>();
    private final Map<String, GossipChannel> surrogates = new LinkedHashMap<>();
    private final Map<String, RelayBatcher> relays = new LinkedHashMap<>();
    private final PeerName self;
    private final RouteKeeper routes;
    private final RandomNeighbours random;
    private final Function<PeerName, Optional<? extends GossipPeer>> neighbours;
    private final MeshTimes times;
    private final ControlLoop loop;
    private long unbatchedUntilNanos;
    private Predicate<PeerName> isRevoked = _ -> false;

    Gossiper(
            PeerName self,
            RouteKeeper routes,
            RandomNeighbours random,
            Function<PeerName, Optional<? extends GossipPeer>> neighbours,
            MeshTimes times,
            ControlLoop loop) {
        this.self = self;
        this.routes = routes;
        this.random = random;
        this.neighbours = neighbours;
        this.times = times;
        this.loop = loop;
        this.unbatchedUntilNanos = loop.nanoTime();
    }

    /** Registers the channel that hears what comes for {@code name}. */
    GossipSender register(String name, GossipChannel channel) {
        if (channels.putIfAbsent(name, channel) != null) {
            throw new IllegalArgumentException("channel " + name + " is registered already");
        }
        surrogates.remove(name);
        if (name.endsWith(Shortened.CHANNEL_SUFFIX)) {
            deltaChannels.add(name);
        }
        return new Sender(name);
    }

    /** Sets the peers whose messages are dropped, also when a neighbour still relays them. */
    void dropFrom(Predicate<PeerName> revoked) {
        isRevoked = revoked;
    }

    /** The channels served here that carry deltas. */
    Set<String> deltaChannels() {
        return Set.copyOf(deltaChannels);
    }

    /** Registers a channel for gossip that stays between neighbours. */
    void register(String name, NeighbourChannel channel) {
        neighbourChannels.put(name, channel);
    }

    /**
     * Takes a message of one of the three kinds from a neighbour.
     *
     * @throws WireException if the message is malformed; {@link GossipException} if its channel
     *     refuses it: the connection must end
     */
    void receive(ProtocolMessage message, GossipPeer from) throws WireException, GossipException {
        switch (Envelope.decode(message)) {
            case Envelope.Unicast unicast -> {
                if (!isRevoked.test(unicast.source())) {
                    unicast(unicast, message);
                }
            }
            case Envelope.Broadcast broadcast -> {
                if (mayUse(broadcast.channel(), from) && !isRevoked.test(broadcast.source())) {
                    broadcast(broadcast);
                }
            }
            case Envelope.Gossip gossip -> {
                if (mayUse(gossip.channel(), from)) {
                    gossip(gossip, from);
                }
            }
        }
    }

    /** Sends all our state to a neighbour that may know nothing. */
    void sendAll(GossipPeer neighbour) {
        channels.forEach((name, channel) ->
                channel.gossip().ifPresent(data -> neighbour.gossip(name, data)));
    }

    /** Sends all our state to some neighbours, which repairs whatever got lost. */
    void sendAllToSome() {
        channels.forEach((name, channel) ->
                channel.gossip().ifPresent(data -> gossipToSome(name, data, self)));
    }

    /**
     * Whether a neighbour may speak on a channel: one for deltas only if it has announced that it
     * takes them, too.
     */
    private boolean mayUse(String channel, GossipPeer from) {
        return !deltaChannels.contains(channel) || from.takesDeltas(channel);
    }

    /**
     * Takes or passes on a message for one peer. If it is for us it may have come a long way, and
     * of a source that is no neighbour we do not know whether it takes deltas.
     */
    private void unicast(Envelope.Unicast unicast, ProtocolMessage message) throws GossipException {
        if (unicast.destination().equals(self)) {
            Optional<? extends GossipPeer> source = neighbours.apply(unicast.source());
            boolean mayUse = source.map(peer -> mayUse(unicast.channel(), peer)).orElse(true);
            Optional<GossipChannel> channel = channel(unicast.channel());
            if (channel.isPresent() && mayUse) {
                channel.get().onUnicast(unicast.source(), unicast.data());
            }
        } else {
            forward(unicast.destination(), unicast.channel(), message);
        }
    }

    private void broadcast(Envelope.Broadcast broadcast) throws GossipException {
        Optional<GossipChannel> channel = channel(broadcast.channel());
        if (channel.isPresent()) {
            channel.get()
                    .onBroadcast(broadcast.source(), broadcast.data())
                    .ifPresent(data -> broadcastOn(broadcast.channel(), broadcast.source(), data));
        }
    }

    private void gossip(Envelope.Gossip gossip, GossipPeer from) throws GossipException {
        NeighbourChannel between = neighbourChannels.get(gossip.channel());
        if (between != null) {
            between.onGossip(from, gossip.data());
            return;
        }
        Optional<GossipChannel> channel = channel(gossip.channel());
        if (channel.isPresent()) {
            channel.get()
                    .onGossip(gossip.data())
                    .ifPresent(data -> relay(gossip.channel(), data, from.remoteName()));
        }
    }

    private void broadcastOn(String channel, PeerName source, GossipData data) {
        for (PeerName name : routes.fresh().broadcastAll(source)) {
            neighbours.apply(name).ifPresent(peer -> broadcast(peer, channel, source, data));
        }
    }

    /** Sends gossip to some neighbours, chosen at random, to each in the form that it takes. */
    void gossipToSome(String channel, GossipData data, PeerName except) {
        for (PeerName name : someNeighbours(except)) {
            neighbours.apply(name).ifPresent(peer -> tell(peer, channel, data));
        }
    }

    /** Passes on an update from a neighbour to some others. */
    void relay(String channel, GossipData data, PeerName from) {
        boolean mayWait = data.mayBeBatched() && loop.nanoTime() - unbatchedUntilNanos >= 0;
        relays.computeIfAbsent(channel, this::newBatcher).relay(data, from, mayWait);
    }

    private RelayBatcher newBatcher(String channel) {
        return new RelayBatcher(
                loop,
                times.batchInterval(self),
                (batch, from) -> gossipToSome(channel, batch, from));
    }

    /** Relays every update at once for a period. */
    void expedite(long periodNanos) {
        unbatchedUntilNanos = loop.nanoTime() + periodNanos;
    }

    void stop() {
        relays.values().forEach(RelayBatcher::stop);
    }

    /** Draws the neighbours for one round of gossip. */
    List<PeerName> someNeighbours(PeerName except) {
        return random.choose(routes.ofNeighbours(), except);
    }

    /**
     * Passes a broadcast on to a neighbour in the form that it takes. Deltas that stay between
     * neighbours are never broadcast.
     */
    private void broadcast(GossipPeer peer, String channel, PeerName source, GossipData data) {
        if (!(data instanceof Shortened shortened)) {
            peer.broadcast(channel, source, data);
        } else if (deltaChannels.contains(shortened.deltasChannel())
                && peer.takesDeltas(shortened.deltasChannel())) {
            peer.broadcast(shortened.deltasChannel(), source, shortened.deltas());
        } else {
            peer.broadcast(shortened.channel(), source, data);
        }
    }

    private static void tell(GossipPeer peer, String channel, GossipData data) {
        if (data instanceof Shortened shortened && peer.takesDeltas(shortened.deltasChannel())) {
            peer.gossip(shortened.deltasChannel(), shortened.deltas());
        } else {
            peer.gossip(channel, data);
        }
    }

    private void forward(PeerName destination, String channel, ProtocolMessage message) {
        Optional<? extends GossipPeer> next =
                routes.current().nextHopAll(destination).flatMap(neighbours::apply);
        if (next.isPresent()) {
            next.get().send(message);
        } else {
            LOG.log(Level.DEBUG, () -> "no route for unicast on " + channel + " to " + destination);
        }
    }

    private Optional<GossipChannel> channel(String name) {
        GossipChannel channel = channels.get(name);
        if (channel == null) {
            channel = surrogates.get(name);
        }
        if (channel == null && surrogates.size() < SURROGATES_MAX) {
            channel = new SurrogateChannel(times.gossipInterval(), loop::nanoTime);
            surrogates.put(name, channel);
        }
        return Optional.ofNullable(channel);
    }

    private final class Sender implements GossipSender {
        private final String channel;

        Sender(String channel) {
            this.channel = channel;
        }

        @Override
        public void unicast(PeerName destination, byte[] data) {
            Envelope envelope = new Envelope.Unicast(channel, self, destination, data);
            forward(destination, channel, envelope.encode());
        }

        @Override
        public void broadcast(GossipData data) {
            broadcastOn(channel, self, data);
        }

        @Override
        public void gossip(GossipData data) {
            gossipToSome(channel, data, self);
        }
    }
}
