package weave.gossip.ipam;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Knows which of our addresses are in use and which are free. Free addresses that are disputed are
 * withheld: they are neither handed out nor given away.
 */
final class Space {
    private final AddressSet used = new AddressSet();
    private final AddressSet free = new AddressSet();
    private final AddressSet withheld = new AddressSet();
    private List<AddressRange> inherited = List.of();
    private List<AddressRange> quarantined = List.of();

    /** Adds ranges to our addresses. What is new is free. */
    void add(List<AddressRange> owned) {
        AddressSet added = new AddressSet();
        owned.forEach(added::add);
        added.removeAll(used);
        added.ranges().forEach(free::add);
    }

    /**
     * Withholds these ranges from now on, and no others.
     *
     * @param ofOthers may have had holders elsewhere; withheld while there are other addresses
     * @param lastResort are known to have had holders; withheld even longer
     */
    void withhold(
            List<AddressRange> disputed,
            List<AddressRange> ofOthers,
            List<AddressRange> lastResort) {
        withheld.clear();
        disputed.forEach(withheld::add);
        inherited = ofOthers;
        quarantined = lastResort;
    }

    void clear() {
        used.clear();
        free.clear();
    }

    /**
     * Takes the lowest free address of a range into use. Of inherited ones it takes the highest,
     * which their previous owner would have allocated last.
     */
    OptionalLong allocate(AddressRange within) {
        List<AddressRange> pieces = available(within);
        if (pieces.isEmpty()) {
            return OptionalLong.empty();
        }
        long lowest = pieces.getFirst().start();
        boolean isInherited = inherited.stream().anyMatch(range -> range.contains(lowest));
        long address = isInherited ? pieces.getLast().end() - 1 : lowest;
        claim(address);
        return OptionalLong.of(address);
    }

    /** Takes one address into use; returns whether it was free. */
    boolean claim(long address) {
        if (!free.contains(address)) {
            return false;
        }
        free.remove(AddressRange.of(address));
        used.add(AddressRange.of(address));
        return true;
    }

    /**
     * Takes out a block for another peer: the biggest free one that is aligned to its size. If that
     * is most of what we have, we keep its lower half. Empty if there is nothing to give.
     */
    AddressRange donate(AddressRange within) {
        AddressRange best = new AddressRange(within.start(), within.start());
        for (AddressRange piece : available(within)) {
            AddressRange block = piece.size() < best.size() ? best : piece.biggestBlock();
            best = block.size() >= best.size() ? block : best;
        }
        if (!best.isEmpty() && best.size() > freeCount(within) / 2) {
            best = new AddressRange(best.start() + best.size() / 2, best.end());
        }
        free.remove(best);
        return best;
    }

    /** Takes out one of the blocks, or what {@link #donate} gives if that is less. */
    AddressRange donateBlock(AddressRange within, Blocks blocks) {
        Optional<AddressRange> block =
                blocks.choose(AddressSet.of(available(within)))
                        .filter(it -> it.size() <= freeCount(within) / 2);
        block.ifPresent(free::remove);
        return block.orElseGet(() -> donate(within));
    }

    long freeCount(AddressRange within) {
        return free.size(within);
    }

    long freeCount() {
        return free.size();
    }

    long usedCount() {
        return used.size();
    }

    /** Whether any address of a range is in use, or not ours. */
    boolean isAnyInUse(AddressRange range) {
        return !free.containsAll(range);
    }

    List<AddressRange> used() {
        return used.ranges();
    }

    List<AddressRange> free() {
        return free.ranges();
    }

    private List<AddressRange> available(AddressRange within) {
        AddressSet available = new AddressSet();
        free.ranges(within).forEach(available::add);
        available.removeAll(withheld);
        List<AddressRange> best = available.ranges();
        for (List<AddressRange> avoided : List.of(quarantined, inherited)) {
            avoided.forEach(available::remove);
            best = available.size() > 0 ? available.ranges() : best;
        }
        return best;
    }
}
