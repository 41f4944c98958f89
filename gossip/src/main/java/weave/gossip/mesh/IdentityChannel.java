package weave.gossip.mesh;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipData;
import weave.gossip.topology.Peers;
import weave.gossip.wire.Envelope;
import weave.gossip.wire.Features;
import weave.gossip.wire.IdentityMessage;
import weave.gossip.wire.IdentityMessage.Absent;
import weave.gossip.wire.IdentityMessage.Alive;
import weave.gossip.wire.IdentityMessage.Challenge;
import weave.gossip.wire.IdentityMessage.Delivered;
import weave.gossip.wire.Incarnation;
import weave.gossip.wire.ProtocolMessage;
import weave.gossip.wire.WireException;

/**
 * Carries challenges to the incarnation that has a name, and responds to those for our own.
 *
 * <p>A challenge for a peer that awaits {@link Admission} follows the routes, which still lead to
 * the incumbent. When both hosts are in the mesh already, as after a partition, routes to the name
 * are ambiguous, so the hosts challenge each other by gossip.
 */
final class IdentityChannel implements GossipChannel, NeighbourChannel {
    static final String CHANNEL = "weaved-identity";

    private static final Logger LOG = System.getLogger(MeshRouter.LOGGER);
    private static final int SEEN_MAX = 4096;

    private final MeshTimes times;
    private final ControlLoop loop;
    private final Peers peers;
    private final PeerName self;
    private final Neighbours neighbours;
    private final RouteKeeper routes;
    private final Gossiper gossiper;
    private final NameClaim claim;

    /** The open connections for which we have sent a challenge. */
    private final Set<Admission> candidates = new LinkedHashSet<>();

    /** The ids of recent gossip, the oldest first. */
    private final LinkedHashSet<Long> seen = new LinkedHashSet<>();

    private long lastId;
    private long nextContestNanos;

    IdentityChannel(
            MeshTimes times,
            ControlLoop loop,
            Peers peers,
            Neighbours neighbours,
            RouteKeeper routes,
            Gossiper gossiper,
            NameClaim claim) {
        this.times = times;
        this.loop = loop;
        this.peers = peers;
        this.self = peers.self().name();
        this.neighbours = neighbours;
        this.routes = routes;
        this.gossiper = gossiper;
        this.claim = claim;
        this.lastId = peers.self().uid();
        this.nextContestNanos = loop.nanoTime();
    }

    /** Registers the channel, and follows the topology for records of our name. */
    void start() {
        gossiper.register(CHANNEL, (GossipChannel) this);
        gossiper.register(CHANNEL, (NeighbourChannel) this);
        peers.onOtherIncarnation(new Delayed(loop, 0, this::contest)::request);
    }

    /** Our connection to another incarnation of a peer, if that one can respond to challenges. */
    Optional<MeshConnection> rivalConnection(Features remote) {
        return neighbours
                .find(remote.name())
                .filter(present -> present.remoteUid() != remote.uid() && present.verifies());
    }

    /**
     * Whether another incarnation of a peer may be running, and could be asked.
     *
     * @param verifies whether the peer announces {@link Incarnation#FEATURE}
     */
    boolean mayHaveRival(Features remote, boolean verifies) {
        if (neighbours.find(remote.name()).isPresent()) {
            return rivalConnection(remote).isPresent();
        }
        return peers.find(remote.name())
                .filter(known -> known.uid() != remote.uid())
                .flatMap(known -> nextHop(known.name()))
                .filter(hop -> verifies || hop.verifies())
                .isPresent();
    }

    /** Sends a challenge; responses go to {@code admission} until {@link #forget}. */
    void challenge(Admission admission, PeerName name, Incarnation candidate, String address) {
        candidates.add(admission);
        relay(new Challenge(0, name, candidate, address, List.of(self)));
    }

    void forget(Admission admission) {
        candidates.remove(admission);
    }

    @Override
    public void onUnicast(PeerName source, byte[] data) {
        decode(data).ifPresent(this::onRouted);
    }

    @Override
    public void onGossip(GossipPeer from, byte[] data) {
        PeerName sender = from.remoteName();
        switch (decode(data).orElse(null)) {
            case Challenge challenge when isNew(challenge.id()) -> {
                Challenge located =
                        challenge.at(locate(challenge.name(), challenge.address(), sender));
                if (!challenge.name().equals(self)) {
                    spread(located, challenge.name(), sender);
                } else if (challenge.candidate().uid() != peers.self().uid()) {
                    contested(located);
                }
            }
            case Alive alive when isNew(alive.id()) -> {
                if (!alive.name().equals(self)) {
                    String address = locate(alive.name(), alive.address(), sender);
                    spread(alive.at(address), alive.name(), sender);
                } else if (alive.candidate().uid() == peers.self().uid()) {
                    claim.answered(alive);
                }
            }
            case null, default -> {}
        }
    }

    /** Not called: gossip arrives with its sender. */
    @Override
    public Optional<GossipData> onGossip(byte[] data) {
        return Optional.empty();
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] data) {
        return Optional.empty();
    }

    @Override
    public Optional<GossipData> gossip() {
        return Optional.empty();
    }

    private void onRouted(IdentityMessage message) {
        switch (message) {
            case Challenge challenge when !challenge.path().isEmpty() -> {
                if (challenge.name().equals(self)) {
                    respond(challenge);
                } else {
                    relay(challenge.via(self));
                }
            }
            case Alive alive ->
                    dispatch(
                            alive.name(),
                            alive.candidate().uid(),
                            admission -> admission.refuse(alive.at(addressOf(alive.name()))));
            case Absent absent -> dispatch(absent.name(), absent.candidateUid(), Admission::absent);
            case Delivered delivered ->
                    dispatch(delivered.name(), delivered.candidateUid(), Admission::delivered);
            default -> {}
        }
    }

    /**
     * Passes a challenge on. A hop that knows this channel handles it itself, so that a stale route
     * ends in a prompt response. Other hops forward it like any unicast.
     */
    private void relay(Challenge challenge) {
        PeerName name = challenge.name();
        MeshConnection hop = nextHop(name).orElse(null);
        boolean isLast = hop != null && hop.remoteName().equals(name);
        if (hop == null
                || challenge.path().contains(hop.remoteName())
                || challenge.path().size() > IdentityMessage.PATH_MAX
                || (isLast && !hop.verifies())) {
            reply(challenge, new Absent(name, challenge.candidate().uid()));
            return;
        }
        hop.send(unicast(hop.verifies() ? hop.remoteName() : name, challenge));
        if (isLast && hop.isAcknowledged(times.acknowledgement())) {
            reply(challenge, new Delivered(name, challenge.candidate().uid()));
        }
    }

    /** Responds to a verifier, which has the candidate on an open connection. */
    private void respond(Challenge challenge) {
        Incarnation own = claim.incarnation();
        if (challenge.candidate().uid() == own.uid()) {
            reply(challenge, new Absent(self, own.uid()));
        } else if (challenge.candidate().outranks(own)) {
            claim.yieldTo(challenge.address());
        } else {
            claim.sawClone(new IdentityStatus.Host(self, challenge.address()));
            reply(challenge, new Alive(0, self, challenge.candidate(), own, ""));
        }
    }

    private void reply(Challenge challenge, IdentityMessage response) {
        PeerName verifier = challenge.path().getFirst();
        if (verifier.equals(self)) {
            onRouted(response);
        } else {
            nextHop(verifier).ifPresent(hop -> hop.send(unicast(verifier, response)));
        }
    }

    private void dispatch(PeerName name, long uid, Consumer<Admission> response) {
        candidates.stream().filter(each -> each.isOf(name, uid)).toList().forEach(response);
    }

    /**
     * Challenges other incarnations of our own name by gossip. A lost challenge is repeated,
     * because two running hosts keep overwriting each other's record.
     */
    private void contest() {
        if (loop.nanoTime() - nextContestNanos >= 0) {
            nextContestNanos = loop.nanoTime() + times.contestInterval();
            spread(new Challenge(nextId(), self, claim.incarnation(), "", List.of()), self, self);
        }
    }

    /** Gossip may outlive its sender, so the weaker host yields only to a response. */
    private void contested(Challenge challenge) {
        Incarnation own = claim.incarnation();
        if (challenge.candidate().outranks(own)) {
            contest();
        } else {
            claim.sawClone(new IdentityStatus.Host(self, challenge.address()));
            spread(new Alive(nextId(), self, challenge.candidate(), own, ""), self, self);
        }
    }

    /** Gossips to some neighbours, and always to the one called {@code name}. */
    private void spread(IdentityMessage message, PeerName name, PeerName from) {
        Set<PeerName> chosen = new LinkedHashSet<>(gossiper.someNeighbours(from));
        if (!name.equals(from)) {
            chosen.add(name);
        }
        ProtocolMessage gossip = new Envelope.Gossip(CHANNEL, self, message.encode()).encode();
        chosen.forEach(each -> neighbours.find(each).ifPresent(peer -> peer.send(gossip)));
    }

    /** The first hop of gossip fills in the address of its source. */
    private String locate(PeerName source, String address, PeerName sender) {
        return address.isEmpty() && sender.equals(source) ? addressOf(source) : address;
    }

    /** The address of a peer, as we or one of its neighbours see it; empty if unknown. */
    private String addressOf(PeerName name) {
        return neighbours
                .find(name)
                .map(MeshConnection::remoteHost)
                .or(() ->
                        peers.all().stream()
                                .flatMap(peer -> peer.connection(name).stream())
                                .map(connection -> AddressText.hostOf(connection.address()))
                                .findFirst())
                .orElse("");
    }

    private Optional<MeshConnection> nextHop(PeerName name) {
        return neighbours
                .find(name)
                .or(() -> routes.fresh().nextHopAll(name).flatMap(neighbours::find));
    }

    private ProtocolMessage unicast(PeerName destination, IdentityMessage message) {
        return new Envelope.Unicast(CHANNEL, self, destination, message.encode()).encode();
    }

    private long nextId() {
        isNew(++lastId);
        return lastId;
    }

    private boolean isNew(long id) {
        boolean added = seen.add(id);
        if (seen.size() > SEEN_MAX) {
            seen.removeFirst();
        }
        return added;
    }

    /** Drops a malformed message: the neighbour may have relayed it without reading it. */
    private static Optional<IdentityMessage> decode(byte[] data) {
        try {
            return Optional.of(IdentityMessage.decode(data));
        } catch (WireException e) {
            LOG.log(Level.DEBUG, () -> "ignoring " + e.getMessage());
            return Optional.empty();
        }
    }
}
