package weave.gossip.ipam;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import weave.core.peer.PeerName;
import weave.gossip.channel.GossipChannel;
import weave.gossip.channel.GossipSender;
import weave.gossip.mesh.ControlLoop;

/**
 * Connects the allocator to its defences against a wrong ring, which Weave Net's protocol does not
 * have: the usage records, the start-up check and the decision on a changed range.
 */
final class Safeguards {
    private final Allocator allocator;
    private final Estate estate;
    private final IpamMessenger messenger;
    private final UsageChannel channel;
    private final RangeChange rangeChange;
    private final YieldedRanges yielded;
    private final PeerCheck check;
    private final ProblemFinder problems;

    /**
     * @param configured the settings as given, whose range may differ from the saved ring's
     * @param firstVersion of our usage record
     * @param runId a random number
     */
    Safeguards(
            Allocator allocator,
            Estate estate,
            IpamMessenger messenger,
            UnownedUses unowned,
            IpamConfig configured,
            ControlLoop loop,
            long firstVersion,
            long runId) {
        this.allocator = allocator;
        this.estate = estate;
        this.messenger = messenger;
        OwnUsage own = new OwnUsage(estate, firstVersion, loop::nanoTime);
        channel = new UsageChannel(allocator, estate, messenger, own, loop);
        rangeChange = new RangeChange(estate, configured);
        yielded = new YieldedRanges(estate);
        check = new PeerCheck(allocator, estate, channel, loop, runId, this::checked);
        problems = new ProblemFinder(estate, unowned, check, rangeChange);
    }

    void register(BiFunction<String, GossipChannel, GossipSender> channels) {
        channel.sender(channels.apply(UsageChannel.NAME, channel));
    }

    void start() {
        estate.mesh().onHoldEnded(() -> allocator.event(allocator::retry));
        allocator.event(check::poll);
    }

    void stop() {
        check.stop();
        estate.mesh().onHoldEnded(() -> {});
        channel.stop();
    }

    /** Called after every event. */
    void publish() {
        Ring before = estate.ring();
        if (estate.excluded().grantToExcluders()) {
            messenger.broadcastChanges(before);
        }
        yielded.update();
        channel.publish();
    }

    void tick() {
        estate.others().sweep(estate.mesh()::isReachable, estate.owners());
        channel.sweep();
        check.tick();
        yielded.tick();
        estate.lostReservations().tick();
        problems.tick();
    }

    void ringHeard(PeerName teller) {
        check.ringHeard(teller);
    }

    /** Distrusts the ranges that a peer's ring gives to us, unless we have just voted on it. */
    void firstRingReceived() {
        Ring ring = estate.ring();
        boolean hasVoted = estate.gate().mayVote() && estate.paxos().known().size() > 1;
        estate.recovery(new Recovery(false, hasVoted ? List.of() : ring.ownedBy(estate.self())));
        if (ring.entries().stream()
                .anyMatch(e -> e.peer().equals(ring.self()) && e.version() > 0)) {
            long missing = ring.usedBy(estate.self()) - estate.space().usedCount();
            estate.lostReservations().count(estate.config().universe(), missing);
        }
        check.restart();
    }

    void sendUsage(PeerName recipient) {
        channel.sendOwn(recipient);
    }

    List<IpamProblem> problems() {
        return problems.all();
    }

    Optional<Cidr> formerRange() {
        return rangeChange.former();
    }

    private void checked() {
        if (rangeChange.decide()) {
            check.restart();
        }
    }
}
