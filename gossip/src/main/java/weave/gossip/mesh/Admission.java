package weave.gossip.mesh;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import weave.core.peer.PeerName;
import weave.gossip.topology.Peer;
import weave.gossip.wire.Features;
import weave.gossip.wire.IdentityMessage;
import weave.gossip.wire.Incarnation;
import weave.gossip.wire.Incarnation.Standing;
import weave.gossip.wire.ProtocolMessage;
import weave.gossip.wire.WireException;

/**
 * Keeps one connection out of the mesh until neither end is the clone of a running peer. If the
 * mesh knows the remote name under another UID, that incarnation is challenged first. Until both
 * ends have admitted each other, the connection changes no record and its messages are held back.
 */
final class Admission {
    /** The number of challenges sent within {@link MeshTimes#challengeTimeout()}. */
    private static final int CHALLENGES_MAX = 25;

    /**
     * Further challenges, at short intervals, for an announced successor. The first is lost if a
     * neighbour relays it to the predecessor, whose connections are just closing.
     */
    private static final int EARLY_CHALLENGES_MAX = 20;

    /** The memory charged for a held message in addition to its payload. */
    private static final int MESSAGE_OVERHEAD = 64;

    /** The age assumed for a host with our name that announces none. */
    private static final long ASSUMED_AGE_MILLIS = MINUTES.toMillis(1);

    private enum State {
        /** We have no objection; the other end has not admitted us yet. */
        WAITING,
        VERIFYING,
        /** The other end is a clone. It closes the connection once it has read the reason. */
        REFUSING,
        ADMITTED,
        CLOSED
    }

    private final MeshParts parts;
    private final MeshConnection connection;
    private final Features remote;
    private final boolean verifies;
    private final Incarnation candidate;
    private final long startNanos;
    private final Consumer<List<ProtocolMessage>> onAdmitted;
    private final List<ProtocolMessage> held = new ArrayList<>();

    private State state = State.WAITING;
    private Cancellable timer = () -> {};
    private long heldBytes;
    private int unanswered;
    private int earlyChallenges;
    private boolean admitSent;
    private boolean admitReceived;

    /**
     * @param onAdmitted adds the connection to the mesh, and handles the messages held back
     */
    Admission(
            MeshParts parts,
            MeshConnection connection,
            Features remote,
            Consumer<List<ProtocolMessage>> onAdmitted)
            throws WireException {
        Optional<Incarnation> announced = Incarnation.of(remote);
        this.parts = parts;
        this.connection = connection;
        this.remote = remote;
        this.verifies = announced.isPresent();
        this.candidate = announced.orElse(new Incarnation(remote.uid(), Standing.ALONE, 0));
        this.startNanos = parts.loop().nanoTime();
        this.onAdmitted = onAdmitted;
        this.admitReceived = !verifies;
    }

    /**
     * Begins the check.
     *
     * @param announced our incarnation as the other end has received it
     * @throws MeshException if the other end has our own name
     */
    void start(Incarnation announced) throws MeshException {
        if (remote.name().equals(parts.peers().self().name())) {
            throw collide(announced);
        }
        if (parts.identity().mayHaveRival(remote, verifies)) {
            verify();
        } else {
            proceed();
        }
    }

    /** Whether the other end takes identity messages. */
    boolean verifies() {
        return verifies;
    }

    boolean isOf(PeerName name, long uid) {
        return remote.name().equals(name) && remote.uid() == uid;
    }

    /** Takes a received message unless the connection may handle it now; returns whether it did. */
    boolean intercepts(ProtocolMessage message) throws MeshException, WireException {
        if (verifies && message.tag() == ProtocolMessage.IDENTITY) {
            receive(IdentityMessage.decode(message.payload()));
            return true;
        }
        if (state == State.WAITING || state == State.VERIFYING) {
            heldBytes += MESSAGE_OVERHEAD + message.payload().length;
            if (heldBytes > Wire.PENDING_MAX) {
                throw new MeshException("too much data before admission");
            }
            held.add(message);
        }
        return state != State.ADMITTED;
    }

    /** The incumbent has responded. A late response removes a clone that was admitted meanwhile. */
    void refuse(IdentityMessage.Alive alive) {
        if (state == State.REFUSING || state == State.CLOSED) {
            return;
        }
        parts.claim().sawClone(remoteHost());
        enter(State.REFUSING);
        if (verifies) {
            // Closing resets the connection, which could discard the message.
            send(alive);
            timer = parts.loop().schedule(parts.times().challengeTimeout(), this::closeRefused);
        } else {
            closeRefused();
        }
    }

    /** The route of the challenge has led to no other incarnation. */
    void absent() {
        if (state == State.VERIFYING && parts.identity().rivalConnection(remote).isEmpty()) {
            verified();
        }
    }

    /** The incumbent is slow, not gone. The wait ends at the latest with its connection. */
    void delivered() {
        unanswered = 0;
    }

    /** The failure to report when the other end closes a connection that we are refusing. */
    Optional<MeshException> refusal() {
        return state == State.REFUSING
                ? Optional.of(new MeshException(refusalReason(), CloseCause.CLONE))
                : Optional.empty();
    }

    void closed() {
        enter(State.CLOSED);
        parts.identity().forget(this);
        parts.claim().verifiedBy(this, false);
    }

    /** Settles a direct contact. Both ends compare the same two announcements, so they agree. */
    private MeshException collide(Incarnation announced) {
        Peer self = parts.peers().self();
        if (remote.uid() == self.uid()) {
            return new MeshException("cannot connect to ourself", CloseCause.SELF);
        }
        Incarnation rival = verifies ? candidate : candidate.olderBy(ASSUMED_AGE_MILLIS);
        if (!rival.outranks(announced)) {
            parts.claim().sawClone(remoteHost());
        } else if (parts.claim().incarnation().standing() == announced.standing()) {
            parts.claim().yieldTo(connection.remoteHost());
        }
        String both = self + "\" and remote \"" + remote.name() + "(" + remote.nickName() + ")";
        return new MeshException(
                "local \"" + both + "\" peer names collision", CloseCause.NAME_COLLISION);
    }

    private void receive(IdentityMessage message) throws MeshException {
        switch (message) {
            case IdentityMessage.Verifying _ -> {
                admitReceived = false;
                parts.claim().verifiedBy(this, true);
            }
            case IdentityMessage.Admit _ -> {
                admitReceived = true;
                parts.claim().verifiedBy(this, false);
                proceed();
            }
            case IdentityMessage.Alive alive -> {
                parts.claim().answered(alive);
                var incumbent = new IdentityStatus.Host(alive.name(), alive.address());
                throw new MeshException(NameClaim.collision(incumbent), CloseCause.CLONE);
            }
            default -> throw new MeshException("unexpected identity message");
        }
    }

    private void verify() {
        enter(State.VERIFYING);
        unanswered = 0;
        admitSent = false;
        send(new IdentityMessage.Verifying());
        challenge();
    }

    /** Counts challenges instead of time, so that a stall of this host does not end the wait. */
    private void challenge() {
        boolean isEarly =
                parts.handovers().awaits(remote.name()) && earlyChallenges++ < EARLY_CHALLENGES_MAX;
        if (!parts.identity().mayHaveRival(remote, verifies)) {
            verified();
        } else if (!isEarly && unanswered++ == CHALLENGES_MAX) {
            parts.identity()
                    .rivalConnection(remote)
                    .ifPresent(silent -> silent.close("no response, and the peer has restarted"));
            verified();
        } else {
            long interval =
                    isEarly
                            ? parts.times().expeditedRetry()
                            : parts.times().challengeTimeout() / CHALLENGES_MAX;
            timer = parts.loop().schedule(interval, this::challenge);
            long waited = NANOSECONDS.toMillis(parts.loop().nanoTime() - startNanos);
            parts.identity()
                    .challenge(
                            this,
                            remote.name(),
                            candidate.olderBy(waited),
                            connection.remoteHost());
        }
    }

    private void verified() {
        enter(State.WAITING);
        proceed();
    }

    private void proceed() {
        if (state != State.WAITING) {
            return;
        }
        if (parts.identity().rivalConnection(remote).isPresent()) {
            // Another incarnation has become our neighbour while this one waited.
            verify();
            return;
        }
        Optional<String> exclusion = parts.claim().exclusion();
        if (exclusion.isEmpty() && !admitSent) {
            admitSent = true;
            send(new IdentityMessage.Admit());
        }
        if (!admitReceived || state != State.WAITING) {
            return;
        }
        if (exclusion.isPresent()) {
            // A peer that does not verify may drop the incumbent on each attempt, so back off.
            connection.close(exclusion.get(), verifies ? CloseCause.CLONE : CloseCause.ORDINARY);
        } else {
            List<ProtocolMessage> messages = List.copyOf(held);
            held.clear();
            enter(State.ADMITTED);
            onAdmitted.accept(messages);
        }
    }

    private void enter(State next) {
        timer.cancel();
        state = next;
    }

    private void closeRefused() {
        connection.close(refusalReason(), CloseCause.CLONE);
    }

    private String refusalReason() {
        return NameClaim.refusal(remoteHost());
    }

    private IdentityStatus.Host remoteHost() {
        return new IdentityStatus.Host(remote.name(), connection.remoteHost());
    }

    private void send(IdentityMessage message) {
        if (verifies) {
            connection.send(new ProtocolMessage(ProtocolMessage.IDENTITY, message.encode()));
        }
    }
}
