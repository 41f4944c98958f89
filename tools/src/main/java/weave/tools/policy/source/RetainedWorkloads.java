package weave.tools.policy.source;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.registry.RemoteHosts;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadSnapshot;

/**
 * The workloads of other hosts that are not announced now, but may still exist. Not thread-safe.
 *
 * <pre>
 *   the previous daemon knew it   until its peer has answered, or for the grace period, which
 *                                 begins again while that peer forwards without its daemon
 *   it left with such a peer      for the grace period, which begins again in the same way
 *   it has left the directory     for the grace period, as its daemon may be restarting
 * </pre>
 *
 * All end when any workload is known to have one of its addresses, or when its host is revoked.
 */
final class RetainedWorkloads {
    static final Duration GRACE = Duration.ofSeconds(60);

    private final RemoteHosts hosts;
    private final Map<Workload, Kept> kept = new HashMap<>();
    private Set<Workload> announced = Set.of();

    private enum Cause {
        SAVED,
        HOST_LOST,
        VANISHED
    }

    private record Kept(long confirmedNanos, long expiryNanos, Cause cause) {
        static Kept since(long nowNanos, Cause cause) {
            return new Kept(nowNanos, nowNanos + GRACE.toNanos(), cause);
        }
    }

    RetainedWorkloads(RemoteHosts hosts, List<SavedWorkloads.Entry> saved, long nowNanos) {
        this.hosts = hosts;
        for (SavedWorkloads.Entry one : saved) {
            long confirmed = nowNanos - one.age().toNanos();
            long expiry = (one.hasVanished() ? confirmed : nowNanos) + GRACE.toNanos();
            if (expiry - nowNanos > 0 && !hosts.isRevoked(host(one.workload()))) {
                Cause cause = one.hasVanished() ? Cause.VANISHED : Cause.SAVED;
                kept.put(one.workload(), new Kept(confirmed, expiry, cause));
            }
        }
    }

    /** Returns whether the announced or the retained workloads have changed. */
    boolean update(WorkloadSnapshot registry, long nowNanos) {
        Set<Workload> current = Set.copyOf(registry.gossiped());
        boolean isChanged = !current.equals(announced);
        announced.stream()
                .filter(one -> !current.contains(one))
                .forEach(one -> kept.put(one, Kept.since(nowNanos, causeOfLoss(one))));
        announced = current;
        if (kept.isEmpty()) {
            return isChanged;
        }
        kept.replaceAll((one, known) ->
                known.cause != Cause.VANISHED && hosts.isUnattended(host(one))
                        ? Kept.since(nowNanos, known.cause)
                        : known);
        Set<InetAddress> taken = new HashSet<>();
        Set<Key> replaced = new HashSet<>();
        registry.local().forEach(one -> taken.addAll(addresses(one)));
        for (Workload one : current) {
            taken.addAll(addresses(one));
            replaced.add(new Key(host(one), one.id()));
        }
        int before = kept.size();
        kept.keySet().removeIf(one -> hosts.isRevoked(host(one)));
        kept.keySet().removeIf(one -> addresses(one).stream().anyMatch(taken::contains));
        kept.entrySet()
                .removeIf(one ->
                        one.getValue().expiryNanos - nowNanos <= 0
                                || (one.getValue().cause == Cause.SAVED
                                        && isSuperseded(one.getKey(), replaced)));
        return isChanged || kept.size() != before;
    }

    private Cause causeOfLoss(Workload one) {
        return hosts.isUnattended(host(one)) ? Cause.HOST_LOST : Cause.VANISHED;
    }

    private record Key(PeerName host, String id) {}

    private boolean isSuperseded(Workload saved, Set<Key> current) {
        return hosts.hasAnswered(host(saved)) || current.contains(new Key(host(saved), saved.id()));
    }

    private static PeerName host(Workload remote) {
        return remote.host().orElseThrow();
    }

    private static List<InetAddress> addresses(Workload workload) {
        return workload.addresses().stream().map(Cidr::address).toList();
    }

    List<Workload> retained() {
        return List.copyOf(kept.keySet());
    }

    /** The time until the first retained workload expires; the grace period if there is none. */
    long nanosToExpiry(long nowNanos) {
        return kept.values().stream()
                .mapToLong(one -> one.expiryNanos - nowNanos)
                .min()
                .orElse(GRACE.toNanos());
    }

    /** The announced and the retained workloads, for the next daemon. */
    List<SavedWorkloads.Entry> entries(long nowNanos) {
        List<SavedWorkloads.Entry> all = new ArrayList<>();
        announced.forEach(one -> all.add(new SavedWorkloads.Entry(one, Duration.ZERO, false)));
        kept.forEach((one, known) -> {
            Duration age = Duration.ofNanos(Math.max(1, nowNanos - known.confirmedNanos));
            all.add(new SavedWorkloads.Entry(one, age, known.cause == Cause.VANISHED));
        });
        return all;
    }
}
