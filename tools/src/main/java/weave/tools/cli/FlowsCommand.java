package weave.tools.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.cli.flows.Coverage;
import weave.tools.cli.flows.FlowTable;
import weave.tools.cli.flows.InlineJson;
import weave.tools.flows.model.FlowQuery;
import weave.tools.flows.model.FlowReport;
import weave.tools.support.Plural;

/** {@code weave flows}. */
@Command(
        name = "flows",
        sortOptions = false,
        description = "Lists the traffic between workloads on all hosts, for up to an hour.",
        footer = {
            "",
            "The period, and any traffic that is missing from it, are reported on stderr.",
            "Exits with 1 if no host records flows.",
            "",
            "Examples:",
            "  weave flows --by-workload",
            "  weave flows --to shop/db --port 5432 --since 5m",
            "  weave flows --namespace shop --denied --follow",
            "  weave flows --would-deny --since 10m",
            "  weave flows --from 10.32.0.0/24 --json"
        })
final class FlowsCommand extends Subcommand {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final int PORT_MAX = 65_535;

    @Option(
            names = "--from",
            paramLabel = "<from>",
            description = "Only this source: a container, workload, host, address or CIDR.")
    private String from = "";

    @Option(
            names = "--to",
            paramLabel = "<to>",
            description = "Only this destination: the same, a service or a domain name.")
    private String to = "";

    @Option(names = "--port", paramLabel = "<port>", description = "Only this destination port.")
    private Integer port;

    @Option(names = "--denied", description = "Only traffic that a policy blocked.")
    private boolean isDenied;

    @Option(
            names = "--would-deny",
            description =
                    "Only traffic that an audited policy would block; with --denied, both kinds.")
    private boolean wouldBeDenied;

    @Mixin private FlowScope scope;

    @Option(
            names = "--by-workload",
            description = "Sum the containers of each pod owner or Compose service.")
    private boolean isByWorkload;

    @Option(
            names = {"-f", "--follow"},
            description = "Keep printing new traffic, until Ctrl-C.")
    private boolean isFollowing;

    @Option(names = "--json", description = "Print JSON; with --follow, one flow per line.")
    private boolean isJson;

    private FlowTable table;
    private List<String> warnings = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        refuseIf(port != null && (port < 1 || port > PORT_MAX), "--port: want 1 to 65535");
        table = new FlowTable(out());
        String follower = isFollowing ? UUID.randomUUID().toString().replace("-", "") : "";
        FlowReport report = fetch(scope.sinceSeconds, follower);
        print(report);
        if (!isJson) {
            weave.complain(
                    Plural.count(report.flows().size(), "flow")
                            + " from "
                            + Coverage.period(report));
        }
        if (isFollowing) {
            follow(follower);
        }
        return ExitStatus.OK;
    }

    /** Polls until stdout is closed. */
    private void follow(String follower) throws InterruptedException {
        long lastSuccess = System.nanoTime();
        while (!out().checkError()) {
            Thread.sleep(POLL_INTERVAL);
            long now = System.nanoTime();
            // A host that has forgotten the token would otherwise repeat the whole period.
            long elapsed = TimeUnit.NANOSECONDS.toSeconds(now - lastSuccess) + 1;
            try {
                print(fetch(Math.clamp(elapsed, 1, FlowQuery.SINCE_SECONDS_MAX), follower));
                lastSuccess = now;
            } catch (IOException _) {
                warn(List.of("cannot reach weaved at " + weave.address() + "; retrying"));
            } catch (CommandException refused) {
                warn(List.of(refused.getMessage().strip() + "; retrying"));
            }
        }
    }

    private FlowReport fetch(int seconds, String follower) throws IOException {
        FlowReport report =
                FlowReports.fetch(
                        weave,
                        new FlowQuery(
                                from,
                                to,
                                scope.namespace,
                                port == null ? 0 : port,
                                isDenied && !wouldBeDenied,
                                seconds,
                                isByWorkload,
                                List.of(),
                                false,
                                false,
                                follower));
        return wouldBeDenied
                ? report.filter(flow -> flow.wouldBeDenied() || (isDenied && flow.isDenied()))
                : report;
    }

    private void print(FlowReport report) throws IOException {
        if (!isJson) {
            table.print(report.flows());
        } else if (isFollowing) {
            InlineJson.printLines(report, out());
        } else {
            InlineJson.printReport(report, out());
        }
        warn(Coverage.warnings(report));
    }

    /** Prints the warnings that the previous poll did not have. */
    private void warn(List<String> current) {
        current.stream().filter(line -> !warnings.contains(line)).forEach(weave::complain);
        warnings = current;
    }
}
