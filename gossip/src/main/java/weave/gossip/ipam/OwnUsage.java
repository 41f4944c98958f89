package weave.gossip.ipam;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** Builds this peer's {@link UsageRecord}, and numbers its versions. */
final class OwnUsage {
    /** Leaves room to count on within the 62 bits of the wire. */
    private static final long VERSION_MAX = 1L << 61;

    private final Estate estate;

    /** Limits the contest with another daemon that has our name. */
    private final Allowance supersessions;

    private long version;
    private boolean isSuperseded;
    private Restrictions source;

    /**
     * @param firstVersion likely to exceed the versions of earlier runs, such as the time
     */
    OwnUsage(Estate estate, long firstVersion, LongSupplier clockNanos) {
        this.estate = estate;
        this.version = Math.max(0, firstVersion);
        this.supersessions = new Allowance(clockNanos, 4, 1);
    }

    /** Takes a record under our name that a peer has: ours must be newer than an earlier run's. */
    void supersede(UsageRecord heard) {
        UsageRecord ours = estate.published();
        boolean isOurs = heard.equals(ours) || heard.equals(ours.withUid(0));
        boolean isInTheWay = heard.version() >= ours.version() && !isOurs;
        if (isInTheWay && heard.version() < VERSION_MAX && supersessions.take(1)) {
            version = Math.max(version, heard.version());
            isSuperseded = true;
        }
    }

    /** Makes the next version of {@link Estate#published} if anything has changed. */
    void update() {
        Restrictions now = estate.restrictions();
        if (now == source && !isSuperseded) {
            return;
        }
        source = now;
        UsageRecord record = build(now);
        if (record.equals(estate.published()) && !isSuperseded) {
            return;
        }
        isSuperseded = false;
        estate.published(record.withVersion(++version));
    }

    private UsageRecord build(Restrictions now) {
        boolean allocates = !estate.gate().isChecking() && !estate.gate().hasLeft();
        List<AddressRange> ranges = allocates ? now.usable().ranges() : List.of();
        // Ranks only decide between published ranges. A peer without any need not broadcast its
        // record each time that the number of owners doubles.
        int rank = Integer.SIZE - Integer.numberOfLeadingZeros(estate.owners().size());
        return new UsageRecord(
                estate.self(),
                estate.mesh().incarnation(estate.self()),
                version,
                UsageMessage.printable(estate.config().nickname()),
                estate.universe(),
                ranges.isEmpty() ? Math.min(rank, 1) : rank,
                flags(),
                ranges,
                estate.gate().hasLeft() ? List.of() : estate.uses().addresses(),
                estate.gate().hasLeft() ? List.of() : estate.excluded().local(),
                holdersOfDuplicates(now));
    }

    private int flags() {
        boolean isObserver = estate.config().init().mode() == IpamInit.Mode.OBSERVER;
        return (estate.uses().workloadIn(estate.universe()).isPresent()
                        ? UsageRecord.HAS_WORKLOADS
                        : 0)
                | (estate.ring().isEmpty() && estate.gate().missesPeers()
                        ? UsageRecord.MISSES_PEERS
                        : 0)
                | (isObserver ? UsageRecord.IS_OBSERVER : 0)
                | UsageRecord.GRANTS_BLOCKS;
    }

    private Map<Long, String> holdersOfDuplicates(Restrictions now) {
        Map<Long, String> holders = new HashMap<>();
        for (UsageRecord other : now.overlapping()) {
            for (AddressRange range : other.addresses()) {
                estate.uses()
                        .active()
                        .subMap(range.start(), range.end())
                        .forEach((address, uses) -> {
                            if (holders.size() < UsageMessage.HOLDERS_MAX) {
                                String holder = estate.describe(uses.getFirst().holder());
                                holders.put(address, UsageMessage.printable(holder));
                            }
                        });
            }
        }
        return holders;
    }
}
