package weave.bench.compare;

import java.util.List;
import weave.bench.traffic.Probe;

/**
 * Decides which carriers are measured with which probes, for a comparison that does not need every
 * figure of every carrier.
 */
public interface Schedule {
    /** Every carrier is measured with every probe. */
    Schedule ALL = (_, _) -> true;

    /** Tells whether a carrier is measured with a probe. Both are given by name. */
    boolean includes(String carrier, String probe);

    /**
     * Tells whether a carrier may use CPU without traffic. If so, it is suspended while others are
     * measured, which costs time at every turn.
     */
    default boolean mayPollWhenIdle(String carrier) {
        return true;
    }

    /** The time that a measurement takes to begin and to end. */
    default double overheadSeconds() {
        return 0.2;
    }

    /** Returns probes beyond those of the plan. */
    default List<Probe> furtherProbes() {
        return List.of();
    }
}
