package weave.gossip.ipam;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import weave.core.peer.PeerName;

/**
 * Requests address space for a subnet. A member requests one of the {@link Blocks} at a time. Any
 * other peer requests the whole subnet, as in Weave Net, and gets half of what the donor has free.
 */
final class SpaceRequests {
    /** How long a request for a block counts as under way. */
    private static final long RESEND_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Estate estate;
    private final IpamMessenger messenger;
    private final RandomGenerator random;
    private final LongSupplier clockNanos;
    private final Map<AddressRange, Request> pending = new HashMap<>();

    /** The last donor without a usage record that had nothing free in a window. */
    private PeerName misjudged = PeerName.NONE;

    /**
     * @param owned this peer's ranges at that time
     */
    private record Request(
            PeerName donor, AddressRange range, List<AddressRange> owned, long atNanos) {}

    SpaceRequests(
            Estate estate,
            IpamMessenger messenger,
            RandomGenerator random,
            LongSupplier clockNanos) {
        this.estate = estate;
        this.messenger = messenger;
        this.random = random;
        this.clockNanos = clockNanos;
    }

    /** Asks a donor unless the gate is closed, and returns it; empty if none is willing. */
    Optional<PeerName> request(AddressRange subnet) {
        Map<PeerName, Long> donors = estate.ring().donors(subnet);
        List<PeerName> willing =
                byChance(donors).stream().filter(peer -> isWilling(peer, subnet)).toList();
        if (willing.isEmpty() || estate.gate().isClosed()) {
            return willing.stream().findFirst();
        }
        if (!estate.members().isMember()) {
            messenger.requestSpace(willing.getFirst(), subnet);
            return Optional.of(willing.getFirst());
        }
        // Each waiting allocation would otherwise get a block of its own.
        pending.values().removeIf(this::isOver);
        if (!pending.containsKey(subnet)) {
            Blocks blocks = new Blocks(estate.ring(), subnet);
            PeerName donor =
                    willing.stream()
                            .filter(this::grantsBlocks)
                            .filter(peer -> blocks.hasReusable(peer, donors.get(peer)))
                            .findFirst()
                            .orElse(willing.getFirst());
            requestBlock(donor, subnet, blocks);
        }
        return Optional.of(pending.get(subnet).donor());
    }

    /** Notes a denial; returns whether another request is worth making at once. */
    boolean denied(PeerName donor, AddressRange range) {
        boolean wasWindow = !pending.containsKey(range);
        boolean wasPending =
                pending.values()
                        .removeIf(it -> it.donor().equals(donor) && it.range().equals(range));
        boolean isMisjudged = wasPending && wasWindow && estate.others().of(donor).isEmpty();
        if (isMisjudged) {
            misjudged = donor;
        }
        return isMisjudged;
    }

    private void requestBlock(PeerName donor, AddressRange subnet, Blocks blocks) {
        AddressRange range = subnet;
        if (grantsBlocks(donor)) {
            messenger.requestBlock(donor, subnet);
        } else {
            range = blocks.window(freeAt(donor), random).orElse(subnet);
            messenger.requestSpace(donor, range);
        }
        pending.put(subnet, new Request(donor, range, estate.owned(), clockNanos.getAsLong()));
    }

    private boolean isOver(Request request) {
        return clockNanos.getAsLong() - request.atNanos() >= RESEND_NANOS
                || !estate.mesh().isReachable(request.donor())
                || !request.owned().equals(estate.owned());
    }

    private boolean grantsBlocks(PeerName peer) {
        return estate.others().of(peer).filter(it -> it.has(UsageRecord.GRANTS_BLOCKS)).isPresent()
                && !estate.others().isOutlived(peer);
    }

    /** Without a usage record, all of the donor's ranges count as free until it denies that. */
    private AddressSet freeAt(PeerName donor) {
        AddressSet free = AddressSet.of(estate.ring().ownedBy(donor));
        Optional<UsageRecord> record = estate.others().of(donor);
        if (record.isPresent()) {
            AddressSet withheld = AddressSet.of(free.ranges());
            record.get().ranges().forEach(withheld::remove);
            free.removeAll(withheld);
            record.get().addresses().forEach(free::remove);
        } else if (donor.equals(misjudged)) {
            free.clear();
        }
        return free;
    }

    /** Whether a donor is reachable and does not hold back what it has of the subnet. */
    private boolean isWilling(PeerName peer, AddressRange subnet) {
        return estate.mesh().isReachable(peer)
                && estate.others().of(peer).map(it -> it.allocatesIn(subnet)).orElse(true);
    }

    /** The peers in random order; those with more addresses tend to come first. */
    private List<PeerName> byChance(Map<PeerName, Long> donors) {
        Map<PeerName, Double> weights = new LinkedHashMap<>();
        donors.forEach((peer, free) -> weights.put(peer, free * random.nextDouble()));
        return weights.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
