package weave.tools.ipam;

import java.util.function.LongSupplier;
import weave.tools.support.metrics.MetricGroup;
import weave.tools.support.metrics.Samples;
import weave.tools.support.metrics.Series;

/** The results of the ranges command. */
public record RangesMetrics(LongSupplier successes, LongSupplier failures) implements MetricGroup {
    private static final Series RUNS =
            Series.counter(
                    "weave_ranges_command_runs_total",
                    "Runs of --ranges-command by result: success or failure.",
                    "result");

    @Override
    public String title() {
        return "External routes";
    }

    @Override
    public void collect(Samples samples) {
        samples.add(RUNS, successes.getAsLong(), "success");
        samples.add(RUNS, failures.getAsLong(), "failure");
    }
}
