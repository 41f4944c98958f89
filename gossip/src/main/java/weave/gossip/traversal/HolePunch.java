package weave.gossip.traversal;

import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import weave.core.peer.PeerName;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.Transport;
import weave.gossip.mesh.Wire;

/**
 * Opens one TCP connection through two NATs. One end, the primer, dials first, with a TTL that
 * takes its SYN through its own NAT but not to the other, which might reset it. The other end then
 * dials normally. In a second round the two swap roles.
 */
final class HolePunch {
    static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);

    private static final int TTL_MIN = 2;
    private static final int TTL_COUNT = 3;

    /** Receives a punched connection. */
    interface Listener {
        void punched(Wire wire, boolean isPrimer);
    }

    private final TraversalParts parts;
    private final PeerName peer;
    private final long id;
    private final InetSocketAddress local;
    private final InetSocketAddress remote;
    private final Listener listener;
    private Cancellable ownRound = () -> {};
    private Cancellable dialling = () -> {};
    private boolean isOver;

    HolePunch(
            TraversalParts parts,
            Proofs proofs,
            InetSocketAddress local,
            InetSocketAddress remote,
            Listener listener) {
        this.parts = parts;
        this.peer = proofs.peer();
        this.id = proofs.secret().id();
        this.local = local;
        this.remote = remote;
        this.listener = listener;
    }

    /**
     * The TTL for an attempt, counted from 0. It varies, because a NAT may be several hops away.
     */
    static int ttl(int attempt) {
        return TTL_MIN + attempt % TTL_COUNT;
    }

    /** Schedules the round in which this end is the primer. */
    void start(long delayNanos, int ttl) {
        long wait = delayNanos + (parts.precedes(peer) ? 0 : ROUND_NANOS);
        ownRound = parts.loop().schedule(wait, () -> dial(ttl));
    }

    /** The peer has primed its NAT. */
    void primed() {
        dial(0);
    }

    void cancel() {
        isOver = true;
        ownRound.cancel();
        dialling.cancel();
    }

    private void dial(int firstTtl) {
        if (isOver) {
            return;
        }
        boolean isPrimer = firstTtl > 0;
        Runnable sent = isPrimer ? () -> parts.send(peer, new Message.Primed(id)) : () -> {};
        Transport.DialHandler handler =
                parts.handler(
                        remote,
                        wire -> {
                            cancel();
                            listener.punched(wire, isPrimer);
                        });
        dialling.cancel();
        dialling = parts.connector().transport().punch(local, remote, firstTtl, sent, handler);
    }
}
