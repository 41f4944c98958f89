package weave.tools.support.metrics;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;

/** What monitoring systems scrape. */
public final class MetricsRoutes {
    private MetricsRoutes() {}

    /** The response to a scrape. */
    public static Response page(List<MetricGroup> groups) {
        return new Response(Response.OK, MetricsText.CONTENT_TYPE, MetricsText.render(groups));
    }

    /** Adds {@code /metrics}. */
    public static void addTo(Routes routes, List<MetricGroup> groups) {
        List<MetricGroup> all = List.copyOf(groups);
        routes.add("GET", "/metrics", _ -> CompletableFuture.completedStage(page(all)));
    }
}
