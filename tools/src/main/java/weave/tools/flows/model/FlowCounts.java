package weave.tools.flows.model;

/**
 * The traffic of a flow, in both directions.
 *
 * @param failed the connections that were refused, denied or not answered
 */
public record FlowCounts(long connections, long failed, long packets, long bytes) {
    public static final FlowCounts ZERO = new FlowCounts(0, 0, 0, 0);

    public FlowCounts plus(FlowCounts other) {
        return new FlowCounts(
                connections + other.connections,
                failed + other.failed,
                packets + other.packets,
                bytes + other.bytes);
    }

    public FlowCounts minus(FlowCounts other) {
        return new FlowCounts(
                connections - other.connections,
                failed - other.failed,
                packets - other.packets,
                bytes - other.bytes);
    }

    /** A correction may fall into a period without the traffic that it corrects. */
    public FlowCounts atLeastZero() {
        return new FlowCounts(
                Math.max(0, connections),
                Math.max(0, failed),
                Math.max(0, packets),
                Math.max(0, bytes));
    }
}
