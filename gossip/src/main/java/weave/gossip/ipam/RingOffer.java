package weave.gossip.ipam;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.ControlLoop;

/**
 * The issuer's side of a join. It learns from the request whether the host brings a ring, and
 * decides in the same step as it issues the certificate, so concurrent joins cannot bring two.
 *
 * <pre>
 *   the host brings   the issuer has no ring          it has a ring
 *   none              creates one                     admits
 *   a ring            adopts it, with its own share   admits if the rings are related
 * </pre>
 */
final class RingOffer {
    /** How long the issuer waits for a ring that it cannot adopt from the offer. */
    private static final long ARRIVAL_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final Allocator allocator;
    private final Estate estate;
    private final IpamMessenger messenger;
    private final Election election;
    private final ControlLoop loop;
    private Cancellable arrivalEnd = () -> {};

    /** The ring that is awaited, without its entries. */
    private Optional<Ring> arriving = Optional.empty();

    RingOffer(
            Allocator allocator,
            Estate estate,
            IpamMessenger messenger,
            Election election,
            ControlLoop loop) {
        this.allocator = allocator;
        this.estate = estate;
        this.messenger = messenger;
        this.election = election;
        this.loop = loop;
    }

    /** Whether a host with this offer may be admitted now. Changes nothing. */
    boolean fits(byte[] offer) {
        Optional<Ring> theirs = RingDescription.decode(offer).filter(RingDescription::exists);
        if (theirs.isEmpty()) {
            return true;
        }
        Ring ours = estate.ring().isEmpty() ? arriving.orElse(estate.ring()) : estate.ring();
        if (RingMerge.isUnrelated(ours, theirs.get())) {
            return false;
        }
        return RingDescription.exists(ours) || election.mayAdopt();
    }

    /**
     * Called when a host has got its certificate.
     *
     * @param offer empty from a host that runs an older version, which may bring a ring
     */
    void admitted(byte[] offer) {
        if (!estate.ring().isEmpty() || Arrays.equals(offer, Ipam.offerWithoutIpam())) {
            return;
        }
        Optional<Ring> theirs = RingDescription.decode(offer);
        allocator.event(() -> {
            if (theirs.isPresent() && !RingDescription.exists(theirs.get())) {
                if (estate.paxos().isElector()) {
                    election.begin();
                }
            } else if (theirs.filter(this::adopt).isEmpty()) {
                awaitArrival(theirs.map(ring -> ring.with(List.of())));
            }
        });
    }

    void stop() {
        arrivalEnd.cancel();
    }

    private boolean adopt(Ring theirs) {
        Ring merged = RingMerge.merge(estate.ring(), theirs, _ -> false).ring();
        if (merged.isEmpty()) {
            return false;
        }
        estate.ring(merged);
        estate.recovery(Recovery.NONE);
        allocator.ringUpdated();
        messenger.broadcast();
        return true;
    }

    private void awaitArrival(Optional<Ring> ring) {
        arriving = ring.or(() -> arriving);
        election.awaitsJoin(true);
        arrivalEnd.cancel();
        arrivalEnd = loop.schedule(ARRIVAL_NANOS, () -> allocator.event(this::endWait));
    }

    private void endWait() {
        arriving = Optional.empty();
        election.awaitsJoin(false);
    }
}
