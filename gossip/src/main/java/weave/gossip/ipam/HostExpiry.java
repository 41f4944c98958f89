package weave.gossip.ipam;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import weave.core.peer.PeerName;
import weave.gossip.membership.Member;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Roster;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;

/**
 * Ends the membership of the ephemeral hosts that this administrator has admitted, and reclaims
 * their ranges. All of this must hold, without a break, for a host's stated absence:
 *
 * <pre>
 *   the host is unreachable
 *   it does not forward without its daemon
 *   most permanent owners are reachable       so a minority in a partition ends nothing
 * </pre>
 *
 * Each step is on disk before the next: expire, reclaim, forget. After a crash the host is still
 * listed, and its absence begins again.
 */
final class HostExpiry {
    private static final Logger LOG = System.getLogger(Allocator.LOGGER);
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Of a longer gap, as in a suspended process, only this much counts as observed. */
    private static final long GAP_NANOS_MAX = 2 * TICK_NANOS;

    /** Probes need this long to find that a lost host still forwards. */
    private static final long ABSENCE_NANOS_MIN = TimeUnit.SECONDS.toNanos(10);

    /** The same after this daemon's start, when other hosts must first connect and announce it. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final MeshRouter mesh;
    private final ControlLoop loop;
    private final Optional<Ranges> ranges;
    private final long startNanos;
    private final Map<MemberKey, Absence> absences = new HashMap<>();

    /** The hosts whose end waits for the disk. */
    private final Set<MemberKey> ending = new HashSet<>();

    private long observedNanos;
    private boolean isStopped;

    /** {@code null} while this host has no ephemeral hosts. */
    private Cancellable nextTick;

    /** This host's allocator and its state. */
    record Ranges(Allocator allocator, Estate estate) {}

    private record Absence(PeerName name, long nanos) {}

    /**
     * @param ranges empty without IPAM
     */
    HostExpiry(MeshRouter mesh, ControlLoop loop, Optional<Ranges> ranges) {
        this.mesh = mesh;
        this.loop = loop;
        this.ranges = ranges;
        this.startNanos = loop.nanoTime();
    }

    void start() {
        mesh.membership().onChange(this::schedule);
        // A host may have come and gone between two ticks.
        mesh.onPeersRemoved(peers ->
                peers.forEach(
                        peer -> absences.values().removeIf(it -> it.name().equals(peer.name()))));
        schedule();
    }

    void stop() {
        isStopped = true;
        if (nextTick != null) {
            nextTick.cancel();
        }
    }

    private void schedule() {
        if (nextTick == null && !isStopped && !hosts().isEmpty()) {
            observedNanos = loop.nanoTime();
            nextTick = loop.schedule(TICK_NANOS, this::tick);
        }
    }

    private List<Member> hosts() {
        return mesh.membership()
                .current()
                .map(own -> own.administration().ephemeralHosts())
                .orElse(List.of());
    }

    private void tick() {
        long elapsed = Math.min(loop.nanoTime() - observedNanos, GAP_NANOS_MAX);
        nextTick = null;
        schedule();
        Membership own = mesh.membership().current().orElseThrow();
        Map<MemberKey, Absence> before = Map.copyOf(absences);
        absences.clear();
        boolean isInMajority = isInMajority(own.roster());
        for (Member host : hosts()) {
            if (isInMajority && isAbsent(host.name())) {
                Absence known = before.get(host.key());
                absences.put(
                        host.key(),
                        new Absence(host.name(), known == null ? 0 : known.nanos() + elapsed));
            }
            if ((isSucceeded(own, host) || isDue(host)) && ending.add(host.key())) {
                end(own, host);
            }
        }
    }

    private boolean isAbsent(PeerName name) {
        return mesh.peers().find(name).isEmpty() && !mesh.unattended().all().contains(name);
    }

    private boolean isDue(Member host) {
        long needed = Math.max(host.absence().orElseThrow().toNanos(), ABSENCE_NANOS_MIN);
        Absence absence = absences.get(host.key());
        return absence != null
                && absence.nanos() >= needed
                && loop.nanoTime() - startNanos >= START_NANOS
                && ranges.map(it -> isRingCurrent(it.estate())).orElse(true);
    }

    /** A host that is forgotten while the ring is stale may keep ranges. */
    private static boolean isRingCurrent(Estate estate) {
        return !estate.gate().isClosed() && !estate.gate().hasLeft();
    }

    /** Whether another key is the member with the host's name, and so has its ranges. */
    private static boolean isSucceeded(Membership own, Member host) {
        return own.roster()
                .holderOf(host.name())
                .filter(it -> !it.key().equals(host.key()))
                .isPresent();
    }

    /** Without a ring, or a permanent owner in it, the permanent members count. */
    private boolean isInMajority(Roster roster) {
        Set<PeerName> voters =
                new HashSet<>(ranges.map(it -> it.estate().owners()).orElse(Set.of()));
        voters.removeAll(roster.revokedNames());
        voters.removeIf(name -> roster.holderOf(name).filter(Member::isEphemeral).isPresent());
        if (voters.isEmpty()) {
            roster.members().stream()
                    .filter(it -> it.isLive() && !it.isEphemeral())
                    .forEach(it -> voters.add(it.name()));
        }
        return 2 * voters.stream().filter(it -> mesh.peers().find(it).isPresent()).count()
                > voters.size();
    }

    /** A step that fails is repeated at the next tick. */
    private void end(Membership own, Member host) {
        CompletableFuture<Void> _ =
                expire(own, host)
                        .thenCompose(_ -> reclaim(own, host))
                        .thenAccept(isDone -> forgetIf(isDone, own, host))
                        .whenComplete((_, _) -> ending.remove(host.key()));
    }

    private CompletableFuture<Void> expire(Membership own, Member host) {
        if (host.isLive()) {
            try {
                own.administration().expire(host);
            } catch (MembershipException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
        return own.saved();
    }

    /** Completes with whether the host is known to own nothing that this one should take. */
    private CompletableFuture<Boolean> reclaim(Membership own, Member host) {
        if (isSucceeded(own, host) || ranges.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        Estate estate = ranges.get().estate();
        if (isStopped || estate.awaitsMembers() || !isDue(host) || !isAbsent(host.name())) {
            return CompletableFuture.completedFuture(false);
        }
        return ranges.get()
                .allocator()
                .takeOver(host.name().toString())
                .thenApply(count -> {
                    LOG.log(
                            Level.INFO,
                            "IPAM: reclaimed "
                                    + count
                                    + " addresses of the ephemeral host "
                                    + host.label());
                    return true;
                });
    }

    private void forgetIf(boolean isDone, Membership own, Member host) {
        try {
            if (isDone && !isStopped && mesh.membership().current().equals(Optional.of(own))) {
                own.administration().forget(host);
            }
        } catch (MembershipException e) {
            LOG.log(Level.DEBUG, () -> "cannot forget " + host.label() + ": " + e.getMessage());
        }
    }
}
