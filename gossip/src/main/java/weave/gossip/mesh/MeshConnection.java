package weave.gossip.mesh;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.core.overlay.OverlayException;
import weave.core.overlay.OverlayRequest;
import weave.core.overlay.OverlaySwitch;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipData;
import weave.gossip.channel.GossipException;
import weave.gossip.channel.GossipSlots;
import weave.gossip.topology.Peer;
import weave.gossip.wire.Features;
import weave.gossip.wire.IntroductionResult;
import weave.gossip.wire.ProtocolMessage;
import weave.gossip.wire.WireException;

/**
 * One TCP connection from its first byte to its end: it is introduced and admitted, its overlays
 * are prepared, it is added to our connections, and then messages and heartbeats go over it.
 * Whatever goes wrong ends this connection and nothing else; the reason is logged and kept for
 * status, and the other end never learns it.
 */
final class MeshConnection implements WireListener, MeshLink, GossipPeer {
    private static final Logger LOG = System.getLogger(MeshRouter.LOGGER);

    private final MeshParts parts;
    private final Wire wire;
    private final boolean outbound;

    /** {@code null} for an accepted connection. */
    private final Dial dial;

    /** {@code null} for an ordinary connection. */
    private final Arrangement arrangement;

    private final String remoteAddress;
    private final Connector connector;
    private final GossipSlots slots;
    private final Delayed drain;
    private final Deadline deadline;
    private final Introducer introducer;
    private final ReplacementNotice notice = new ReplacementNotice();

    private boolean closed;
    private Cancellable heartbeat = () -> {};
    private IntroductionResult.Done introduction;
    private Admission admission;
    private Authentication authentication;
    private Peer remotePeer;
    private long uid;
    private boolean trusted;
    private Set<String> deltaChannels = Set.of();
    private boolean weaved;
    private LiveConnection live;

    /**
     * @param dial how the connection was dialled; {@code null} if it was accepted
     * @param arrangement {@code null} for an ordinary connection
     */
    MeshConnection(
            MeshParts parts, Wire wire, Dial dial, Arrangement arrangement, Connector connector) {
        this.parts = parts;
        this.wire = wire;
        this.dial = dial;
        this.arrangement = arrangement;
        this.outbound = dial != null;
        this.remoteAddress = outbound ? dial.target() : AddressText.of(wire.remoteAddress());
        this.connector = connector;
        this.slots = new GossipSlots(new SlotOutput(parts.config().name(), this::send));
        this.drain = new Delayed(parts.loop(), 0, this::writable);
        this.deadline = new Deadline(parts.loop(), () -> close("i/o timeout"));
        this.introducer = new Introducer(parts, wire, outbound ? dial.attempt() : null, deadline);
    }

    /** Begins the introduction. */
    void start() {
        guarded(() -> {
            wire.start(this);
            introducer.start();
        });
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }

    @Override
    public boolean outbound() {
        return outbound;
    }

    @Override
    public boolean isToTarget() {
        return outbound && arrangement == null;
    }

    PathKind path() {
        return arrangement == null ? PathKind.ORDINARY : arrangement.kind();
    }

    @Override
    public PeerName remoteName() {
        return remotePeer == null ? PeerName.NONE : remotePeer.name();
    }

    @Override
    public PeerName announcedName() {
        return introduction == null ? PeerName.NONE : introduction.remote().name();
    }

    @Override
    public boolean takesDeltas(String channel) {
        return deltaChannels.contains(channel);
    }

    /** The peer at the other end; {@code null} before admission. */
    Peer remotePeer() {
        return remotePeer;
    }

    /** The IP address of the other end. */
    String remoteHost() {
        return AddressText.hostOf(remoteAddress);
    }

    InetAddress localHost() {
        return wire.localAddress().getAddress();
    }

    /** The UID that the other end has announced, which its record may not have yet. */
    long remoteUid() {
        return introduction.remote().uid();
    }

    /** Whether the other end checks for clones, and responds to challenges. */
    boolean verifies() {
        return admission.verifies();
    }

    ReplacementNotice notice() {
        return notice;
    }

    boolean isAcknowledged(long withinNanos) {
        return wire.isAcknowledged(withinNanos);
    }

    boolean isClosed() {
        return closed;
    }

    /**
     * A number that is the same at both ends. It decides which of two connections to one peer
     * stays.
     */
    long uid() {
        return uid;
    }

    /** Whether the peer announces features that only weaved has. */
    boolean isWeaved() {
        return weaved;
    }

    /** Whether frames go in clear because both ends trust the network between them. */
    boolean trusted() {
        return trusted;
    }

    /** {@code null} before the introduction is complete. */
    Authentication authentication() {
        return authentication;
    }

    /** Proves a new password or key, and ends a connection that is no longer admitted. */
    void credentialsChanged() {
        guarded(() -> {
            authentication.prove(this::send, false);
            requireAuthentication();
        });
    }

    boolean isEstablished() {
        return live != null && live.isEstablished();
    }

    @Override
    public boolean isInterrupted() {
        return live != null && live.isInterrupted();
    }

    void repeatHeartbeat() {
        guarded(live.overlays()::repeatHeartbeat);
    }

    long roundTripMicros() {
        return wire.roundTripMicros();
    }

    /** {@code null} before admission. */
    LiveConnection live() {
        return live;
    }

    void log(String text) {
        String who = remotePeer == null ? "" : "|" + remotePeer;
        LOG.log(Level.INFO, "->[" + remoteAddress + who + "]: " + text);
    }

    /** Ends the connection. Idempotent. */
    void close(String reason) {
        close(reason, CloseCause.ORDINARY);
    }

    @Override
    public void received(byte[] chunk) {
        guarded(() -> {
            if (introduction != null) {
                introduction.decoder().feed(ByteBuffer.wrap(chunk));
            } else {
                Optional<IntroductionResult.Done> done = introducer.receive(chunk);
                if (done.isPresent()) {
                    introduced(done.get());
                } else if (introducer.isLong()) {
                    connector.acceptor().allowLongHandshake(this);
                }
            }
            if (introduction != null) {
                readMessages();
            }
        });
    }

    @Override
    public void writable() {
        guarded(() -> slots.drain(() -> !closed && wire.writable()));
    }

    @Override
    public void closed(String reason) {
        guarded(() -> {
            throw admission == null
                    ? introducer.ended(reason)
                    : admission.refusal().orElseGet(() -> new MeshException(reason));
        });
    }

    @Override
    public void send(ProtocolMessage message) {
        if (closed) {
            return;
        }
        try {
            wire.write(introduction.encoder().encode(message));
        } catch (WireException tooLarge) {
            log("cannot send: " + tooLarge.getMessage());
        }
    }

    @Override
    public void gossip(String channel, GossipData data) {
        slots.gossip(channel, data);
        drain.request();
    }

    @Override
    public void broadcast(String channel, PeerName source, GossipData data) {
        slots.broadcast(channel, source, data);
        drain.request();
    }

    private void introduced(IntroductionResult.Done done) throws MeshException, WireException {
        introduction = done;
        if (arrangement != null && !arrangement.peer().equals(done.remote().name())) {
            throw new MeshException("expected " + arrangement.peer() + " on this connection");
        }
        UnderlayFeature.require(wire.remoteAddress().getAddress(), done.remote());
        authentication = introducer.authentication(done, this::send);
        requireAuthentication();
        if (!outbound) {
            parts.connectionMaker().authenticated(remoteHost());
        }
        deadline.set(parts.times().readTimeout());
        notice.send(this, done.remote(), connector.reconnector());
        admission = new Admission(parts, this, done.remote(), held -> guarded(() -> join(held)));
        admission.start(introducer.announced());
    }

    /**
     * Adds an admitted connection to the mesh, unless it is a duplicate or exceeds the limit.
     *
     * @param held the messages that arrived before admission
     */
    private void join(List<ProtocolMessage> held)
            throws MeshException, WireException, GossipException {
        Features remote = introduction.remote();
        requireAuthentication();
        uid = introducer.connectionUid(remote);
        trusted = introducer.trusted(remote);
        deltaChannels = introducer.deltaChannels(remote);
        weaved = remote.areOfWeaved();
        notice.receive(held);
        boolean isExpected = !outbound || connector.reconnector().isReplacing(remote.name());
        remotePeer = parts.localPeer().acquire(remote, isExpected || dial.mayIntroduce());
        boolean restarted = remotePeer.uid() != remote.uid();
        log("connection ready; using protocol version " + introduction.version());
        prepareOverlays(remote, introduction.sessionKey());
        Optional<String> refusal = parts.localPeer().add(this, restarted);
        if (refusal.isPresent()) {
            throw new MeshException(refusal.get());
        }
        parts.claim().joined(this);
        parts.handovers().added(this);
        connector.progressed(this);
        live.overlays().confirm();
        authentication.prove(this::send, true);
        heartbeat = parts.loop().schedule(parts.times().heartbeatInterval(), this::beat);
        deadline.set(parts.times().readTimeout());
        for (ProtocolMessage message : held) {
            if (!closed) {
                handle(message);
            }
        }
    }

    private void requireAuthentication() throws MeshException {
        if (!authentication.isValid()) {
            if (remotePeer != null) {
                parts.connectionMaker().expel(remotePeer.name());
            }
            throw authentication.reject();
        }
        if (authentication.needsRedial()) {
            throw new MeshException("this host has become a member; reconnecting");
        }
    }

    private void prepareOverlays(Features remote, byte[] sessionKey) throws MeshException {
        OverlayRequest request =
                new OverlayRequest(
                        remote.name(),
                        remote.nickName(),
                        uid,
                        outbound,
                        wire.localAddress(),
                        wire.remoteAddress(),
                        trusted ? null : sessionKey,
                        remote.toMap(),
                        arrangement == null ? null : arrangement.udpAddress());
        try {
            live = new LiveConnection(parts, this, wire, request, connector.reconnector());
        } catch (OverlayException e) {
            throw new MeshException(e.getMessage());
        } finally {
            wipe(sessionKey);
        }
    }

    /**
     * Wipes the session key, from which every key of the connection could be derived. By now
     * everybody has derived what they need.
     */
    private static void wipe(byte[] sessionKey) {
        if (sessionKey != null) {
            Arrays.fill(sessionKey, (byte) 0);
        }
    }

    private void readMessages() throws MeshException, WireException, GossipException {
        while (!closed) {
            ProtocolMessage message = introducer.nextMessage(introduction);
            if (message == null) {
                return;
            }
            if (live == null) {
                // A change of the credentials reaches only the connections in the mesh.
                requireAuthentication();
            }
            if (authentication.takesAtOnce(message) || !admission.intercepts(message)) {
                handle(message);
            }
            if (!closed) {
                deadline.set(parts.times().readTimeout());
            }
        }
    }

    private void handle(ProtocolMessage message)
            throws MeshException, WireException, GossipException {
        switch (message.tag()) {
            case ProtocolMessage.HEARTBEAT, ProtocolMessage.REPLACES -> {}
            case ProtocolMessage.GOSSIP,
                    ProtocolMessage.GOSSIP_UNICAST,
                    ProtocolMessage.GOSSIP_BROADCAST ->
                    parts.gossiper().receive(message, this);
            case ProtocolMessage.HANDOVER -> parts.handovers().announcedBy(this);
            case ProtocolMessage.NO_TAG -> log("ignoring blank message");
            default -> {
                if (OverlaySwitch.isControl(message.tag())) {
                    live.overlays().control(message.tag(), message.payload());
                } else if (authentication.takes(message)) {
                    authentication.receive(message, remoteHost());
                    requireAuthentication();
                    if (live != null) {
                        authentication.prove(this::send, false);
                    }
                } else {
                    log("ignoring unknown protocol tag: " + message.tag());
                }
            }
        }
    }

    private void beat() {
        guarded(() -> {
            send(ProtocolMessage.heartbeat());
            heartbeat = parts.loop().schedule(parts.times().heartbeatInterval(), this::beat);
        });
    }

    /** Runs something that the network has set off; what it throws ends this connection only. */
    void guarded(Step step) {
        if (closed) {
            return;
        }
        try {
            step.run();
        } catch (MeshException e) {
            close(e.getMessage(), e.closeCause());
        } catch (WireException e) {
            close(e.getMessage(), CloseCause.ofWireFailure(e.isPasswordMismatch()));
        } catch (GossipException e) {
            close(e.getMessage());
        } catch (RuntimeException | AssertionError | StackOverflowError bug) {
            LOG.log(Level.ERROR, "->[" + remoteAddress + "]: unexpected " + bug.getClass(), bug);
            close("unexpected " + bug);
        }
    }

    void close(String reason, CloseCause cause) {
        if (closed) {
            return;
        }
        closed = true;
        log(cause.describe(reason, live == null, parts.members().question(parts.keyring().get())));
        wire.close();
        deadline.cancel();
        heartbeat.cancel();
        drain.cancel();
        if (admission != null) {
            admission.closed();
        }
        if (authentication != null) {
            authentication.session().close();
        }
        if (introduction != null) {
            wipe(introduction.sessionKey());
        }
        try {
            if (live != null) {
                live.stop();
            }
        } finally {
            forget(reason, parts.handovers().ended(this, cause));
        }
    }

    /**
     * Removes the connection from everywhere. That must happen whatever went wrong before: a
     * neighbour that has ended but is still listed would never be dialled again.
     */
    private void forget(String reason, CloseCause cause) {
        if (remotePeer != null) {
            parts.localPeer().remove(this);
        }
        connector.progressed(this);
        boolean isRefused = outbound && introduction == null && cause == CloseCause.PASSWORD;
        if (!isRefused || !dial.retry(introducer.isRemoteUnencrypted())) {
            parts.connectionMaker().terminated(this, reason, cause);
        }
    }

    interface Step {
        void run() throws MeshException, WireException, GossipException;
    }
}
