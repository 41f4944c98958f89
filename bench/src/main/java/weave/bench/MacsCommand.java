package weave.bench;

import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import weave.bench.compare.Figure;
import weave.bench.compare.Spread;
import weave.bench.macs.MacRace;
import weave.bench.report.Environment;
import weave.bench.report.Table;

/** The command {@code weave-bench macs}. */
@Command(
        name = "macs",
        sortOptions = false,
        description =
                "Measure how fast the VXLAN datapath and bridge -batch program remote MAC addresses"
                        + " into the kernel, in separate network namespaces. Requires root.",
        optionListHeading = "%n",
        footer = {
            "",
            "The time for bridge includes its start-up, a few milliseconds.",
            "",
            "Examples:",
            "  weave-bench macs",
            "  weave-bench macs --addresses 1000 --rounds 15 --json macs.json",
        })
final class MacsCommand implements Runnable {
    /** The number of MAC addresses that the datapath keeps. */
    private static final int ADDRESSES_MAX = 65_536;

    private static final int ROUNDS_MAX = 1000;
    private static final int WARMUP_ROUNDS = 5;
    private static final Table TABLE =
            new Table()
                    .text("told by", 22)
                    .figure("median", 8, 2)
                    .figure("low", 8, 2)
                    .figure("high", 8, 2)
                    .figure("rounds", 6, 0)
                    .text("unit", 5);

    @Spec private CommandSpec spec;

    @Option(
            names = "--addresses",
            paramLabel = "<n>",
            defaultValue = "10000",
            description = "Number of MAC addresses per round. [${DEFAULT-VALUE}]")
    private int addresses;

    @Option(
            names = "--rounds",
            paramLabel = "<n>",
            defaultValue = "9",
            description =
                    "Measured rounds, after 5 warm-up rounds; the median is reported."
                            + " [${DEFAULT-VALUE}]")
    private int rounds;

    @Mixin private OutputOptions output;

    @Override
    public void run() {
        Options.checkRange(spec, "--addresses", addresses, 1, ADDRESSES_MAX);
        Options.checkRange(spec, "--rounds", rounds, 1, ROUNDS_MAX);
        TrafficMeasurements.requireRoot();
        output.check();
        Environment environment = Environment.current();
        MacRace.Outcome outcome = MacRace.run(addresses, WARMUP_ROUNDS, rounds, output::progress);
        print(environment, outcome);
        output.write(environment, outcome);
    }

    private void print(Environment environment, MacRace.Outcome outcome) {
        PrintWriter text = output.text();
        text.println(environment.text());
        text.println();
        text.println(TABLE.head());
        for (Figure figure : outcome.figures()) {
            text.println(row(figure.carrier(), figure.spread(), figure.unit()));
        }
        text.println(row("times faster", outcome.times(), "x"));
        text.println();
        text.printf(
                "%d addresses; weaved's first round, before JIT compilation: %.2f ms%n",
                outcome.addresses(), outcome.firstMillis());
        text.println(outcome.version());
        text.flush();
    }

    private static String row(String name, Spread spread, String unit) {
        return TABLE.row(name, spread.median(), spread.low(), spread.high(), spread.count(), unit);
    }
}
