package weave.gossip.ipam;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import weave.core.peer.PeerName;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.ControlLoop;

/**
 * Brings a host that joins with a token onto the network's ring, so that there is never a second
 * one.
 *
 * <pre>
 *   issuer   describe   sends its ring, and changes nothing
 *   host     prepare    refuses, or pauses allocation unless it is on that ring already
 *            offer      tells the issuer which ring it brings; see {@link RingOffer}
 *            complete   drops an unused ring of its own, and requests the ring and a block of it
 * </pre>
 */
final class RingJoin {
    private static final Logger LOG = System.getLogger(Allocator.LOGGER);

    /** Ends the hold of a command that was killed. */
    private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int SPACE_POLLS_MAX = 60;
    private static final String DETACH =
            "; detach or remove this host's containers, run `weave hide`, and join again";

    private final Allocator allocator;
    private final Estate estate;
    private final IpamMessenger messenger;
    private final SpaceRequests requests;
    private final RingOffer offers;
    private final ControlLoop loop;
    private final RandomGenerator random;
    private Cancellable holdEnd = () -> {};
    private Cancellable poll = () -> {};
    private int spacePollsLeft;

    RingJoin(
            Allocator allocator,
            Estate estate,
            IpamMessenger messenger,
            Election election,
            SpaceRequests requests,
            ControlLoop loop,
            RandomGenerator random) {
        this.allocator = allocator;
        this.estate = estate;
        this.messenger = messenger;
        this.requests = requests;
        this.offers = new RingOffer(allocator, estate, messenger, election, loop);
        this.loop = loop;
        this.random = random;
        if (estate.recovery().isJoining()) {
            requestRing();
        }
    }

    RingOffer offers() {
        return offers;
    }

    /** This peer's ring, as a {@link RingDescription}. */
    byte[] describe() {
        Ring durable = estate.journal().durable().ring();
        return RingDescription.encode(
                durable.isEmpty() ? estate.ring() : durable, estate.paxos().isElector());
    }

    /**
     * The ring that this host keeps. An issuer without one gets a share of the free space in it, so
     * that it can allocate even if this host never connects. Nothing is granted here yet.
     */
    byte[] offer(PeerName issuer) {
        Ring ring = isUnused() ? Ring.empty(estate.universe(), estate.self()) : estate.ring();
        Space spare = new Space();
        spare.add(estate.space().free());
        AddressRange share = spare.donate(estate.universe());
        if (!ring.isEmpty() && !share.isEmpty()) {
            // The transfer makes the share newer than any change that this host makes meanwhile.
            ring = ring.grant(share, issuer).transfer(issuer, issuer);
        }
        return RingDescription.encode(ring, false);
    }

    /** Why this host cannot join, with the remedy; nothing has changed then. */
    Optional<String> prepare(byte[] description) {
        Optional<Ring> theirs = RingDescription.decode(description);
        if (theirs.isEmpty()) {
            return Optional.of("the issuer's address ring cannot be read; upgrade weaved here");
        }
        Optional<String> objection = objection(theirs.get());
        boolean isOnRing =
                isShared() && !estate.ring().isEmpty() && RingDescription.exists(theirs.get());
        if (objection.isEmpty() && !isOnRing) {
            hold();
        }
        return objection;
    }

    void cancel() {
        holdEnd.cancel();
        allocator.event(() -> {
            estate.gate().joining(false);
            allocator.retry();
        });
    }

    /** Completes when the state is saved. */
    CompletableFuture<Void> complete(byte[] description) {
        Optional<String> objection = prepare(description);
        if (objection.isPresent()) {
            cancel();
            return CompletableFuture.failedFuture(new IpamException(objection.get()));
        }
        CompletableFuture<Void> saved = new CompletableFuture<>();
        allocator.event(() -> {
            enter(
                    RingDescription.decode(description).orElseThrow(),
                    RingDescription.promisesRing(description));
            estate.journal().thenAnyway(() -> saved.complete(null));
        });
        cancel();
        requestRing();
        return saved;
    }

    /** Whether this host still waits for the ring, or for its first part of it. */
    boolean isPending() {
        return estate.recovery().isJoining()
                || (spacePollsLeft > 0 && estate.owned().isEmpty() && hasDonor());
    }

    void stop() {
        holdEnd.cancel();
        offers.stop();
        poll.cancel();
    }

    private Optional<String> objection(Ring theirs) {
        if (!theirs.universe().equals(estate.universe())) {
            return Optional.of(
                    ("the network has --ipalloc-range=%s, and this host has %s; remove this host's"
                                    + " containers, set that flag, restart weaved, and join again")
                            .formatted(
                                    theirs.universe().cidrs().getFirst(),
                                    estate.config().universe()));
        }
        if (!RingDescription.exists(theirs)) {
            return Optional.empty();
        }
        Ring ours = estate.ring();
        if (!RingMerge.isUnrelated(ours, theirs)) {
            return taken(theirs).map(use -> use + ", which the network has given away" + DETACH);
        }
        if (isShared()) {
            boolean isSeeded = estate.config().init().mode() == IpamInit.Mode.SEED;
            return Optional.of(
                    "this host shares an address ring with hosts of another network; "
                            + (isSeeded ? "remove --ipalloc-init, " : "")
                            + "run `weave reset`, start weaved without those peers, and join"
                            + " again");
        }
        return firstUse(List.of(estate.universe()))
                .map(use -> use + ", which the network may have given to another" + DETACH);
    }

    /**
     * A use of an address that a related ring takes from this host, as after {@code rmpeer}. A
     * founder that was installed again has a new ring with the same seeds, so a ring that no peer
     * shares proves nothing.
     */
    private Optional<String> taken(Ring theirs) {
        if (theirs.isEmpty()) {
            return Optional.empty();
        }
        if (estate.ring().isEmpty() || !isShared()) {
            AddressSet foreign = AddressSet.of(List.of(estate.universe()));
            theirs.ownedBy(estate.self()).forEach(foreign::remove);
            return firstUse(foreign.ranges());
        }
        RingMerge.Result merged = RingMerge.merge(estate.ring(), theirs, estate::isAnyInUse);
        AddressSet lost = AddressSet.of(estate.owned());
        merged.ring().ownedBy(estate.self()).forEach(lost::remove);
        merged.disputes().forEach(it -> lost.add(it.range()));
        return firstUse(lost.ranges());
    }

    private Optional<String> firstUse(List<AddressRange> ranges) {
        return ranges.stream()
                .flatMap(
                        it -> estate.uses().active().subMap(it.start(), it.end()).values().stream())
                .flatMap(List::stream)
                .findFirst()
                .map(use -> estate.describe(use.holder()) + " has " + use.cidr().addressText());
    }

    private boolean isShared() {
        return estate.mesh().peers().size() > 1 || !estate.knownPeers().isEmpty();
    }

    private boolean isUnused() {
        return !isShared() && firstUse(List.of(estate.universe())).isEmpty();
    }

    private void hold() {
        estate.gate().joining(true);
        holdEnd.cancel();
        holdEnd = loop.schedule(HOLD_NANOS, this::cancel);
    }

    /** Takes the share that the issuer has adopted, before this host can allocate from it. */
    private void enter(Ring theirs, boolean isPromised) {
        if (!estate.ring().isEmpty() && isUnused()) {
            LOG.log(Level.INFO, "IPAM: dropping this host's unused ring to join a network");
            estate.changeRange(estate.config());
        }
        if (!estate.ring().isEmpty() && !theirs.isEmpty()) {
            allocator.channel().merge(theirs);
        } else if (estate.ring().isEmpty() && isPromised) {
            estate.recovery(estate.recovery().joining());
        }
    }

    private void requestRing() {
        spacePollsLeft = SPACE_POLLS_MAX;
        poll.cancel();
        poll = after(0, this::poll);
    }

    /** With a range of its own, the host can allocate while the issuer is off. */
    private void poll() {
        List<PeerName> others =
                estate.mesh().peers().stream().filter(it -> !it.equals(estate.self())).toList();
        if (estate.recovery().isJoining()) {
            if (!others.isEmpty()) {
                messenger.requestRing(others.get(random.nextInt(others.size())));
            }
        } else if (--spacePollsLeft <= 0 || !estate.owned().isEmpty()) {
            spacePollsLeft = 0;
            return;
        } else {
            requests.request(estate.config().defaultSubnet().range());
        }
        poll = after(POLL_NANOS, this::poll);
    }

    private boolean hasDonor() {
        return estate.ring().donors(estate.config().defaultSubnet().range()).keySet().stream()
                .anyMatch(estate.mesh()::isReachable);
    }

    private Cancellable after(long nanos, Runnable work) {
        return loop.schedule(nanos, () -> allocator.event(work));
    }
}
