package weave.tools.flows;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import weave.tools.flows.model.FlowCounts;
import weave.tools.flows.model.FlowEnd;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;

/** The traffic between workloads, as this host's containers see it. Thread-safe. */
public final class FlowMetrics implements MetricGroup {
    /** Further pairs of workloads are summed as {@code (others)}. */
    static final int LABEL_SETS_MAX = 500;

    private static final long IDLE_NANOS = TimeUnit.HOURS.toNanos(1);

    private static final Series CONNECTIONS =
            series(
                    "connections",
                    "Connections between workloads, with --flow-metrics. The client's"
                            + " host counts a connection with direction egress, and the server's"
                            + " host with direction ingress.");
    private static final Series FAILED =
            series("failed_connections", "Connections refused, denied or not answered.");
    private static final Series PACKETS =
            series("packets", "Packets between workloads, in both directions.");
    private static final Series BYTES =
            series("bytes", "Bytes between workloads, in both directions.");

    private final Map<Labels, Total> totals = new HashMap<>();

    private record Labels(String source, String destination, String direction, String verdict) {}

    private record Total(FlowCounts counts, long updatedNanos) {}

    private static Series series(String unit, String help) {
        return Series.counter(
                "weave_flow_" + unit + "_total",
                help,
                "source",
                "destination",
                "direction",
                "verdict");
    }

    /** Counts traffic. Corrections are ignored, because a counter must not decrease. */
    public synchronized void add(
            FlowEnd source,
            FlowEnd destination,
            boolean isEgress,
            boolean isDenied,
            FlowCounts counts) {
        Labels labels =
                new Labels(
                        source.workloadName(),
                        destination.workloadName(),
                        isEgress ? "egress" : "ingress",
                        isDenied ? "denied" : "allowed");
        if (totals.size() >= LABEL_SETS_MAX && !totals.containsKey(labels)) {
            String others = FlowEnd.OVERFLOW.name();
            labels = new Labels(others, others, labels.direction, labels.verdict);
        }
        totals.merge(
                labels,
                new Total(counts.atLeastZero(), System.nanoTime()),
                (old, added) -> new Total(old.counts.plus(added.counts), added.updatedNanos));
    }

    @Override
    public String title() {
        return "Flows";
    }

    @Override
    public synchronized void collect(Samples samples) {
        long now = System.nanoTime();
        totals.values().removeIf(total -> now - total.updatedNanos > IDLE_NANOS);
        totals.forEach((labels, total) -> {
            String[] values = {labels.source, labels.destination, labels.direction, labels.verdict};
            samples.add(CONNECTIONS, total.counts.connections(), values);
            samples.add(FAILED, total.counts.failed(), values);
            samples.add(PACKETS, total.counts.packets(), values);
            samples.add(BYTES, total.counts.bytes(), values);
        });
    }
}
