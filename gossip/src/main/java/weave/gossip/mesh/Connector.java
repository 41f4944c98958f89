package weave.gossip.mesh;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import weave.core.peer.PeerName;

/**
 * Turns accepted, dialled and arranged TCP connections into mesh connections. Its public methods
 * are what NAT traversal needs of the mesh. Used on the control loop.
 */
public final class Connector {
    private static final Logger LOG = System.getLogger(MeshRouter.LOGGER);

    private final MeshParts parts;
    private final Transport transport;
    private final Neighbours neighbours;
    private final Acceptor acceptor;
    private final Set<MeshConnection> live = new HashSet<>();

    /** For peers that refused a password on an arranged connection, the one to try next. */
    private final Map<PeerName, PasswordAttempt> nextPasswords = new HashMap<>();

    private BiConsumer<Wire, Consumer<Wire>> screen = (wire, ordinary) -> ordinary.accept(wire);
    private Function<PeerName, Optional<String>> relayReasons = _ -> Optional.empty();
    private boolean stopped;

    Connector(MeshParts parts, Transport transport, Neighbours neighbours) {
        this.parts = parts;
        this.transport = transport;
        this.neighbours = neighbours;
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

    /** Sets the listener for changes of the topology and of this host's connections. */
    public void onChange(Runnable listener) {
        parts.connectionMaker().onChange(listener);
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
                next == null ? PasswordAttempt.first(parts.keyring().get()) : next,
                later -> nextPasswords.put(peer, later.attempt()));
    }

    Acceptor acceptor() {
        return acceptor;
    }

    void dial(String target, InetSocketAddress address, boolean mayIntroduce) {
        PasswordAttempt first = PasswordAttempt.first(parts.keyring().get());
        dial(new Dial(target, address, mayIntroduce, first, this::redial));
    }

    /** Closes the port and ends every connection. */
    void stop() {
        stopped = true;
        acceptor.stop();
        List.copyOf(live).forEach(connection -> connection.close("router stopped"));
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
        boolean isPrompt = recentlyLost(target).isPresent();
        LOG.log(isPrompt ? Level.DEBUG : Level.INFO, "->[" + target + "] attempting connection");
        Transport.DialHandler handler =
                new Transport.DialHandler() {
                    @Override
                    public void connected(Wire wire) {
                        begin(new MeshConnection(parts, wire, dial, null, Connector.this));
                    }

                    @Override
                    public void failed(String reason) {
                        String network = AddressText.isIpv6(target) ? "tcp6" : "tcp4";
                        attemptFailed(target, "dial " + network + " " + target + ": " + reason);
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
        }
    }
}
