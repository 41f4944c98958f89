package weave.bench;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** How often a command measures everything in turn, and how long each time. */
final class RoundOptions {
    private static final int SECONDS_MAX = 600;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--rounds",
            paramLabel = "<n>",
            description =
                    "Number of shuffled rounds; each yields one sample per ratio."
                            + " [${DEFAULT-VALUE}]")
    private int rounds;

    @Option(
            names = "--seconds",
            paramLabel = "<n>",
            description = "Duration of each traffic measurement. [${DEFAULT-VALUE}]")
    private int seconds;

    @Option(
            names = "--small",
            description =
                    "Smoke test with one round of one second per measurement; the figures are"
                            + " meaningless.")
    private boolean small;

    /** Takes the command's defaults. */
    RoundOptions(int rounds, int seconds) {
        this.rounds = rounds;
        this.seconds = seconds;
    }

    boolean isSmall() {
        return small;
    }

    int rounds() {
        return Options.count(command, "--rounds", rounds, Options.ROUNDS_MAX, small);
    }

    int seconds() {
        return Options.count(command, "--seconds", seconds, SECONDS_MAX, small);
    }
}
