package weave.tools.cli.diagnosis;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import weave.linux.LinuxException;
import weave.tools.cli.check.CheckLine;
import weave.tools.cli.check.HostCheckup;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.cli.probe.ProbeException;
import weave.tools.cli.probe.Probes;

/** {@code weave check}. */
@Command(
        name = "check",
        description = "Checks this host's kernel, ports, MTU and connections.",
        footer = {
            "",
            "Prints one line per check, marked ok, warn or fail, and exits with 1 if a check fails."
                    + " The daemon need not be running.",
            "",
            "With --probe, a temporary container also sends real traffic to a local container,"
                    + " to other hosts, to DNS and to the gateway. Where traffic stops, the line"
                    + " names the rule, the device or the host.",
            "",
            "Examples:",
            "  weave check",
            "  weave check --probe",
            "  weave check host2 host3:6783"
        })
final class CheckCommand extends Subcommand {
    private static final int PORT_MAX = 65_535;

    @Option(
            names = "--port",
            paramLabel = "<port>",
            description = "Mesh port, as given to weaved. [from weaved.conf, or 6783]")
    private Integer port;

    @Option(
            names = {"--interface", "--weave-bridge"},
            paramLabel = "<name>",
            description =
                    "Bridge to check if the daemon is not running. [from weaved.conf, or weave]")
    private String bridge;

    @Option(names = "--probe", description = "Also test the paths of containers. Needs root.")
    private boolean probe;

    @Parameters(
            paramLabel = "<peer>",
            description = "Peers to test for reachability, as host[:port].")
    private List<String> peers = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        if (port == null) {
            port = weave.configuredPort();
        }
        if (bridge == null) {
            bridge = weave.configuredBridge();
        }
        refuseIf(port < 1 || port > PORT_MAX, "--port: want 1 to 65535");
        if (probe && !isRoot()) {
            throw new CommandException(TraceCommand.NEEDS_ROOT);
        }
        boolean isFit = HostCheckup.run(weave.client(), bridge, port, peers, out());
        if (probe) {
            out().flush();
            isFit &= probePaths();
        }
        return isFit ? ExitStatus.OK : ExitStatus.FAILED;
    }

    private boolean probePaths() {
        List<CheckLine.Level> levels = new ArrayList<>();
        Consumer<CheckLine> printer =
                line -> {
                    levels.add(line.level());
                    out().println(line.line());
                    out().flush();
                };
        try {
            new Probes(weave.address(), printer).all();
        } catch (ProbeException | LinuxException e) {
            printer.accept(CheckLine.fail("probe", e.getMessage(), ""));
        } catch (IOException _) {
            printer.accept(CheckLine.fail("probe", "the daemon does not answer", "start it"));
        }
        return !levels.contains(CheckLine.Level.FAIL);
    }
}
