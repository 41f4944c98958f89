package weave.bench;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import weave.bench.compare.Figure;
import weave.bench.compare.Spread;
import weave.bench.flows.FlowCosts;
import weave.bench.policy.ProgramTimes;
import weave.bench.report.Environment;
import weave.bench.report.Table;

/** The command {@code weave-bench flows}. */
@Command(
        name = "flows",
        sortOptions = false,
        description =
                "Measure the time per packet and the memory that flow recording adds, and how soon"
                        + " a new flow is reported. Requires root.",
        optionListHeading = "%n",
        footer = {
            "",
            "Examples:",
            "  weave-bench flows",
            "  weave-bench flows --rounds 3 --json flows.json",
        })
final class FlowsCommand implements Runnable {
    private static final int ROUNDS_MAX = 1000;
    private static final int PROGRAM_ROUNDS = 31;
    private static final int PACKETS = 200_000;
    private static final Table TABLE =
            new Table()
                    .text("figure", 16)
                    .figure("median", 8, 1)
                    .figure("low", 8, 1)
                    .figure("high", 8, 1)
                    .figure("rounds", 6, 0)
                    .text("unit", 5);

    @Spec private CommandSpec spec;
    @Mixin private WeavedProgram weaved;

    @Option(
            names = "--rounds",
            paramLabel = "<n>",
            defaultValue = "9",
            description =
                    "Rounds with daemons, of about 40 s each; 0 times only the BPF programs."
                            + " [${DEFAULT-VALUE}]")
    private int rounds;

    @Mixin private OutputOptions output;

    /** The content of the JSON file. */
    record Outcome(List<Figure> figures) {}

    @Override
    public void run() {
        Options.checkRange(spec, "--rounds", rounds, 0, ROUNDS_MAX);
        TrafficMeasurements.requireRoot();
        output.check();
        Environment environment = Environment.current();
        output.progress("timing the BPF programs");
        List<Figure> figures =
                new ArrayList<>(
                        ProgramTimes.measureCounting(FlowCosts.NAME, PROGRAM_ROUNDS, PACKETS));
        if (rounds > 0) {
            figures.addAll(FlowCosts.measure(weaved.path(), rounds, output::progress));
        }
        print(environment, figures);
        output.write(environment, new Outcome(figures));
    }

    private void print(Environment environment, List<Figure> figures) {
        PrintWriter text = output.text();
        text.println(environment.text());
        text.println();
        text.println(TABLE.head());
        for (Figure figure : figures) {
            Spread spread = figure.spread();
            text.println(
                    TABLE.row(
                            figure.metric(),
                            spread.median(),
                            spread.low(),
                            spread.high(),
                            spread.count(),
                            figure.unit()));
        }
        text.println();
        text.println(
                "uncounted: a packet of a known connection without flows; counting, memory: what"
                        + " flows add");
        text.flush();
    }
}
