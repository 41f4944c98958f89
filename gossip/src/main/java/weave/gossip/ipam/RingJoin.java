package weave.gossip.ipam;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import weave.core.peer.PeerName;
import weave.gossip.gob.GobException;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.ControlLoop;

/**
 * Brings a host that joins with a token onto the network's ring, so that there is never a second
 * one.
 *
 * <pre>
 *   issuer   describe   sends its ring; without one, it creates none until the host has arrived
 *   host     prepare    refuses, or drops an unused ring of its own and stops allocating
 *            complete   requests the ring instead of proposing one, and then a part of it
 * </pre>
 */
final class RingJoin {
    private static final Logger LOG = System.getLogger(Allocator.LOGGER);

    /** A larger ring is described by its seeds, because a fact and a form have 64 KB. */
    private static final int DESCRIPTION_MAX = 40_000;

    /** Ends the hold of a command that was killed. */
    private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long ARRIVAL_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int SPACE_POLLS_MAX = 60;
    private static final String DETACH =
            "; detach or remove this host's containers, run `weave hide`, and join again";

    private final Allocator allocator;
    private final Estate estate;
    private final IpamMessenger messenger;
    private final Election election;
    private final ControlLoop loop;
    private final RandomGenerator random;
    private Cancellable holdEnd = () -> {};
    private Cancellable arrivalEnd = () -> {};
    private Cancellable poll = () -> {};
    private int spacePollsLeft;

    RingJoin(
            Allocator allocator,
            Estate estate,
            IpamMessenger messenger,
            Election election,
            ControlLoop loop,
            RandomGenerator random) {
        this.allocator = allocator;
        this.estate = estate;
        this.messenger = messenger;
        this.election = election;
        this.loop = loop;
        this.random = random;
        if (estate.recovery().isJoining()) {
            requestRing();
        }
    }

    /** One byte, which is 1 if this peer has a ring or would create one, and then the ring. */
    byte[] describe() {
        Ring ring = estate.journal().durable().ring();
        if (estate.ring().isEmpty()) {
            election.awaitsJoin(true);
            arrivalEnd.cancel();
            arrivalEnd = after(ARRIVAL_NANOS, () -> election.awaitsJoin(false));
        } else if (ring.isEmpty()) {
            ring = estate.ring();
        }
        byte[] gob = IpamCodec.encode(IpamCodec.RING, ring);
        if (gob.length > DESCRIPTION_MAX) {
            gob = IpamCodec.encode(IpamCodec.RING, ring.with(List.of()));
        }
        byte[] description = new byte[1 + gob.length];
        description[0] = (byte) (exists(ring) || estate.paxos().isElector() ? 1 : 0);
        System.arraycopy(gob, 0, description, 1, gob.length);
        return description;
    }

    /** Why this host cannot join, with the remedy; nothing has changed then. */
    Optional<String> prepare(byte[] description) {
        Optional<Ring> theirs = decode(description);
        if (theirs.isEmpty()) {
            return Optional.of("the issuer's address ring cannot be read; upgrade weaved here");
        }
        Optional<String> objection = objection(theirs.get());
        if (objection.isEmpty()) {
            allocator.event(() -> {
                dropUnusedRing();
                holdWithoutRing();
            });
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
            if (estate.ring().isEmpty() && description[0] == 1) {
                estate.recovery(estate.recovery().joining());
            }
            estate.journal().thenAnyway(() -> saved.complete(null));
        });
        cancel();
        requestRing();
        return saved;
    }

    /** Whether this host still waits for the ring, or for its first part of it. */
    boolean isPending() {
        return estate.recovery().isJoining()
                || (spacePollsLeft > 0 && estate.owned().isEmpty() && donor().isPresent());
    }

    void stop() {
        holdEnd.cancel();
        arrivalEnd.cancel();
        poll.cancel();
    }

    private static Optional<Ring> decode(byte[] description) {
        try {
            byte[] gob = Arrays.copyOfRange(description, 1, description.length);
            return Optional.of(IpamCodec.decode(IpamCodec.RING, gob)).filter(Ring::isConsistent);
        } catch (GobException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static boolean exists(Ring ring) {
        return !ring.isEmpty() || !ring.seeds().isEmpty();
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
        if (!exists(theirs)) {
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

    /** A use of an address that a related ring takes from this host, as after {@code rmpeer}. */
    private Optional<String> taken(Ring theirs) {
        if (theirs.isEmpty()) {
            return Optional.empty();
        }
        if (estate.ring().isEmpty()) {
            AddressSet foreign = AddressSet.of(List.of(estate.universe()));
            theirs.ownedBy(estate.self()).forEach(foreign::remove);
            return firstUse(foreign.ranges());
        }
        List<Dispute> disputes =
                RingMerge.merge(estate.ring(), theirs, estate::isAnyInUse).disputes();
        return firstUse(disputes.stream().map(Dispute::range).toList());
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

    /** An issuer without a ring adopts one that is in use here. */
    private void dropUnusedRing() {
        boolean isUnused = !isShared() && firstUse(List.of(estate.universe())).isEmpty();
        if (!estate.ring().isEmpty() && isUnused) {
            LOG.log(Level.INFO, "IPAM: dropping this host's unused ring to join a network");
            estate.changeRange(estate.config());
        }
    }

    private void holdWithoutRing() {
        if (estate.ring().isEmpty()) {
            estate.gate().joining(true);
            holdEnd.cancel();
            holdEnd = loop.schedule(HOLD_NANOS, this::cancel);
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
        } else if (!estate.gate().isClosed()) {
            donor().ifPresent(it ->
                    messenger.requestSpace(it, estate.config().defaultSubnet().range()));
        }
        poll = after(POLL_NANOS, this::poll);
    }

    private Optional<PeerName> donor() {
        return estate.ring().donors(estate.config().defaultSubnet().range()).entrySet().stream()
                .filter(it -> estate.mesh().isReachable(it.getKey()))
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
    }

    private Cancellable after(long nanos, Runnable work) {
        return loop.schedule(nanos, () -> allocator.event(work));
    }
}
