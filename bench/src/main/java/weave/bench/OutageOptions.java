package weave.bench;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of the commands that measure gaps in traffic. */
final class OutageOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--flags",
            paramLabel = "<flags>",
            description = "Additional weaved flags, separated by spaces.",
            defaultValue = "")
    private String flags;

    @Option(
            names = "--rounds",
            paramLabel = "<n>",
            description = "Number of rounds. [${DEFAULT-VALUE}]")
    private int rounds;

    @Option(names = "--small", description = "Smoke test with one round.")
    private boolean small;

    /** Takes the command's default. */
    OutageOptions(int rounds) {
        this.rounds = rounds;
    }

    List<String> flags() {
        return WeavedOptions.flags(flags);
    }

    int rounds() {
        return Options.count(command, "--rounds", rounds, Options.ROUNDS_MAX, small);
    }
}
