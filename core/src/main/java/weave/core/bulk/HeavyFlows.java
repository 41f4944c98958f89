package weave.core.bulk;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Samples one neighbour's slots of the {@link BulkTable}, and chooses the flows that move. */
final class HeavyFlows {
    /** A flow is heavy from this share of the threshold, so that a few hundred can fill a core. */
    private static final double HEAVY_SHARE = 1.0 / 256;

    /** A moved flow returns when it has had less than half of that for this long. */
    private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A flow that is heavy in fewer samples is a short one. */
    private static final int SAMPLES_MIN = 2;

    private final BulkTable table;
    private final int shortId;
    private final Map<Integer, Flow> bySlot = new HashMap<>();

    private static final class Flow {
        final long tag;
        double rate;
        int samples;
        long activeNanos;
        boolean isMoved;

        Flow(long tag) {
            this.tag = tag;
        }
    }

    HeavyFlows(BulkTable table, int shortId) {
        this.table = table;
        this.shortId = shortId;
    }

    /**
     * Reads the counts, and frees the slots of light flows.
     *
     * @param seconds since the last sample
     */
    void sample(double threshold, double seconds, long nowNanos) {
        for (int slot = 0; slot < BulkTable.ENTRIES; slot++) {
            if (table.isHeldFor(slot, shortId)) {
                sample(slot, threshold * HEAVY_SHARE, seconds, nowNanos);
            }
        }
        // Two CPUs may claim a slot at once, and the later one wins.
        bySlot.keySet().removeIf(slot -> !table.isHeldFor(slot, shortId));
    }

    private void sample(int slot, double heavy, double seconds, long nowNanos) {
        long tag = table.tagAt(slot) & ~BulkTable.MOVED;
        Flow flow =
                bySlot.compute(
                        slot, (_, old) -> old != null && old.tag == tag ? old : new Flow(tag));
        flow.rate = table.takeBytes(slot) * Byte.SIZE / seconds;
        flow.samples = Math.min(flow.samples + 1, SAMPLES_MIN);
        if (flow.rate >= (flow.isMoved ? heavy / 2 : heavy)) {
            flow.activeNanos = nowNanos;
        } else if (!flow.isMoved || nowNanos - flow.activeNanos >= CALM_NANOS) {
            table.free(slot);
        }
    }

    /** Moves the heaviest flows, until they add up to this rate; returns whether any moved. */
    boolean move(double rate) {
        List<Flow> candidates =
                bySlot.values().stream()
                        .filter(flow -> !flow.isMoved && flow.samples == SAMPLES_MIN)
                        .sorted(Comparator.comparingDouble(flow -> -flow.rate))
                        .toList();
        double left = rate;
        for (int i = 0; i < candidates.size() && left > 0; i++) {
            Flow flow = candidates.get(i);
            flow.isMoved = true;
            table.move(flow.tag);
            left -= flow.rate;
        }
        return !candidates.isEmpty();
    }

    int movedCount() {
        return (int) bySlot.values().stream().filter(flow -> flow.isMoved).count();
    }

    /** In bit/s. */
    double movedRate() {
        return bySlot.values().stream()
                .filter(flow -> flow.isMoved)
                .mapToDouble(flow -> flow.rate)
                .sum();
    }

    /** Returns all flows to ESP. */
    void clear() {
        bySlot.clear();
        for (int slot = 0; slot < BulkTable.ENTRIES; slot++) {
            if (table.isHeldFor(slot, shortId)) {
                table.free(slot);
            }
        }
    }
}
