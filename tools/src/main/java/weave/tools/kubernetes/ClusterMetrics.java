package weave.tools.kubernetes;

import java.util.List;
import java.util.function.Supplier;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;

/** What the daemon knows of its Kubernetes cluster. */
public final class ClusterMetrics implements MetricGroup {
    private static final Series NODES =
            Series.gauge("weave_kubernetes_nodes", "Nodes of the cluster, this one included.");
    private static final Series UP =
            Series.gauge(
                    "weave_kubernetes_api_up",
                    "1 if the API server responds; 0 while the last known node list is used.");

    private final Supplier<Numbers> numbers;

    /** The numbers at one moment. */
    public record Numbers(int nodes, boolean isUp) {}

    public ClusterMetrics(Supplier<Numbers> numbers) {
        this.numbers = numbers;
    }

    @Override
    public String title() {
        return "Kubernetes";
    }

    @Override
    public List<Series> series() {
        return List.of(NODES, UP);
    }

    @Override
    public void collect(Samples samples) {
        Numbers now = numbers.get();
        samples.add(NODES, now.nodes());
        samples.add(UP, now.isUp() ? 1 : 0);
    }
}
