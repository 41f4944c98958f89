package weave.gossip.traversal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import weave.core.peer.PeerName;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.LiveConnection;
import weave.gossip.mesh.PathKind;
import weave.gossip.topology.Peer;
import weave.gossip.topology.Peers;

/**
 * Decides when to attempt a connection to a peer that discovery does not reach. Only a host that is
 * behind a NAT or advertises an address starts attempts; every host answers them.
 */
final class DirectPaths {
    /** Time for discovery to connect first, and for the neighbour to receive a UDP heartbeat. */
    private static final long FIRST_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(700);

    private static final long RETRY_FIRST_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long RETRY_MAX_NANOS = TimeUnit.MINUTES.toNanos(6);
    private static final int DOUBLINGS_MAX = 8;
    private static final int OFFERS_MAX = 16;
    private static final int ATTEMPTS_MAX = 64;

    /** What is known about one incarnation of a peer. */
    private static final class Progress {
        final long uid;
        long dueNanos;
        int failures;
        String reason = "";

        /** The connection for which a private path has been sought; it is sought once. */
        long upgradedUid;

        Progress(long uid, long dueNanos) {
            this.uid = uid;
            this.dueNanos = dueNanos;
        }
    }

    private final TraversalParts parts;
    private final CandidateGatherer gatherer;
    private final Map<PeerName, Progress> progress = new HashMap<>();
    private final Map<PeerName, ConnectAttempt> attempts = new HashMap<>();
    private Cancellable timer = () -> {};

    DirectPaths(TraversalParts parts) {
        this.parts = parts;
        this.gatherer = new CandidateGatherer(parts);
    }

    /** Starts the attempts that are due, and sets a timer for the next. */
    void evaluate() {
        timer.cancel();
        attempts.values().forEach(ConnectAttempt::meshChanged);
        Peers peers = parts.mesh().peers();
        progress.entrySet()
                .removeIf(entry ->
                        peers.find(entry.getKey())
                                .filter(peer -> peer.uid() == entry.getValue().uid)
                                .isEmpty());
        progress.forEach(this::resetIfConnected);
        boolean offers =
                !parts.host().advertisedAddresses().isEmpty()
                        || Reflection.all(parts).stream().anyMatch(Reflection::isTranslated);
        if (!offers) {
            return;
        }
        long wait = Long.MAX_VALUE;
        for (Peer peer : List.copyOf(peers.all())) {
            if (peer != peers.self() && !attempts.containsKey(peer.name())) {
                wait = Math.min(wait, consider(peer));
            }
        }
        if (wait < Long.MAX_VALUE) {
            timer = parts.loop().schedule(wait, this::evaluate);
        }
    }

    void receive(PeerName source, Message message) {
        Optional<ConnectAttempt> attempt = Optional.ofNullable(attempts.get(source));
        switch (message) {
            case Message.Observation observation -> gatherer.observed(source, observation);
            case Message.Offer offer -> answer(source, offer);
            case Message.Answer answer -> attempt.ifPresent(one -> one.answered(answer));
            case Message.Primed primed -> attempt.ifPresent(one -> one.primed(primed));
            default -> {}
        }
    }

    /** Why the last attempt failed; empty for a neighbour, and before any has ended. */
    Optional<String> whyRelayed(PeerName peer) {
        return Optional.ofNullable(progress.get(peer))
                .filter(_ -> parts.connector().connectionTo(peer).isEmpty())
                .map(known -> known.reason)
                .filter(reason -> !reason.isEmpty());
    }

    private void resetIfConnected(PeerName peer, Progress known) {
        if (parts.connector().connectionTo(peer).isPresent()) {
            known.failures = 0;
            known.reason = "";
            known.dueNanos = parts.loop().nanoTime() + FIRST_DELAY_NANOS;
        }
    }

    /** Returns the nanoseconds until an attempt is due, or {@link Long#MAX_VALUE}. */
    private long consider(Peer peer) {
        Progress known = progressOf(peer);
        Optional<LiveConnection> present = parts.connector().connectionTo(peer.name());
        // The end of an attempt evaluates again.
        if (attempts.size() >= OFFERS_MAX) {
            return Long.MAX_VALUE;
        }
        if (present.isPresent()) {
            if (known.upgradedUid != present.get().uid() && isTranslated(present.get())) {
                known.upgradedUid = present.get().uid();
                if (mayUpgrade(present.get())) {
                    offer(peer.name(), known, true);
                }
            }
            return Long.MAX_VALUE;
        }
        long wait = known.dueNanos - parts.loop().nanoTime();
        if (wait <= 0 && parts.connector().hasRoom()) {
            offer(peer.name(), known, false);
        }
        return wait > 0 ? wait : Long.MAX_VALUE;
    }

    private Progress progressOf(Peer peer) {
        long due = parts.loop().nanoTime() + FIRST_DELAY_NANOS;
        return progress.computeIfAbsent(peer.name(), _ -> new Progress(peer.uid(), due));
    }

    private static boolean isTranslated(LiveConnection connection) {
        return Reflection.of(connection).filter(Reflection::isTranslated).isPresent();
    }

    /** An address that the operator has chosen stays in use. */
    private boolean mayUpgrade(LiveConnection connection) {
        return connection.isWeaved()
                && connection.path() == PathKind.ORDINARY
                && !parts.connector().isDirectPeer(connection.remoteName());
    }

    private void offer(PeerName peer, Progress known, boolean isUpgrade) {
        Secret secret = Secret.generate(parts.random());
        begin(peer, known, secret, HolePunch.ttl(known.failures), isUpgrade).offer(gatherer);
    }

    private void answer(PeerName source, Message.Offer offer) {
        Optional<Peer> peer =
                parts.mesh()
                        .peers()
                        .find(source)
                        .filter(_ -> parts.mesh().routes().nextHopAll(source).isPresent());
        ConnectAttempt running = attempts.get(source);
        if (running != null && running.repeats(offer)) {
            return;
        }
        if (!offer.isUpgrade()) {
            parts.connector().connectionTo(source).ifPresent(LiveConnection::verify);
        }
        // Of two offers that cross, the one from the lower name stands.
        boolean isOutranked = running != null && running.awaitsAnswer() && parts.precedes(source);
        boolean isWelcome =
                offer.isUpgrade()
                        ? parts.connector()
                                .connectionTo(source)
                                .filter(this::mayUpgrade)
                                .isPresent()
                        : parts.connector().hasRoom();
        if (peer.isEmpty() || isOutranked || !isWelcome || attempts.size() >= ATTEMPTS_MAX) {
            return;
        }
        if (running != null) {
            running.cancel();
        }
        begin(source, progressOf(peer.get()), offer.secret(), offer.ttl(), offer.isUpgrade())
                .answer(gatherer, offer.candidates());
    }

    private ConnectAttempt begin(
            PeerName peer, Progress known, Secret secret, int ttl, boolean isUpgrade) {
        Consumer<String> onEnd = reason -> ended(peer, known, isUpgrade, reason);
        ConnectAttempt attempt =
                new ConnectAttempt(parts, parts.proofs(secret, peer), ttl, isUpgrade, onEnd);
        attempts.put(peer, attempt);
        return attempt;
    }

    private void ended(PeerName peer, Progress known, boolean isUpgrade, String reason) {
        attempts.remove(peer);
        if (!isUpgrade && parts.connector().connectionTo(peer).isEmpty()) {
            if (!reason.equals(known.reason)) {
                parts.log(peer, "no direct connection: " + reason);
            }
            long pause = RETRY_FIRST_NANOS << Math.min(known.failures, DOUBLINGS_MAX);
            known.dueNanos = parts.loop().nanoTime() + Math.min(pause, RETRY_MAX_NANOS);
            known.failures++;
            known.reason = reason;
        }
        evaluate();
    }
}
