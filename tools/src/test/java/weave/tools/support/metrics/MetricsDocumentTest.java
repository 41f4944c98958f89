package weave.tools.support.metrics;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import weave.tools.datapath.DataplaneMetrics;
import weave.tools.support.GeneratedSection;
import weave.tools.workload.ContainerMetrics;

/** Generates the manual's tables of metrics from their help texts. */
class MetricsDocumentTest {
    private static final Path PAGE = Path.of("../docs/operating/metrics.md");

    @Test
    void shouldMatchTheManualWhenTheTablesAreGenerated() {
        StringBuilder page = new StringBuilder();
        for (MetricGroup group : AllMetrics.GROUPS) {
            page.append("\n## ").append(group.title()).append("\n\n");
            if (group instanceof ContainerMetrics) {
                page.append("Served separately at `" + ContainerMetrics.PATH);
                page.append("`, because collecting them inspects every container.\n\n");
            }
            page.append("| series | meaning |\n|---|---|\n");
            AllMetrics.seriesOf(group).forEach(series -> page.append(row(series)));
        }
        page.append("\n## Drop reasons\n\n");
        page.append("Values of the label `reason` of `weave_dataplane_drops_total`:\n\n");
        page.append("| reason | dropped |\n|---|---|\n");
        DataplaneMetrics.dropReasons()
                .forEach((reason, help) -> page.append(row(reason, help.replace("dropped: ", ""))));
        GeneratedSection.check(PAGE, "metrics", page.toString());
    }

    private static String row(Series series) {
        String labels = String.join(",", series.labels());
        return row(series.name() + (labels.isEmpty() ? "" : "{" + labels + "}"), series.help());
    }

    private static String row(String name, String meaning) {
        return "| `%s` | %s |\n".formatted(name, meaning);
    }
}
