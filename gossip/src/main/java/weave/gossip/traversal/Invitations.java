package weave.gossip.traversal;

import java.security.MessageDigest;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.Wire;

/**
 * Tells invited connections to the mesh port from ordinary ones, by their first bytes. While no
 * invitation is open, every connection is ordinary and is not delayed.
 */
final class Invitations {
    private final ControlLoop loop;
    private final Set<Invitation> open = new LinkedHashSet<>();

    /** Compared by identity. */
    private static final class Invitation {
        final byte[] preamble;
        final Predicate<Wire> mayUse;
        final Consumer<Wire> onCall;

        Invitation(byte[] preamble, Predicate<Wire> mayUse, Consumer<Wire> onCall) {
            this.preamble = preamble;
            this.mayUse = mayUse;
            this.onCall = onCall;
        }
    }

    Invitations(ControlLoop loop) {
        this.loop = loop;
    }

    /** Passes on the first connection that begins with {@code preamble} and may use it. */
    Cancellable expect(byte[] preamble, Predicate<Wire> mayUse, Consumer<Wire> onCall) {
        Invitation invitation = new Invitation(preamble, mayUse, onCall);
        open.add(invitation);
        return () -> open.remove(invitation);
    }

    void screen(Wire accepted, Consumer<Wire> ordinary) {
        if (open.isEmpty()) {
            ordinary.accept(accepted);
            return;
        }
        PreambleWire wire = new PreambleWire(accepted, loop);
        wire.await(
                1,
                Proofs.TIMEOUT_NANOS,
                hasArrived -> {
                    if (hasArrived && wire.first() == Proofs.FIRST_BYTE) {
                        wire.await(Proofs.LENGTH, Proofs.TIMEOUT_NANOS, all -> match(wire, all));
                    } else {
                        ordinary.accept(wire);
                    }
                });
    }

    private void match(PreambleWire wire, boolean isComplete) {
        byte[] preamble = isComplete ? wire.take(Proofs.LENGTH) : new byte[0];
        for (Invitation invitation : open) {
            if (MessageDigest.isEqual(invitation.preamble, preamble)
                    && invitation.mayUse.test(wire)) {
                open.remove(invitation);
                invitation.onCall.accept(wire);
                return;
            }
        }
        wire.close();
    }
}
