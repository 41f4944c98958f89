package weave.tools.cli.diagnosis;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.cli.top.Answer;
import weave.tools.cli.top.ContainerTraffic;
import weave.tools.cli.top.Top;
import weave.tools.support.http.BareHttp;

/** {@code weave top}. */
@Command(
        name = "top",
        description = "Shows live throughput per connection or per container.",
        footer = {
            "",
            "Examples:",
            "  weave top",
            "  weave top -i 5 -c 12",
            "  weave top --containers",
        })
final class TopCommand extends Subcommand {
    private static final double INTERVAL_MAX = 3600;
    private static final double MILLIS = 1000;

    @Option(
            names = {"-i", "--interval"},
            paramLabel = "<seconds>",
            description = "Refresh interval in seconds. [1]")
    private double interval = 1;

    @Option(
            names = {"-c", "--count"},
            paramLabel = "<n>",
            description = "Number of refreshes; 0 for no limit. [0]")
    private int count;

    @Option(
            names = "--containers",
            description =
                    "Show the traffic of each container on this host instead of each connection.")
    private boolean containers;

    @Option(
            names = "--db-prefix",
            paramLabel = "<prefix>",
            description =
                    "State file prefix, as given to weaved. [from weaved.conf, or"
                            + " /var/lib/weave/weave]")
    private String databasePrefix;

    @Override
    public Integer call() throws IOException, InterruptedException {
        refuseIf(
                !(interval > 0 && interval <= INTERVAL_MAX),
                "--interval: " + interval + ": want more than 0 and at most 3600 seconds");
        refuseIf(count < 0, "--count: want 0 or more");
        Duration pause = Duration.ofMillis(Math.max(1, Math.round(interval * MILLIS)));
        String prefix = databasePrefix == null ? weave.configuredDatabasePrefix() : databasePrefix;
        Path counters = Path.of(prefix + "counters");
        boolean clears = count == 0 && System.console() != null && System.console().isTerminal();
        try {
            if (containers) {
                Top.runContainers(pause, count, clears, this::traffic, out());
            } else {
                Top.run(counters, pause, count, clears, this::daemon, out());
            }
        } catch (NoSuchFileException e) {
            throw new CommandException(
                    "no counters at " + counters + ": is weaved running, with this --db-prefix?");
        } catch (IOException e) {
            throw new CommandException(e.getMessage());
        }
        return ExitStatus.OK;
    }

    private ContainerTraffic traffic() throws IOException {
        BareHttp.Reply metrics = weave.client().containerMetrics();
        if (!metrics.isSuccess()) {
            throw new IOException(metrics.body().strip());
        }
        return ContainerTraffic.of(metrics.body());
    }

    /** Where no daemon answers, the rates of user space are worth having. */
    private Answer daemon() {
        try {
            BareHttp.Reply metrics = weave.client().metrics();
            return new Answer(
                    weave.report().nickNames(),
                    metrics.isSuccess() ? Answer.carried(metrics.body()) : Map.of());
        } catch (IOException _) {
            return Answer.NONE;
        }
    }
}
