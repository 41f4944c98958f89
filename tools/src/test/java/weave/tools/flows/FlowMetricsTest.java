package weave.tools.flows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import weave.tools.flows.model.FlowCounts;
import weave.tools.flows.model.FlowEnd;
import weave.tools.support.http.Request;
import weave.tools.support.http.Routes;
import weave.tools.support.metrics.MetricsRoutes;

/** The bound on labels. */
class FlowMetricsTest {
    @Test
    void shouldSumFurtherWorkloadsWhenTheLabelSetsAreUsedUp() {
        FlowMetrics metrics = new FlowMetrics();
        for (int i = 0; i < FlowMetrics.LABEL_SETS_MAX + 7; i++) {
            FlowEnd end = FlowEnd.of(FlowEnd.Kind.CONTAINER, "job" + i, List.of());
            metrics.add(
                    end,
                    end,
                    /* isEgress= */ true,
                    /* isDenied= */ false,
                    new FlowCounts(1, 0, 1, 1));
        }
        Routes routes = new Routes();
        MetricsRoutes.addTo(routes, List.of(metrics));
        List<String> lines =
                routes.answer(Request.of("GET", "/metrics", ""))
                        .toCompletableFuture()
                        .join()
                        .body()
                        .lines()
                        .filter(line -> line.startsWith("weave_flow_connections_total{"))
                        .toList();
        assertEquals(FlowMetrics.LABEL_SETS_MAX + 1, lines.size());
        assertTrue(
                lines.stream().anyMatch(line -> line.matches(".*others.* 7(\\.0)?")),
                lines.getFirst());
    }
}
