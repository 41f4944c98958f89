package weave.tools.support.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import weave.tools.datapath.DataplaneMetrics;
import weave.tools.workload.ContainerMetrics;

/**
 * Keeps docs/operating/metrics.md as the code has it. With {@code -Dmetrics.write=true} it writes
 * the page anew.
 */
class MetricsDocumentTest {
    private static final Path PAGE = Path.of("../docs/operating/metrics.md");

    @Test
    void shouldBeAsTheCodeHasIt() throws IOException {
        String page = page();
        if (Boolean.getBoolean("metrics.write")) {
            Files.writeString(PAGE, page);
        }
        assertEquals(page, Files.readString(PAGE), "regenerate it with -Dmetrics.write=true");
    }

    private static String page() {
        StringBuilder page =
                new StringBuilder(
                        """
                        # Metrics

                        The daemon serves metrics in Prometheus' text format at `/metrics` on both
                        HTTP addresses: `curl http://127.0.0.1:6782/metrics`. Series from Weave Net
                        keep their names and labels. This page is generated from the code.
                        The Helm chart includes [alerts and a dashboard](helm.md#monitoring).
                        """);
        for (MetricGroup group : AllMetrics.GROUPS) {
            page.append("\n## ").append(group.title()).append("\n\n");
            if (group instanceof ContainerMetrics) {
                page.append("Served separately at `" + ContainerMetrics.PATH);
                page.append(
                        "`, because there are many and the daemon inspects each container to"
                                + " collect them.\n\n");
            }
            page.append("| series | type | labels | |\n|---|---|---|---|\n");
            AllMetrics.seriesOf(group).forEach(series -> page.append(row(series)));
        }
        page.append("\n## Drop reasons\n\n");
        page.append("Values of the label `reason` of `weave_dataplane_drops_total`:\n\n");
        page.append("| reason | |\n|---|---|\n");
        DataplaneMetrics.dropReasons()
                .forEach((reason, help) ->
                        page.append("| `")
                                .append(reason)
                                .append("` | ")
                                .append(help)
                                .append(" |\n"));
        return page.toString();
    }

    private static String row(Series series) {
        String labels =
                String.join(
                        ", ", series.labels().stream().map(label -> "`" + label + "`").toList());
        return "| `%s` | %s | %s | %s |\n"
                .formatted(
                        series.name(),
                        series.kind().name().toLowerCase(Locale.ROOT),
                        labels,
                        series.help());
    }
}
