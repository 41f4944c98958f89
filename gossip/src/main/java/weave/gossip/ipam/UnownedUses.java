package weave.gossip.ipam;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import weave.core.peer.PeerName;

/**
 * Claims the addresses that are in use on this host but belong to another peer in the ring: those
 * found at the start, and those whose claim was denied after they had been configured. It keeps
 * asking, because the other holder may release the address.
 */
final class UnownedUses {
    private static final long RESEND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long AFTER_DENIAL_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** The longest that allocation waits for an owner that is reachable but does not respond. */
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Estate estate;
    private final IpamMessenger messenger;
    private final Election election;
    private final LongSupplier clockNanos;
    private final Map<Long, Request> requests = new HashMap<>();

    /** The request for one address. */
    private record Request(PeerName owner, long firstNanos, long lastNanos, boolean isDenied) {}

    UnownedUses(
            Estate estate, IpamMessenger messenger, Election election, LongSupplier clockNanos) {
        this.estate = estate;
        this.messenger = messenger;
        this.election = election;
        this.clockNanos = clockNanos;
    }

    /**
     * Sends the requests that are due.
     *
     * @param requested addresses that a pending claim asks for already
     */
    void claimAll(Set<Long> requested) {
        if (estate.ring().isEmpty() && !unowned().isEmpty()) {
            election.begin();
        }
        List<Long> unowned = unowned().stream().filter(a -> !requested.contains(a)).toList();
        requests.keySet().retainAll(Set.copyOf(unowned));
        if (!estate.gate().isClosed()) {
            unowned.forEach(this::request);
        }
    }

    /** Whether every claim is granted or denied, or waits for an owner that does not respond. */
    boolean areSettled() {
        long now = clockNanos.getAsLong();
        return requests.values().stream()
                .allMatch(request ->
                        request.isDenied() || now - request.firstNanos() >= SETTLE_NANOS);
    }

    /** Notes a denial; returns whether it settles a claim. */
    boolean denied(PeerName owner, AddressRange range) {
        Request known = requests.get(range.start());
        boolean isOurs = range.size() == 1 && estate.uses().active().containsKey(range.start());
        if (isOurs) {
            long now = clockNanos.getAsLong();
            requests.put(range.start(), new Request(owner, now, now, true));
        }
        return isOurs && known != null && !known.isDenied();
    }

    /** The peer that refuses to give an address up. */
    Optional<PeerName> denier(long address) {
        return Optional.ofNullable(requests.get(address))
                .filter(Request::isDenied)
                .map(Request::owner);
    }

    /** The claims without a response, other than for these addresses. */
    List<IpamStatus.Waiting> waiting(Set<Long> requested) {
        List<IpamStatus.Waiting> waiting = new ArrayList<>();
        for (long address : unowned()) {
            if (!requested.contains(address) && denier(address).isEmpty()) {
                LocalUses.Use use = estate.uses().active().get(address).getFirst();
                waiting.add(
                        new IpamStatus.Waiting(
                                use.holder(),
                                use.cidr().toString(),
                                ClaimOperation.waitReason(estate, election, address)));
            }
        }
        return waiting;
    }

    /** The addresses of the universe that are in use here and not ours by the ring. */
    List<Long> unowned() {
        Restrictions now = estate.restrictions();
        AddressRange universe = estate.universe();
        return estate.gate().hasLeft()
                ? List.of()
                : estate.uses().active().subMap(universe.start(), universe.end()).keySet().stream()
                        .filter(address -> !now.owns(address))
                        .toList();
    }

    private void request(long address) {
        PeerName owner = estate.ring().owner(address);
        if (owner.equals(PeerName.NONE) || !estate.mesh().isReachable(owner)) {
            return;
        }
        long now = clockNanos.getAsLong();
        Request last = requests.get(address);
        if (last == null || !last.owner().equals(owner)) {
            requests.put(address, new Request(owner, now, now, false));
        } else if (now - last.lastNanos()
                >= (last.isDenied() ? AFTER_DENIAL_NANOS : RESEND_NANOS)) {
            requests.put(address, new Request(owner, last.firstNanos(), now, last.isDenied()));
        } else {
            return;
        }
        messenger.requestSpace(owner, AddressRange.of(address));
    }
}
