package weave.bench;

import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import weave.bench.cni.CniRace;
import weave.bench.compare.Figure;
import weave.bench.compare.Spread;
import weave.bench.report.Environment;
import weave.bench.report.Table;

/** The command {@code weave-bench cni}. */
@Command(
        name = "cni",
        sortOptions = false,
        description =
                "Measure container network set-up time with weaved's CNI plugin and, if installed,"
                        + " the standard bridge and host-local plugins. Requires root.",
        optionListHeading = "%n",
        footer = {
            "",
            "Examples:",
            "  weave-bench cni",
            "  weave-bench cni --pods 200 --rounds 5 --json cni.json",
        })
final class CniCommand implements Runnable {
    private static final int PODS_MAX = 1000;
    private static final int ROUNDS_MAX = 1000;
    private static final int WARMUP_ROUNDS = 3;
    private static final Table TABLE =
            new Table()
                    .text("by", 18)
                    .text("time", 6)
                    .figure("median", 8, 2)
                    .figure("low", 8, 2)
                    .figure("high", 8, 2)
                    .figure("rounds", 6, 0)
                    .text("unit", 5);

    @Spec private CommandSpec spec;

    @Mixin private WeavedProgram weaved;

    @Option(
            names = "--pods",
            paramLabel = "<n>",
            defaultValue = "50",
            description = "Number of containers. [${DEFAULT-VALUE}]")
    private int pods;

    @Option(
            names = "--rounds",
            paramLabel = "<n>",
            defaultValue = "9",
            description =
                    "Measured rounds, after 3 warm-up rounds; the median is reported."
                            + " [${DEFAULT-VALUE}]")
    private int rounds;

    @Mixin private OutputOptions output;

    @Override
    public void run() {
        Options.checkRange(spec, "--pods", pods, 1, PODS_MAX);
        Options.checkRange(spec, "--rounds", rounds, 1, ROUNDS_MAX);
        TrafficMeasurements.requireRoot();
        output.check();
        Environment environment = Environment.current();
        CniRace.Outcome outcome =
                CniRace.run(weaved.path(), pods, WARMUP_ROUNDS, rounds, output::progress);
        print(environment, outcome);
        output.write(environment, outcome);
    }

    private void print(Environment environment, CniRace.Outcome outcome) {
        PrintWriter text = output.text();
        text.println(environment.text());
        text.println();
        text.println(TABLE.head());
        for (Figure figure : outcome.figures()) {
            text.println(row(figure.carrier(), figure.metric(), figure.spread(), figure.unit()));
        }
        for (CniRace.Ratio ratio : outcome.ratios()) {
            String name = "weaved / " + CniRace.REFERENCE;
            text.println(row(name, ratio.metric(), ratio.spread(), "x"));
        }
        text.println();
        text.println(
                "plugin: a VERSION call (process start-up); one: adding one container; all: adding "
                        + outcome.pods()
                        + " concurrently");
        text.flush();
    }

    private static String row(String name, String metric, Spread spread, String unit) {
        return TABLE.row(
                name, metric, spread.median(), spread.low(), spread.high(), spread.count(), unit);
    }
}
