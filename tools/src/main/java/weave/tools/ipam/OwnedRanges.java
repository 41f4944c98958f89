package weave.tools.ipam;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import weave.gossip.ipam.Allocator;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.IpamStatus;

/** The address ranges that external routers should send to this host. */
final class OwnedRanges {
    private static final Logger LOG = System.getLogger("weaved.ipam");

    private final Allocator allocator;
    private final BooleanSupplier mayBeClone;
    private volatile boolean hasLeft;
    private boolean wasDisputed;

    /**
     * @param mayBeClone whether the ranges of this peer's name may be another running host's
     */
    OwnedRanges(Allocator allocator, BooleanSupplier mayBeClone) {
        this.allocator = allocator;
        this.mayBeClone = mayBeClone;
    }

    /** The ring does not always show this: the last host has no peer to transfer its ranges to. */
    void markLeft() {
        hasLeft = true;
    }

    /** Whether this host has given up its ranges. Any thread may ask. */
    boolean hasLeft() {
        return hasLeft;
    }

    /** Absent while they are unknown, as opposed to an empty list. On the control loop. */
    Optional<List<Cidr>> current() {
        if (mayBeClone.getAsBoolean()) {
            return Optional.empty();
        }
        if (hasLeft) {
            return Optional.of(List.of());
        }
        // A saved ring may still list ranges that a peer has taken over.
        if (allocator.isChecking()) {
            return Optional.empty();
        }
        IpamStatus status = allocator.status();
        // Two hosts would take the routes of a disputed range from each other in turn.
        boolean isDisputed = status.conflicts().stream().anyMatch(one -> !one.ranges().isEmpty());
        if (isDisputed && !wasDisputed) {
            LOG.log(
                    Level.WARNING,
                    RangesOptions.COMMAND + " is paused by an IPAM conflict: see weave ipam check");
        }
        wasDisputed = isDisputed;
        return status.entries().isEmpty() || isDisputed
                ? Optional.empty()
                : Optional.of(aggregate(allocator.own()));
    }

    /**
     * The fewest CIDRs that cover exactly these disjoint ones, ascending. The allocator does not
     * merge adjacent ring entries.
     */
    static List<Cidr> aggregate(List<Cidr> blocks) {
        List<Cidr> merged = new ArrayList<>();
        for (Cidr block : blocks.stream().sorted(Comparator.comparingLong(Cidr::start)).toList()) {
            Cidr next = block;
            while (!merged.isEmpty() && areHalves(merged.getLast(), next)) {
                next = new Cidr(merged.removeLast().start(), next.prefixLength() - 1);
            }
            merged.add(next);
        }
        return List.copyOf(merged);
    }

    private static boolean areHalves(Cidr lower, Cidr upper) {
        return lower.size() == upper.size() && (lower.start() ^ upper.start()) == lower.size();
    }
}
