package weave.bench;

import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import weave.bench.goals.Goals;
import weave.bench.goals.Selection;

/** The command {@code weave-bench goals}. */
@Command(
        name = "goals",
        sortOptions = false,
        description =
                "Measure weaved against its performance targets and their references, and print a"
                        + " Markdown table. Requires root; the default run takes about 50 minutes.",
        optionListHeading = "%n",
        footer = {
            "",
            "All set-ups stay up and are measured in shuffled rounds. Each ratio is the median of"
                    + " the rounds, with its 95 %% confidence interval. The median decides whether"
                    + " a target is met.",
            "",
            "Examples:",
            "  weave-bench goals --json goals.json",
            "  weave-bench goals --only speed                   about 5 minutes",
            "  weave-bench goals --only kubernetes              about 6 minutes",
            "  weave-bench goals --only direct                  about 5 minutes",
            "  weave-bench goals --only big-tcp                 about 12 minutes",
            "  weave-bench goals --only ipv6                    about 5 minutes",
            "  weave-bench goals --only tiers                   about 4 minutes",
            "  weave-bench goals --only sleeve-c --rounds 15",
            "  weave-bench goals --small                        smoke test",
            "  weave-bench goals --weaved /path/to/bin/weaved   another build",
        })
final class GoalsCommand implements Runnable {
    private static final double MEMORY_SECONDS = 0.5;
    private static final double MEMORY_SECONDS_SMALL = 0.05;

    @Spec private CommandSpec spec;

    @Mixin private WeavedProgram weaved;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "<goal>",
            completionCandidates = GoalNames.class,
            description =
                    "The goals to measure: ${COMPLETION-CANDIDATES}. speed selects the four main"
                        + " goals of sleeve, kubernetes the three for Kubernetes nodes, direct the"
                        + " four of direct routing; defaults, big-tcp, lanes, ipv6 and tiers select"
                        + " theirs. [all but those that a stronger goal has replaced]")
    private List<String> only = List.of();

    @Option(
            names = "--flags",
            paramLabel = "<flags>",
            description = "Additional weaved flags, separated by spaces.",
            defaultValue = "")
    private String flags;

    @Mixin private RoundOptions rounds = new RoundOptions(/* rounds= */ 31, /* seconds= */ 1);
    @Mixin private Runner runner;

    /** The values of {@code --only}, for the help text. */
    static final class GoalNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Selection.names().iterator();
        }
    }

    @Override
    public void run() {
        List<String> names = Selection.names();
        for (String name : only) {
            Options.check(
                    spec,
                    names.contains(name),
                    "--only: want " + String.join(", ", names) + ", got " + name);
        }
        Goals goals =
                new Goals(
                        Selection.of(only),
                        weaved.path(),
                        WeavedOptions.flags(flags),
                        rounds.rounds(),
                        !rounds.isSmall(),
                        rounds.seconds(),
                        rounds.isSmall() ? MEMORY_SECONDS_SMALL : MEMORY_SECONDS);
        Runner.requireRoot();
        runner.runIn((environment, text) -> {
            Goals.Report report = goals.run(runner::progress);
            text.printf(
                    "%s%n%s%n%s%n%n",
                    GoalTable.text(report.goals()), environment.text(), goals.plan().text());
            OutcomeText.printFigures(report.outcome(), text);
            return report;
        });
    }
}
