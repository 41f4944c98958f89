package weave.gossip.ipam;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.membership.Member;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.ControlLoop;

/**
 * Compares a starting peer's state with the other peers before it allocates.
 *
 * <pre>
 *   saved ring         nothing is allocated until all known peers have answered, 10 s at most
 *   ring from a peer   the ranges that it gives to us are not used until all have answered
 *   no ring anywhere   after lost state, no vote for 10 s and until all have answered
 * </pre>
 *
 * The known peers are the direct peers, the owners in the ring and all that are reachable. While a
 * member has no ring, all members are known peers too; one that has joined always waits for them.
 */
final class PeerCheck {
    private static final Logger LOG = System.getLogger(Allocator.LOGGER);

    /** How long a peer with a saved ring waits, and how long others get to dial one without. */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The longest that the wait is put off because the daemon has not begun to connect. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** A reachable peer that publishes no record within this time runs an older router. */
    private static final long RECORD_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long FAST_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long SLOW_POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RESEND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Allocator allocator;
    private final Estate estate;
    private final UsageChannel channel;
    private final ControlLoop loop;
    private final Runnable onChecked;
    private final Set<PeerName> answered = new HashSet<>();
    private final Set<PeerName> sentRing = new HashSet<>();
    private final Map<PeerName, Query> queries = new HashMap<>();
    private final long startNanos;
    private long id;
    private long sinceNanos;
    private boolean isPolling = true;
    private Cancellable poll = () -> {};

    private record Query(long firstNanos, long lastNanos) {}

    /**
     * @param id tells answers to this run's queries from those to an earlier run's
     * @param onChecked called when the check of the saved ring ends, before anything is allocated
     */
    PeerCheck(
            Allocator allocator,
            Estate estate,
            UsageChannel channel,
            ControlLoop loop,
            long id,
            Runnable onChecked) {
        this.allocator = allocator;
        this.estate = estate;
        this.channel = channel;
        this.loop = loop;
        this.id = id;
        this.onChecked = onChecked;
        this.startNanos = loop.nanoTime();
        this.sinceNanos = startNanos;
        estate.gate().checking(!estate.ring().isEmpty());
        estate.gate().mayVote(!estate.recovery().mustHearAll());
        channel.onAnswer(this::answered);
    }

    /** Queries all peers again, because our ring is new. */
    void restart() {
        id++;
        answered.clear();
        queries.clear();
        sinceNanos = loop.nanoTime();
        isPolling = true;
        schedule(0);
    }

    /** Begins to query the members if this host has become one without a ring. */
    void tick() {
        if (!isPolling && isPending()) {
            restart();
        }
    }

    /** Whether this peer has no ring, and may not create one yet. */
    boolean awaitsRing() {
        return estate.ring().isEmpty() && (!estate.gate().mayVote() || estate.awaitsMembers());
    }

    /** Notes a peer's ring. From an older router that is all the answer there will be. */
    void ringHeard(PeerName teller) {
        if (isPending() && estate.mesh().isReachable(teller)) {
            sentRing.add(teller);
        }
    }

    /** Sends the queries that are due, and ends the waits that are over. */
    void poll() {
        // A slow start must not use up the peers' time to answer.
        if (!estate.mesh().arePeersKnown() && loop.nanoTime() - startNanos < START_NANOS) {
            sinceNanos = loop.nanoTime();
        }
        if (isPending()) {
            query();
            evaluate();
        }
        isPolling = isPending();
        if (isPolling) {
            schedule(hasWaited() ? SLOW_POLL_NANOS : FAST_POLL_NANOS);
        }
    }

    void stop() {
        poll.cancel();
    }

    /** Whether the bounded wait is over. */
    boolean hasWaited() {
        return isPolling && loop.nanoTime() - sinceNanos >= WAIT_NANOS;
    }

    /** The known peers that have not answered, for messages. */
    List<String> silentPeers() {
        List<String> silent = new ArrayList<>();
        Set<PeerName> known = estate.ring().owners();
        known.addAll(estate.mesh().peers());
        known.stream().filter(this::isSilent).map(estate::display).forEach(silent::add);
        silentMembers()
                .filter(it -> !known.contains(it.name()))
                .map(Member::label)
                .forEach(silent::add);
        silent.addAll(estate.mesh().missingPeers());
        for (UsageRecord other : reachableRecords()) {
            if (estate.ring().isEmpty() && other.has(UsageRecord.MISSES_PEERS)) {
                silent.add("the peers of " + other.display());
            }
        }
        return silent;
    }

    private boolean isPending() {
        return estate.gate().isChecking()
                || !estate.recovery().unverified().isEmpty()
                || awaitsRing();
    }

    private void schedule(long delayNanos) {
        poll.cancel();
        poll = loop.schedule(delayNanos, () -> allocator.event(this::poll));
    }

    private void query() {
        long now = loop.nanoTime();
        for (PeerName peer : estate.mesh().peers()) {
            Query last = queries.get(peer);
            if (isSilent(peer) && (last == null || now - last.lastNanos() >= RESEND_NANOS)) {
                queries.put(peer, new Query(last == null ? now : last.firstNanos(), now));
                channel.query(peer, id);
            }
        }
        queries.keySet().removeIf(peer -> !estate.mesh().isReachable(peer));
    }

    private void answered(PeerName peer, long queryId) {
        if (queryId == id && isPending()) {
            answered.add(peer);
            evaluate();
        }
    }

    private void evaluate() {
        boolean haveAllAnswered = haveAllAnswered();
        if (estate.ring().isEmpty()) {
            estate.gate().missesPeers(!haveAllAnswered);
            if (haveAllAnswered && hasWaited() && silentPeers().isEmpty() && !isRingElsewhere()) {
                allowVote();
            }
            return;
        }
        // Older routers leave dead owners in the ring for years; to wait would stop a migration.
        boolean isVerified = haveAllAnswered || hasWaited() && isMeshMixed();
        if (isVerified && !estate.recovery().unverified().isEmpty()) {
            estate.recovery(estate.recovery().verified());
            allocator.retry();
        }
        if (estate.gate().isChecking() && (haveAllAnswered || hasWaited())) {
            if (!haveAllAnswered) {
                LOG.log(
                        Level.INFO,
                        "IPAM: resuming without a response from " + Phrases.list(silentPeers()));
            }
            estate.gate().checking(false);
            onChecked.run();
            allocator.retry();
        }
    }

    /** If all hosts were moved at once as observers, none has a ring and none would ever vote. */
    private void allowVote() {
        if (!estate.paxos().isElector()) {
            if (!estate.recovery().mustHearAll()) {
                return;
            }
            List<UsageRecord> others = reachableRecords();
            boolean areAllObservers =
                    !others.isEmpty()
                            && others.size() == estate.mesh().peers().size() - 1
                            && others.stream()
                                    .allMatch(o -> o.rank() == 0 && o.has(UsageRecord.IS_OBSERVER));
            if (!areAllObservers) {
                return;
            }
            LOG.log(Level.INFO, "IPAM: all peers are observers without a ring; voting for one");
            estate.becomeElector();
        }
        estate.gate().mayVote(true);
        estate.gate().hasHeardMembers(true);
        allocator.retry();
    }

    /** The costliest condition comes last, because this runs for every answer. */
    private boolean haveAllAnswered() {
        IpamMesh mesh = estate.mesh();
        return mesh.arePeersKnown()
                && (!mesh.inherits() || !answered.isEmpty() || !sentRing.isEmpty())
                && mesh.peers().stream().noneMatch(this::isSilent)
                && estate.owners().stream().noneMatch(this::isSilent)
                && silentMembers().findAny().isEmpty()
                && mesh.missingPeers().isEmpty();
    }

    /** Without a ring, any member may be an owner. */
    private Stream<Member> silentMembers() {
        return estate.needsAllMembers()
                ? estate.members().live().filter(it -> isSilent(it.name()))
                : Stream.empty();
    }

    private boolean isSilent(PeerName peer) {
        return !peer.equals(estate.self()) && !answered.contains(peer) && !isOlderRouter(peer);
    }

    private boolean isRingElsewhere() {
        return reachableRecords().stream()
                .anyMatch(other -> other.rank() > 0 && other.universe().equals(estate.universe()));
    }

    private boolean isMeshMixed() {
        return estate.mesh().peers().stream().anyMatch(this::isOlderRouter);
    }

    private boolean isOlderRouter(PeerName peer) {
        if (peer.equals(estate.self()) || estate.others().of(peer).isPresent()) {
            return false;
        }
        Query query = queries.get(peer);
        return sentRing.contains(peer)
                || query != null && loop.nanoTime() - query.firstNanos() >= RECORD_NANOS;
    }

    private List<UsageRecord> reachableRecords() {
        return estate.mesh().peers().stream()
                .map(estate.others()::of)
                .flatMap(Optional::stream)
                .toList();
    }
}
