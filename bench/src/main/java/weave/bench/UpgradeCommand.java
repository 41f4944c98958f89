package weave.bench;

import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import weave.bench.compare.Figure;
import weave.bench.report.Environment;
import weave.bench.report.Table;
import weave.bench.upgrade.Upgrade;

/** The command {@code weave-bench upgrade}. */
@Command(
        name = "upgrade",
        sortOptions = false,
        description =
                "Measure the longest gap in traffic while a daemon hands over to its successor,"
                        + " with one UDP echo per millisecond. Requires root.",
        optionListHeading = "%n",
        footer = {
            "",
            "It measures encrypted sleeve and the kernel datapath.",
            "",
            "Examples:",
            "  weave-bench upgrade",
            "  weave-bench upgrade --rounds 4 --json upgrade.json",
        })
final class UpgradeCommand implements Runnable {
    private static final int ROUNDS = 10;
    private static final int ROUNDS_MAX = 1000;
    private static final Table TABLE =
            new Table()
                    .text("datapath", 18)
                    .text("figure", 18)
                    .figure("median", 8, 0)
                    .figure("best", 8, 0)
                    .figure("worst", 8, 0)
                    .figure("times", 5, 0);

    @Spec private CommandSpec spec;
    @Mixin private WeavedProgram weaved;

    @Option(
            names = "--flags",
            paramLabel = "<flags>",
            description = "Additional weaved flags, separated by spaces.",
            defaultValue = "")
    private String flags;

    @Option(
            names = "--rounds",
            paramLabel = "<n>",
            description = "Number of handovers per datapath. [10]")
    private Integer rounds;

    @Option(names = "--small", description = "Smoke test with one round.")
    private boolean small;

    @Mixin private OutputOptions output;

    @Override
    public void run() {
        int count = rounds != null ? rounds : small ? 1 : ROUNDS;
        if (count < 1 || count > ROUNDS_MAX) {
            throw new ParameterException(
                    spec.commandLine(), "--rounds: want 1 to 1000, got " + count);
        }
        List<String> all = WeavedOptions.flags(flags);
        String program = weaved.path();
        TrafficMeasurements.requireRoot();
        output.check();
        Environment environment = Environment.current();
        if (environment.isBusy()) {
            output.progress("the machine is busy with other work");
        }
        Upgrade.Outcome outcome = Upgrade.run(program, all, count, output::progress);
        print(environment, outcome);
        output.write(environment, outcome);
    }

    private void print(Environment environment, Upgrade.Outcome outcome) {
        PrintWriter text = output.text();
        text.println(environment.text());
        text.println();
        text.println(TABLE.head());
        for (Figure figure : outcome.figures()) {
            text.println(
                    TABLE.row(
                            figure.carrier(),
                            figure.metric(),
                            figure.spread().median(),
                            figure.spread().lowest(),
                            figure.spread().highest(),
                            figure.spread().count()));
        }
        text.println();
        text.println(
                "-gap, -baseline: longest time without a response during and before a handover, in"
                        + " ms");
        text.println("-lost: echoes without a response");
        text.println(outcome.version());
        text.flush();
    }
}
