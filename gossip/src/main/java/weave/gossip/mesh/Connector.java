package weave.gossip.mesh;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.peer.PeerName;

/**
 * Turns accepted, dialled and arranged TCP connections into mesh connections. Its public methods
 * are what NAT traversal and roaming need of the mesh. Used on the control loop.
 */
public final class Connector {
    private static final Logger LOG = System.getLogger(MeshRouter.LOGGER);

    /** The start of the error of a dial that has made no TCP connection. */
    private static final String DIAL = "dial ";

    private final MeshParts parts;
    private final Transport transport;
    private final Neighbours neighbours;
    private final Acceptor acceptor;
    private final Reconnector reconnector;
    private final Set<MeshConnection> live = new LinkedHashSet<>();

    /** By target, the last dial while it waits for a TCP connection. */
    private final Map<String, Dial> connecting = new HashMap<>();

    /** For peers that refused a password on an arranged connection, the one to try next. */
    private final Map<PeerName, PasswordAttempt> nextPasswords = new HashMap<>();

    private BiConsumer<Wire, Consumer<Wire>> screen = (wire, ordinary) -> ordinary.accept(wire);
    private Function<PeerName, Optional<String>> relayReasons = _ -> Optional.empty();
    private Runnable connectionListener = () -> {};
    private Consumer<InetSocketAddress> dialListener = _ -> {};
    private boolean stopped;

    Connector(MeshParts parts, Transport transport, Neighbours neighbours) {
        this.parts = parts;
        this.transport = transport;
        this.neighbours = neighbours;
        this.reconnector = new Reconnector(parts, neighbours, this);
        this.acceptor =
                new Acceptor(
                        parts.times(), parts.loop(), wire -> screen.accept(wire, this::accepted));
    }

    public Transport transport() {
        return transport;
    }

    /** The connections in the mesh. */
    public List<LiveConnection> connections() {
        return neighbours.all().stream().map(MeshConnection::live).toList();
    }

    public Optional<LiveConnection> connectionTo(PeerName peer) {
        return neighbours.find(peer).map(MeshConnection::live);
    }

    /** Whether the connection limit allows another neighbour. */
    public boolean hasRoom() {
        return neighbours.refusal().isEmpty();
    }

    /** Whether the operator or a peer source has named this peer's address. */
    public boolean isDirectPeer(PeerName peer) {
        return parts.connectionMaker().isDirect(peer);
    }

    /** Adds a listener for changes of the topology and of this host's connections. */
    public void onChange(Runnable listener) {
        parts.connectionMaker().onChange(listener);
    }

    /**
     * Sets the listeners for paths that come into use.
     *
     * @param onConnection runs when a connection has been added, or is to be replaced
     * @param onDial receives each address that is dialled
     */
    public void onPathsInUse(Runnable onConnection, Consumer<InetSocketAddress> onDial) {
        connectionListener = onConnection;
        dialListener = onDial;
    }

    /** The addresses that are dialled whenever no connection leads to them. */
    public Set<InetSocketAddress> dialledAddresses() {
        Stream<InetSocketAddress> targets =
                parts.connectionMaker().targets().keySet().stream()
                        .map(AddressText::parse)
                        .filter(Objects::nonNull);
        return Stream.concat(targets, reconnector.addresses()).collect(Collectors.toSet());
    }

    /**
     * Dials one of {@link #dialledAddresses} now if it is still wanted, because it has a new route.
     * An attempt that is under way does not count: it may have an address that is gone.
     *
     * @param source the local address of the new route
     */
    public void routeChanged(InetSocketAddress address, InetAddress source) {
        String text = AddressText.of(address);
        connecting.remove(text);
        handshakesWith(text)
                .filter(connection -> !connection.localHost().equals(source))
                .toList()
                .forEach(connection -> connection.close("the route to the peer has changed"));
        Target target = parts.connectionMaker().targets().get(text);
        if (target != null
                && target.state() != Target.State.CONNECTED
                && !target.never()
                && handshakesWith(text).findAny().isEmpty()) {
            target.state(Target.State.WAITING);
            target.tryNow(parts.loop().nanoTime());
        }
        reconnector.retry(address.getAddress());
        parts.connectionMaker().refresh();
    }

    /** By peer, the connections that a change of this host has ended, and nothing has replaced. */
    public Map<PeerName, Long> abandonedUids() {
        return reconnector.abandoned();
    }

    /** The peers in the mesh at whose addresses dials have failed, or are waiting for an answer. */
    public Set<PeerName> unansweredPeers() {
        Set<String> unanswered = new HashSet<>();
        parts.connectionMaker()
                .targets()
                .forEach((address, target) -> {
                    boolean hasFailed =
                            target.lastError() != null && target.lastError().startsWith(DIAL);
                    boolean isFirst =
                            target.lastError() == null && target.state() == Target.State.ATTEMPTING;
                    if (target.isWanted()
                            && target.state() != Target.State.CONNECTED
                            && (hasFailed || isFirst)) {
                        unanswered.add(address);
                    }
                });
        live.forEach(connection -> unanswered.remove(connection.remoteAddress()));
        if (unanswered.isEmpty()) {
            return Set.of();
        }
        Map<String, PeerName> listening =
                ListeningAddresses.of(
                        parts.peers(),
                        parts.connectionMaker().port(),
                        name -> neighbours.find(new PeerName(name)).isEmpty());
        listening.keySet().retainAll(unanswered);
        return Set.copyOf(listening.values());
    }

    /** Sets a screen that sees each accepted connection first, and passes ordinary ones on. */
    public void screenAccepted(BiConsumer<Wire, Consumer<Wire>> first) {
        screen = first;
    }

    /** Sets the source of {@link #whyRelayed}. */
    public void explainRelays(Function<PeerName, Optional<String>> reasons) {
        relayReasons = reasons;
    }

    /** Why NAT traversal has not connected this host to a peer; empty if it has not tried. */
    public Optional<String> whyRelayed(PeerName peer) {
        return relayReasons.apply(peer);
    }

    /** Starts the handshake on a connection whose other end has proved to be the arranged peer. */
    public void begin(Wire wire, Arrangement arrangement) {
        Dial dial = arrangement.isDialler() ? arrangedDial(wire, arrangement.peer()) : null;
        begin(new MeshConnection(parts, wire, dial, arrangement, this));
    }

    private Dial arrangedDial(Wire wire, PeerName peer) {
        nextPasswords.keySet().removeIf(name -> parts.peers().find(name).isEmpty());
        PasswordAttempt next = nextPasswords.remove(peer);
        return new Dial(
                AddressText.of(wire.remoteAddress()),
                wire.remoteAddress(),
                false,
                next == null ? PasswordAttempt.first(parts) : next,
                later -> nextPasswords.put(peer, later.attempt()));
    }

    Acceptor acceptor() {
        return acceptor;
    }

    Reconnector reconnector() {
        return reconnector;
    }

    void pathsChanged() {
        connectionListener.run();
    }

    /** Dials ahead of the connection maker, unless an attempt at the address is under way. */
    void dialUnlessBusy(InetSocketAddress address) {
        String text = AddressText.of(address);
        Target target = parts.connectionMaker().targets().get(text);
        if (connecting.containsKey(text) || handshakesWith(text).findAny().isPresent()) {
            return;
        }
        if (target != null) {
            target.state(Target.State.ATTEMPTING);
        }
        dial(text, address, false);
    }

    /** Dials once, unless the address is a target or an attempt at it is under way. */
    void dialUnlessKnown(InetSocketAddress address) {
        String text = AddressText.of(address);
        if (!parts.connectionMaker().targets().containsKey(text)
                && !connecting.containsKey(text)
                && handshakesWith(text).findAny().isEmpty()) {
            dial(text, address, true);
        }
    }

    private Stream<MeshConnection> handshakesWith(String target) {
        return live.stream()
                .filter(connection -> connection.live() == null && connection.isToTarget())
                .filter(connection -> connection.remoteAddress().equals(target));
    }

    void dial(String target, InetSocketAddress address, boolean mayIntroduce) {
        PasswordAttempt first = PasswordAttempt.first(parts);
        dial(new Dial(target, address, mayIntroduce, first, this::redial));
    }

    /** Closes the port and ends every connection. */
    void stop() {
        stopped = true;
        acceptor.stop();
        List.copyOf(live).forEach(connection -> connection.close("router stopped"));
        reconnector.stop();
    }

    private void accepted(Wire wire) {
        String address = AddressText.of(wire.remoteAddress());
        LOG.log(Level.INFO, "->[" + address + "] connection accepted");
        begin(new MeshConnection(parts, wire, null, null, this));
    }

    private void redial(Dial dial) {
        LOG.log(Level.INFO, "->[" + dial.target() + "] retrying " + dial.attempt().description());
        dial(dial);
    }

    private void dial(Dial dial) {
        String target = dial.target();
        Optional<String> refusal = neighbours.refusal();
        if (refusal.isPresent()) {
            attemptFailed(target, refusal.get());
            return;
        }
        connecting.put(target, dial);
        dialListener.accept(dial.address());
        boolean isPrompt =
                recentlyLost(target).isPresent()
                        || reconnector.addresses().anyMatch(dial.address()::equals);
        LOG.log(isPrompt ? Level.DEBUG : Level.INFO, "->[" + target + "] attempting connection");
        Transport.DialHandler handler =
                new Transport.DialHandler() {
                    @Override
                    public void connected(Wire wire) {
                        connecting.remove(target, dial);
                        begin(new MeshConnection(parts, wire, dial, null, Connector.this));
                    }

                    @Override
                    public void failed(String reason) {
                        connecting.remove(target, dial);
                        String network = AddressText.isIpv6(target) ? "tcp6" : "tcp4";
                        attemptFailed(target, DIAL + network + " " + target + ": " + reason);
                    }
                };
        if (isPrompt) {
            Duration timeout = Duration.ofNanos(parts.times().promptDialTimeout());
            transport.connectWithin(timeout, parts.config().host(), dial.address(), handler);
        } else {
            transport.connect(parts.config().host(), dial.address(), handler);
        }
    }

    private void attemptFailed(String target, String reason) {
        boolean isRepeated =
                recentlyLost(target).map(Target::lastError).filter(reason::equals).isPresent();
        LOG.log(
                isRepeated ? Level.DEBUG : Level.INFO,
                "->[" + target + "] error during connection attempt: " + reason);
        if (!stopped) {
            parts.connectionMaker().attemptFailed(target, reason);
        }
    }

    private Optional<Target> recentlyLost(String address) {
        return Optional.ofNullable(parts.connectionMaker().targets().get(address))
                .filter(target -> target.isRecentlyLost(parts.loop().nanoTime()));
    }

    private void begin(MeshConnection connection) {
        live.add(connection);
        if (!connection.outbound()) {
            acceptor.watch(connection);
        }
        connection.start();
        if (stopped) {
            connection.close("router stopped");
        }
    }

    /** Called when a connection has been admitted, and when it has ended. */
    void progressed(MeshConnection connection) {
        acceptor.unwatch(connection);
        if (connection.isClosed()) {
            live.remove(connection);
        } else {
            pathsChanged();
            // Discovery's attempts at this peer are not wanted any more.
            parts.connectionMaker().refresh();
        }
    }
}
