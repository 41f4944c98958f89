package weave.gossip.mesh;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import weave.core.control.ForwardingTable;
import weave.core.overlay.Overlay;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipSender;
import weave.gossip.crypto.Keyring;
import weave.gossip.crypto.Password;
import weave.gossip.membership.MeshMembership;
import weave.gossip.topology.Introduction;
import weave.gossip.topology.PeerRecord;
import weave.gossip.topology.Peers;
import weave.gossip.topology.RandomNeighbours;
import weave.gossip.topology.Routes;

/**
 * This peer's part of the mesh. It accepts and dials connections, keeps them, and publishes routes
 * to the dataplane. It may be made and started on any thread; everything else happens on the
 * control loop.
 */
public final class MeshRouter implements Mesh {
    /** The name of the mesh's log. */
    static final String LOGGER = "weaved.mesh";

    private static final Logger LOG = System.getLogger(LOGGER);

    private final MeshConfig config;
    private final MeshTimes times;
    private final ControlLoop loop;
    private final Peers peers;
    private final Neighbours neighbours;
    private final RouteKeeper routes;
    private final HostNames names;
    private final ConnectionMaker connectionMaker;
    private final Gossiper gossiper;
    private final Topology topology;
    private final UnattendedPeers unattended;
    private final MemberConnections members;
    private final NameClaim claim;
    private final Connector connector;
    private final MeshParts parts;
    private Consumer<List<String>> directPeersListener = given -> {};
    private Cancellable periodicGossip = () -> {};
    private List<String> listed = List.of();
    private Keyring keyring;
    private int port;
    private boolean begun;
    private long begunNanos;
    private boolean stopped;

    /**
     * @param overlays in order of preference, at least one
     * @param table the table in which routes are published; it has a snapshot already
     * @param random draws identities, neighbours and waiting times; keys come from another source
     */
    public MeshRouter(
            MeshConfig config,
            ControlLoop loop,
            Transport transport,
            List<Overlay> overlays,
            ForwardingTable table,
            RandomGenerator random) {
        this(
                config,
                loop,
                transport,
                overlays,
                table,
                random,
                HostNames.ofSystem(loop, config.host()));
    }

    MeshRouter(
            MeshConfig config,
            ControlLoop loop,
            Transport transport,
            List<Overlay> overlays,
            ForwardingTable table,
            RandomGenerator random,
            HostNames names) {
        this.config = config;
        this.times = new MeshTimes(config.timeScale());
        this.loop = loop;
        this.names = names;
        this.port = config.port();
        this.keyring = Keyring.of(config.password());
        this.peers = new Peers(ourselves(config, random), random);
        this.neighbours = new Neighbours(config.connectionLimit());
        this.routes = new RouteKeeper(times, loop, peers, table);
        this.connectionMaker = new ConnectionMaker(config, loop, random, peers, names, this::dial);
        connectionMaker.onExpectation(
                (name, isBack) -> overlays.forEach(overlay -> overlay.expect(name, isBack)));
        this.gossiper =
                new Gossiper(
                        config.name(),
                        routes,
                        new RandomNeighbours(random),
                        neighbours::find,
                        times,
                        loop);
        this.topology = new Topology(times, loop, peers, routes, connectionMaker, gossiper);
        this.unattended =
                new UnattendedPeers(
                        loop,
                        name -> peers.find(name).isPresent(),
                        connectionMaker::expel,
                        gossiper::register);
        topology.onPeersRemoved(unattended::removed);
        this.members =
                new MemberConnections(
                        config.name(), times, loop, neighbours, connectionMaker, unattended);
        members.keyringChanged(keyring);
        LocalPeer localPeer =
                new LocalPeer(peers, neighbours, routes, topology, gossiper, connectionMaker);
        this.claim = new NameClaim(times, loop, peers.self(), neighbours);
        IdentityChannel identity =
                new IdentityChannel(times, loop, peers, neighbours, routes, gossiper, claim);
        identity.start();
        this.parts =
                new MeshParts(
                        config,
                        times,
                        loop,
                        List.copyOf(overlays),
                        peers,
                        localPeer,
                        gossiper,
                        connectionMaker,
                        claim,
                        identity,
                        new Handovers(times, loop, peers, neighbours, topology),
                        () -> keyring,
                        members,
                        new SecureRandom(),
                        random);
        RosterFollower.start(parts, topology);
        this.connector = new Connector(parts, transport, neighbours);
        connectionMaker.checkRoutesBy(address -> transport.hasRoute(config.host(), address));
        connectionMaker.awaitCallers(() -> parts.handovers().redialling(connector.acceptor()));
    }

    /**
     * Opens the port and begins to accept and dial. Not to be called on the loop, because it waits.
     *
     * @return the address we listen on
     * @throws IOException if the port cannot be had
     */
    public InetSocketAddress start() throws IOException {
        Acceptor acceptor = connector.acceptor();
        InetSocketAddress address =
                acceptor.open(connector.transport(), config.host(), config.port());
        loop.execute(() -> {
            port = address.getPort();
            connectionMaker.port(port);
            acceptor.start();
            scheduleGossip();
        });
        String at =
                address.getAddress().isAnyLocalAddress()
                        ? "port " + address.getPort() + " on all addresses"
                        : AddressText.of(address);
        LOG.log(Level.INFO, "Our name is " + peers.self() + "; listening on " + at);
        return address;
    }

    /** Ends every connection and closes the port. */
    public void stop() {
        stopped = true;
        periodicGossip.cancel();
        connector.stop();
        connectionMaker.stop();
        topology.stop();
        gossiper.stop();
        unattended.stop();
        members.stop();
        parts.handovers().stop();
        routes.stop();
    }

    /**
     * Makes those direct peers that this host was started with. Their names may be nowhere yet, as
     * when a host boots before its nameserver; they are looked up until they are found.
     */
    public void begin(Collection<String> given) {
        PeerResolver resolver = new PeerResolver(given);
        resolver.errors().forEach(error -> LOG.log(Level.WARNING, error));
        addDirect(resolver.located(), false);
        addDirect(resolver.named(), false);
        begun = true;
        begunNanos = loop.nanoTime();
        list(listed);
    }

    /** Replaces the direct peers that peer sources list. These are not {@link #given}. */
    public void list(Collection<String> all) {
        listed = List.copyOf(all);
        if (begun && !stopped) {
            connectionMaker.list(PeerSyntax.peers(listed));
        }
    }

    @Override
    public CompletableFuture<List<String>> connect(Collection<String> given, boolean replace) {
        PeerResolver resolver = new PeerResolver(given);
        addDirect(resolver.located(), replace);
        if (resolver.named().isEmpty()) {
            return CompletableFuture.completedFuture(resolver.errors());
        }
        CompletableFuture<List<String>> outcome = new CompletableFuture<>();
        resolver.lookUp(names, loop::nanoTime, () -> lookedUp(resolver, outcome));
        return outcome;
    }

    @Override
    public List<String> forget(Collection<String> given) {
        List<String> unknown = connectionMaker.forget(given.stream().map(String::strip).toList());
        directPeersListener.accept(connectionMaker.directPeers());
        return unknown;
    }

    @Override
    public MeshStatus status() {
        return new MeshStatusBuilder(
                        config,
                        isEncrypted(),
                        members.question(keyring),
                        port,
                        peers,
                        routes.fresh(),
                        neighbours,
                        connectionMaker,
                        connector,
                        loop.nanoTime())
                .build();
    }

    /**
     * The same without peers and routes, of which a large mesh has so many that to tell of them all
     * takes a while.
     */
    public MeshStatus ownStatus() {
        return new MeshStatusBuilder(
                        config,
                        isEncrypted(),
                        members.question(keyring),
                        port,
                        peers,
                        routes.current(),
                        neighbours,
                        connectionMaker,
                        connector,
                        loop.nanoTime())
                .buildOwn();
    }

    /**
     * Replaces the passwords, which are at first the one of the configuration. Connections stay if
     * the other end knows one of the new passwords, or is a member. Call it before {@link #start},
     * or on the loop.
     *
     * @throws IllegalArgumentException if that would disable encryption
     */
    public void useKeyring(Keyring next) {
        if (next.isEmpty() && !keyring.isEmpty() && members.current().isEmpty()) {
            throw new IllegalArgumentException("a running mesh cannot disable encryption");
        }
        keyring = next;
        members.keyringChanged(next);
        if (begun) {
            connectionMaker.retryRefused();
        }
        neighbours.all().forEach(MeshConnection::credentialsChanged);
    }

    /** Whether this host has a password or a certificate. */
    public boolean isEncrypted() {
        return !keyring.isEmpty() || members.current().isPresent();
    }

    /** This host's identity and the network's members. For weaved and weave-bench only. */
    @SuppressWarnings("exports")
    public MeshMembership membership() {
        return members;
    }

    /**
     * Has this host remember some members' addresses, and dial those that the mesh does not reach.
     * Called once, on the loop.
     *
     * @param saved what {@code save} was last given
     */
    public void rememberMembers(byte[] saved, Consumer<byte[]> save) {
        if (config.discovery()) {
            new RememberedMembers(parts, connector, () -> stopped, saved, save).start();
        }
    }

    public KeyringStatus keyringStatus() {
        List<MeshConnection> connected = neighbours.all();
        return new KeyringStatus(
                keyring.passwords().stream().map(Password::label).toList(),
                keyring.acceptsUnencrypted(),
                connected.stream().map(one -> one.authentication().status(one)).toList(),
                Math.max(0, peers.all().size() - 1 - connected.size()));
    }

    /**
     * Registers the channel that hears the gossip for {@code name}, and returns what sends on it.
     *
     * @throws IllegalArgumentException if the name is taken
     */
    public GossipSender registerChannel(String name, GossipChannel channel) {
        return gossiper.register(name, channel);
    }

    /** Sets who hears the direct peers, as they were given, whenever these change. */
    public void onDirectPeersChanged(Consumer<List<String>> listener) {
        directPeersListener = listener;
    }

    /** Adds somebody who hears of peers that have left the mesh, with their last records. */
    public void onPeersRemoved(Consumer<List<PeerRecord>> listener) {
        topology.onPeersRemoved(listener);
    }

    /**
     * Adds somebody who hears that some short id means another peer now. Our own may have changed,
     * too.
     */
    public void onShortIdsInvalidated(Runnable listener) {
        topology.onShortIdsInvalidated(listener);
    }

    /** Our own short id at this moment, 0 to 4095. */
    public int shortId() {
        return peers.self().shortId();
    }

    /**
     * The direct peers as they were given, this host itself included if it was: what to begin with
     * at the next start.
     */
    public List<String> given() {
        return connectionMaker.given();
    }

    /** The same with their addresses; {@code null} for a name that has not resolved. */
    public Map<String, InetAddress> givenAddresses() {
        return connectionMaker.givenAddresses();
    }

    /** The number of direct peers, without those that turned out to be no peers for us. */
    public int expectedPeerCount() {
        return connectionMaker.expectedPeerCount();
    }

    /** Whether {@link #begin} has set the direct peers. */
    public boolean hasBegun() {
        return begun;
    }

    /** The direct peers, as they were given, that no connection in the mesh leads to. */
    public List<String> missingPeers() {
        return connectionMaker.missingPeers();
    }

    /** Whether another running host has our name, or that of another peer. */
    public IdentityStatus identity() {
        return claim.status();
    }

    /** Sets what is run on the loop when the last peer has stopped verifying our name. */
    public void onNameVerified(Runnable listener) {
        claim.onVerified(listener);
    }

    /**
     * Whether no peer has admitted this host yet, but one is about to decide: it is verifying our
     * name, or the first attempts after {@link #begin} are in progress, for a second at most.
     */
    public boolean awaitsFirstAdmission() {
        IdentityStatus status = claim.status();
        boolean starting = begun && loop.nanoTime() - begunNanos < times.firstContact();
        return !status.joined()
                && (status.verifying() || (starting && connectionMaker.hasUnfailedPeer()));
    }

    /** This peer's name. May be called on any thread. */
    public PeerName name() {
        return config.name();
    }

    /** Whether a peer is connected to us. */
    public boolean isNeighbour(PeerName peer) {
        return neighbours.find(peer).isPresent();
    }

    /** Whether a peer is connected, or has been since this router was created. */
    public boolean wasNeighbour(PeerName peer) {
        return neighbours.authentication(peer).isPresent();
    }

    /** Whether a password or a certificate would still admit the last connection to a peer. */
    public boolean sharesPassword(PeerName peer) {
        return neighbours.authentication(peer).filter(Authentication::isValid).isPresent();
    }

    /** The peers that forward without their daemon. */
    public UnattendedPeers unattended() {
        return unattended;
    }

    /** The handovers of this peer and of its neighbours. */
    public Handovers handovers() {
        return parts.handovers();
    }

    /** The means to make further connections, for NAT traversal. */
    public Connector connector() {
        return connector;
    }

    /** The routes at this moment. */
    public Routes routes() {
        return routes.fresh();
    }

    /** Everyone we know of. Others may only read it. */
    public Peers peers() {
        return peers;
    }

    private static Introduction ourselves(MeshConfig config, RandomGenerator random) {
        long uid = 0;
        while (uid == 0) {
            uid = random.nextLong();
        }
        return new Introduction(config.name(), config.nickName(), uid, config.shortId(), true);
    }

    private void scheduleGossip() {
        periodicGossip =
                loop.schedule(
                        times.gossipInterval(),
                        () -> {
                            scheduleGossip();
                            gossiper.sendAllToSome();
                            if (members.current().isPresent()) {
                                members.announceTo(gossiper.someNeighbours(config.name()));
                            }
                        });
    }

    private void addDirect(List<DirectPeer> added, boolean replace) {
        if (!added.isEmpty() || replace) {
            connectionMaker.add(added, replace);
            directPeersListener.accept(connectionMaker.directPeers());
        }
    }

    private void lookedUp(PeerResolver resolver, CompletableFuture<List<String>> outcome) {
        if (!stopped) {
            addDirect(resolver.named(), false);
        }
        outcome.complete(resolver.errors());
    }

    private void dial(String target, InetSocketAddress address, boolean mayIntroduce) {
        connector.dial(target, address, mayIntroduce);
    }
}
