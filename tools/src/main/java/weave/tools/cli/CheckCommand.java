package weave.tools.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import weave.tools.cli.check.HostCheckup;

/** {@code weave check}. */
@Command(
        name = "check",
        description = "Checks this host's kernel, ports, MTU and connections.",
        footer = {
            "",
            "Prints one line per check, marked ok, warn or fail, and exits with 1 if a check fails."
                    + " The daemon need not be running.",
            "",
            "Examples:",
            "  weave check",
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
        boolean isFit = HostCheckup.run(weave.client(), bridge, port, peers, out());
        return isFit ? WeaveCommand.OK : WeaveCommand.FAILED;
    }
}
