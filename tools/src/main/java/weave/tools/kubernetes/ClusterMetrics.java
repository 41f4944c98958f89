package weave.tools.kubernetes;

import java.util.function.Supplier;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;

/** Metrics about the Kubernetes cluster. */
public final class ClusterMetrics implements MetricGroup {
    private static final Series NODES =
            Series.gauge("weave_kubernetes_nodes", "Nodes of the cluster, this one included.");
    private static final Series UP =
            Series.gauge(
                    "weave_kubernetes_api_up",
                    "1 if the API server responds; 0 while the last known node list is used.");

    private final Supplier<Snapshot> numbers;

    /** The values at one moment. */
    public record Snapshot(int nodes, boolean isUp) {}

    public ClusterMetrics(Supplier<Snapshot> numbers) {
        this.numbers = numbers;
    }

    @Override
    public String title() {
        return "Kubernetes";
    }

    @Override
    public void collect(Samples samples) {
        Snapshot now = numbers.get();
        samples.add(NODES, now.nodes());
        samples.add(UP, now.isUp() ? 1 : 0);
    }
}
