package weave.bench;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import weave.bench.scenario.Frames;
import weave.bench.scenario.Plan;

/** The options for measurements in memory: how long to measure, and with what frames. */
final class PlanOptions {
    private static final int ITERATIONS_MAX = 1000;
    private static final double SECONDS_MAX = 3600;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--sizes",
            split = ",",
            paramLabel = "<bytes>",
            description = "Frame lengths in bytes, 64 to 65000. [64,256,1400,9000,65000]")
    private List<Integer> sizes;

    @Option(
            names = "--warmup",
            paramLabel = "<seconds>",
            description = "Warm-up time per frame length. [2]")
    private Double warmup;

    @Option(
            names = "--iterations",
            paramLabel = "<n>",
            description = "Iterations per frame length; the median is reported. [5]")
    private Integer iterations;

    @Option(
            names = "--seconds",
            paramLabel = "<seconds>",
            description = "Duration of each iteration. [0.5]")
    private Double seconds;

    @Option(
            names = "--small",
            description = "Smoke test of under a second; the figures are meaningless.")
    private boolean small;

    Plan plan() {
        Plan base = small ? Plan.SMALL : Plan.USUAL;
        Plan plan =
                new Plan(
                        sizes == null ? base.frameLengths() : sizes,
                        warmup == null ? base.warmupSeconds() : warmup,
                        iterations == null ? base.iterations() : iterations,
                        seconds == null ? base.iterationSeconds() : seconds);
        plan.frameLengths().forEach(this::checkSize);
        Options.check(
                command,
                plan.iterations() >= 1 && plan.iterations() <= ITERATIONS_MAX,
                "--iterations: want 1 to 1000");
        Options.check(command, isTime(plan.warmupSeconds()), "--warmup: want 0 to 3600 seconds");
        Options.check(
                command,
                isTime(plan.iterationSeconds()) && plan.iterationSeconds() > 0,
                "--seconds: want more than 0, up to 3600 seconds");
        return plan;
    }

    private void checkSize(int size) {
        Options.check(
                command,
                size >= Frames.LENGTH_MIN && size <= Frames.LENGTH_MAX,
                "--sizes: want 64 to 65000 bytes, got " + size);
    }

    private static boolean isTime(double seconds) {
        return seconds >= 0 && seconds <= SECONDS_MAX;
    }
}
