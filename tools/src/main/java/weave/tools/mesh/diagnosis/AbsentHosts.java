package weave.tools.mesh.diagnosis;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import weave.core.peer.PeerName;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.topology.PeerRecord;
import weave.gossip.topology.Peers;

/**
 * The hosts that the mesh does not reach and that have not left for good. An owner of addresses is
 * absent for as long as the ring names it, which outlasts a restart of this daemon. Any other host
 * is absent for an hour after it was lost. Has no timer; used on the control loop.
 */
public final class AbsentHosts {
    private static final long MEMORY_NANOS = TimeUnit.HOURS.toNanos(1);

    /** After a start the ring names owners that this daemon has had no time to connect to. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Predicate<PeerName> isReachable;
    private final Predicate<PeerName> isRevoked;
    private final Supplier<List<IpamStatus.Entry>> ring;
    private final LongSupplier nanoTime;
    private final long startNanos;

    /** The oldest first. */
    private final LinkedHashMap<PeerName, Loss> losses = new LinkedHashMap<>();

    /** Hosts that are still reachable and have announced that they leave, and when. */
    private final Map<PeerName, Long> leaving = new HashMap<>();

    /** A lost host that has been an owner and is none any more has left for good. */
    private final Set<PeerName> seenOwners = new HashSet<>();

    private record Loss(String nickName, long atNanos) {}

    /** An absent host. */
    public record Host(PeerName name, String nickName, boolean ownsAddresses, boolean isRevoked) {}

    /**
     * @param ring the ring's entries; empty if there is no ring
     */
    public AbsentHosts(
            Predicate<PeerName> isReachable,
            Predicate<PeerName> isRevoked,
            Supplier<List<IpamStatus.Entry>> ring,
            LongSupplier nanoTime) {
        this.isReachable = isReachable;
        this.isRevoked = isRevoked;
        this.ring = ring;
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
    }

    /** Records peers that the topology has removed. */
    public void lost(List<PeerRecord> peers) {
        long now = nanoTime.getAsLong();
        for (PeerRecord peer : peers) {
            losses.remove(peer.name());
            boolean isPlaceholder = peer.uid() == 0;
            if (leaving.remove(peer.name()) == null && !isPlaceholder) {
                losses.put(peer.name(), new Loss(peer.nickName(), now));
            }
        }
        while (losses.size() > Peers.COUNT_MAX) {
            losses.pollFirstEntry();
        }
        update(now);
    }

    /**
     * Records that a host has left for good. Only a host itself can say so while it is reachable.
     *
     * @param source the peer that says so
     */
    public void left(PeerName host, PeerName source) {
        losses.remove(host);
        if (host.equals(source) && isReachable.test(host)) {
            leaving.put(host, nanoTime.getAsLong());
        }
    }

    /** Records that a host has a new incarnation, which has not announced that it leaves. */
    public void restarted(PeerName host) {
        leaving.remove(host);
    }

    /** The absent host with this nickname or name. */
    public Optional<PeerName> find(String text) {
        return list().stream()
                .filter(host ->
                        text.equals(host.nickName())
                                || host.name().toString().equalsIgnoreCase(text))
                .map(Host::name)
                .findFirst();
    }

    /**
     * The nicknames of the hosts that this daemon has lost within the last hour, unless revoked.
     */
    public List<String> recentlyLost() {
        var _ = update(nanoTime.getAsLong());
        return losses.keySet().stream()
                .filter(isRevoked.negate())
                .map(name -> losses.get(name).nickName())
                .distinct()
                .toList();
    }

    /** Ascending by name. */
    public List<Host> list() {
        long now = nanoTime.getAsLong();
        Map<PeerName, String> owners = update(now);
        Map<PeerName, Host> absent = new TreeMap<>();
        if (now - startNanos >= START_NANOS) {
            owners.forEach((name, nickName) -> {
                if (!isReachable.test(name)) {
                    absent.put(name, new Host(name, nickName, true, isRevoked.test(name)));
                }
            });
        }
        losses.forEach((name, loss) ->
                absent.put(
                        name,
                        new Host(
                                name,
                                loss.nickName(),
                                owners.containsKey(name),
                                isRevoked.test(name))));
        return List.copyOf(absent.values());
    }

    /** Forgets hosts that are back or have left; returns the ring's owners with their nicknames. */
    private Map<PeerName, String> update(long now) {
        Map<PeerName, String> owners = new HashMap<>();
        ring.get().forEach(entry -> owners.put(entry.peer(), entry.nickname()));
        losses.values().removeIf(loss -> now - loss.atNanos() > MEMORY_NANOS);
        losses.keySet().removeIf(isReachable);
        losses.keySet().removeIf(name -> seenOwners.contains(name) && !owners.containsKey(name));
        leaving.values().removeIf(atNanos -> now - atNanos > MEMORY_NANOS);
        seenOwners.removeIf(isReachable.negate());
        seenOwners.addAll(owners.keySet());
        return owners;
    }
}
