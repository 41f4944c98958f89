package weave.gossip.traversal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import weave.core.peer.PeerName;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.Wire;

/**
 * Proves on a new TCP connection that both ends know an attempt's secret. Nothing else is sent
 * before that, because the other end may be a stranger with the same private address. A connection
 * whose proof fails is closed.
 */
record Proofs(ControlLoop loop, Secret secret, PeerName self, PeerName peer) {
    /** A mesh header begins with a lower-case letter. */
    static final byte FIRST_BYTE = 'W';

    static final int LENGTH = 40;
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final byte[] MAGIC = "WEAVED/1".getBytes(StandardCharsets.US_ASCII);
    private static final String REPLY = " reply";

    /** The dialler's part: sends its proof, and checks the reply. */
    void call(Wire dialled, String label, Consumer<Wire> onProved) {
        dialled.write(preamble(label, self));
        check(dialled, preamble(label + REPLY, peer), onProved);
    }

    /** The acceptor's part: replies to the first connection that brings the peer's proof. */
    Cancellable invite(
            Invitations invitations,
            String label,
            Predicate<Wire> mayUse,
            Consumer<Wire> onProved) {
        return invitations.expect(
                preamble(label, peer),
                mayUse,
                wire -> {
                    wire.write(preamble(label + REPLY, self));
                    onProved.accept(wire);
                });
    }

    /**
     * The exchange on a punched connection, which both ends have dialled.
     *
     * @param beforeProof runs just before this end sends its proof
     */
    void exchange(
            Wire punched,
            String label,
            boolean isFirst,
            Runnable beforeProof,
            Consumer<Wire> onProved) {
        Runnable prove =
                () -> {
                    beforeProof.run();
                    punched.write(preamble(label, self));
                };
        if (isFirst) {
            prove.run();
        }
        check(
                punched,
                preamble(label, peer),
                wire -> {
                    if (!isFirst) {
                        prove.run();
                    }
                    onProved.accept(wire);
                });
    }

    private void check(Wire unproved, byte[] expected, Consumer<Wire> onProved) {
        PreambleWire wire = new PreambleWire(unproved, loop);
        wire.await(
                LENGTH,
                TIMEOUT_NANOS,
                hasArrived -> {
                    if (hasArrived && MessageDigest.isEqual(expected, wire.take(LENGTH))) {
                        onProved.accept(wire);
                    } else {
                        wire.close();
                    }
                });
    }

    private byte[] preamble(String label, PeerName speaker) {
        return ByteBuffer.allocate(LENGTH).put(MAGIC).put(secret.proof(label, speaker)).array();
    }
}
