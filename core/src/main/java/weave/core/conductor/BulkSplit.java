package weave.core.conductor;

import java.util.Optional;
import weave.core.bulk.BulkTable;
import weave.core.bulk.EncryptedDatapath;
import weave.core.bulk.FlowMover;
import weave.core.control.ForwardingSnapshot;
import weave.core.control.ForwardingTable;
import weave.core.sleeve.link.DeliveryWatch;

/**
 * Connects a {@link FlowMover} to the two overlays of one encrypted connection. Used on the
 * conductor's thread.
 */
final class BulkSplit implements FlowMover.Actions {
    private final ConductedFastPath esp;
    private final Conductor conductor;
    private final ForwardingTable routes;
    private final EncryptedDatapath settings;
    private final Optional<String> refusal;
    private final FlowMover mover;

    /** {@code null} unless the traffic is split. */
    private ConductedConnection sleeve;

    /**
     * @param refusal why no flow of this connection ever moves
     */
    BulkSplit(
            ConductedFastPath esp,
            Conductor conductor,
            ForwardingTable routes,
            BulkTable table,
            EncryptedDatapath settings,
            Optional<String> refusal) {
        this.esp = esp;
        this.conductor = conductor;
        this.routes = routes;
        this.settings = settings;
        this.refusal = refusal;
        mover = new FlowMover(table, this, System.nanoTime());
    }

    FlowMover mover() {
        return mover;
    }

    /** Flows to other peers stay in ESP, because a relay forwards those in its kernel. */
    @Override
    public int shortId() {
        ForwardingSnapshot snapshot = routes.currentAcquire();
        long peer = esp.path().remotePeer();
        int shortId = snapshot.shortId(peer);
        boolean isDirect =
                esp.path().carries()
                        && shortId != ForwardingSnapshot.NO_SHORT_ID
                        && snapshot.principal(shortId) == peer
                        && snapshot.nextHop(peer) == peer;
        return isDirect ? shortId : ForwardingSnapshot.NO_SHORT_ID;
    }

    @Override
    public double threshold() {
        return settings.thresholdAt(esp.limit().mtu());
    }

    @Override
    public Optional<String> obstacle() {
        if (refusal.isPresent()) {
            return refusal;
        }
        ConductedConnection found = conductor.sleeveBeside(esp).orElse(null);
        if (found == null) {
            return Optional.of("sleeve is not established");
        }
        if (!found.hasEchoes()) {
            return Optional.of("the peer does not respond to echoes");
        }
        if (found.usesTunnel()) {
            return Optional.of("sleeve uses a TCP tunnel");
        }
        int limit = found.sleeve().path().provenLimit();
        int needed = esp.limit().mtu();
        return limit < needed
                ? Optional.of("sleeve's MTU is " + limit + ", below " + needed)
                : Optional.empty();
    }

    @Override
    public void share(boolean isShared) {
        if (isShared) {
            sleeve = conductor.sleeveBeside(esp).orElseThrow();
            sleeve.carryBulk(() -> mover.echoReturned(System.nanoTime()));
        } else {
            sleeve.carryBulk(null);
            sleeve = null;
        }
    }

    @Override
    public void sendEcho() {
        sleeve.sendSpecial(DeliveryWatch.ECHO_REQUEST_LENGTH);
        sleeve.updateLanes();
    }
}
