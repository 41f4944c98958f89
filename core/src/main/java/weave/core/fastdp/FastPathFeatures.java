package weave.core.fastdp;

import java.util.Optional;
import weave.core.bulk.BulkTable;

/**
 * The optional features of a fast datapath: probes, limits, direct routing, frame counts and bulk
 * flows.
 */
public interface FastPathFeatures {
    /** Whether it sends and responds to probes. May be called on any thread. */
    default boolean hasProbes() {
        return false;
    }

    /** Probes a neighbour on the path of container frames, until it is forgotten. */
    default void probe(long peer, ProbeListener listener) {}

    /** Stops probing a neighbour that does not respond to probes, and lets it use the bypass. */
    default void stopProbing(long peer) {}

    /** Keeps a probed neighbour off the bypass for this reason; an empty reason ends that. */
    default void holdPlainPath(long peer, String reason) {}

    /**
     * Sets the longest packet for a neighbour. The kernel leaves longer ones to user space.
     *
     * @param mtu in bytes, or {@link KernelDatapath#NO_LIMIT}
     */
    default void limit(long peer, int mtu) {}

    /** Whether direct routing is enabled. May be called on any thread. */
    default boolean hasDirectRouting() {
        return false;
    }

    /** Negotiates direct routing with a neighbour, until the channel is closed. */
    default void routeDirectly(long peer, DirectChannel channel) {}

    /** The state of direct routing to a neighbour. May be called on any thread. */
    default DirectStatus directStatus(long peer) {
        return DirectStatus.OFF;
    }

    /** The table by which it leaves bulk flows to sleeve. May be called on any thread. */
    default Optional<BulkTable> bulkTable() {
        return Optional.empty();
    }

    /** Whether it has {@link #counts}. May be called on any thread. */
    default boolean hasCounts() {
        return false;
    }

    /**
     * The current counts of the frames that the agents do not count; empty while they are unknown.
     * Does not block, and may be called on any thread.
     */
    default Optional<FrameCounts> counts(long peer) {
        return Optional.empty();
    }
}
