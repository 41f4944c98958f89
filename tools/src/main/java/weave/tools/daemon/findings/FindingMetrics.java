package weave.tools.daemon.findings;

import java.util.List;
import java.util.function.Supplier;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;

/** The list of findings, counted by reason. Subjects are no labels: they are unbounded. */
public final class FindingMetrics implements MetricGroup {
    private static final Series FINDINGS =
            Series.gauge(
                    "weave_findings",
                    "Current findings, by reason code and by severity: warn or fail. A reason"
                            + " without findings has no series.",
                    "reason",
                    "severity");

    private final Supplier<List<FindingReport>> findings;

    public FindingMetrics(Supplier<List<FindingReport>> findings) {
        this.findings = findings;
    }

    @Override
    public String title() {
        return "Findings";
    }

    @Override
    public void collect(Samples samples) {
        findings.get().forEach(one -> samples.add(FINDINGS, 1, one.reason(), one.severity()));
    }
}
