package weave.tools.cli.diagnosis;

import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import weave.linux.LinuxException;
import weave.tools.cli.check.CheckLine;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.cli.probe.ProbeException;
import weave.tools.cli.probe.Probes;
import weave.tools.observe.probe.Protocol;
import weave.tools.observe.trace.Trace;
import weave.tools.support.http.BareHttp.Reply;

/** {@code weave trace}. */
@Command(
        name = "trace",
        description = "Shows the overlay route between two endpoints, hop by hop.",
        footer = {
            "",
            "An endpoint is a peer (name, nickname or address), or a container on any host (name,"
                    + " ID, DNS name, IP or MAC address; namespace/name for a pod).",
            "The route is computed from the mesh topology. Exits with 1 if there is none, and lists"
                    + " the missing connections.",
            "",
            "Only --probe sends packets: from a container on this host, or for a peer from and to a"
                    + " temporary container. The destination may also be outside the overlay. Exits"
                    + " with 1 if they do not pass, and names the rule, the device, the host or the"
                    + " network policy that stops them.",
            "",
            "Examples:",
            "  weave trace host1 host3",
            "  weave trace web shop/db-0",
            "  weave trace host1 0a:58:0a:20:00:05",
            "  weave trace host1 10.32.0.5",
            "  weave trace --probe --port=5432 web db"
        })
final class TraceCommand extends Subcommand {
    static final String NEEDS_ROOT = "--probe needs root: run it with sudo";

    private static final Pattern PORT =
            Pattern.compile("(?:(tcp|udp)/)?([1-9][0-9]{0,4})", Pattern.CASE_INSENSITIVE);
    private static final int PORT_MAX = 65_535;

    @Option(names = "--probe", description = "Also test the path with real traffic. Needs root.")
    private boolean probe;

    @Option(
            names = "--port",
            paramLabel = "<port>",
            description = "With --probe: the port, such as 80 or udp/53. [TCP and UDP 7, and ICMP]")
    private String port;

    @Parameters(index = "0", paramLabel = "<from>", description = "Source endpoint.")
    private String from;

    @Parameters(index = "1", paramLabel = "<to>", description = "Destination endpoint.")
    private String to;

    @Override
    public Integer call() throws IOException {
        refuseIf(
                from.isBlank() || to.isBlank(),
                "want two endpoints, each a peer, container, MAC or IP address");
        refuseIf(port != null && !probe, "--port needs --probe");
        if (!probe) {
            return weave.print(weave.client().trace(from, to));
        }
        Optional<Probes.Service> service = Optional.ofNullable(port).map(this::service);
        if (!isRoot()) {
            throw new CommandException(NEEDS_ROOT);
        }
        Reply route = weave.client().trace(from, to);
        // The probe reports an unknown endpoint itself, and accepts an address outside the overlay.
        if (route.isSuccess()) {
            weave.print(route);
            out().flush();
        } else if (route.body().startsWith(Trace.NO_ROUTE)) {
            return weave.print(route);
        }
        try {
            boolean passes = new Probes(weave.address(), this::print).between(from, to, service);
            return passes ? ExitStatus.OK : ExitStatus.FAILED;
        } catch (ProbeException | LinuxException e) {
            throw new CommandException(e.getMessage());
        }
    }

    private void print(CheckLine line) {
        out().println(line.line());
        out().flush();
    }

    private Probes.Service service(String text) {
        Matcher parts = PORT.matcher(text);
        refuseIf(
                !parts.matches() || Integer.parseInt(parts.group(2)) > PORT_MAX,
                "--port: want a port like 80 or udp/53");
        Protocol protocol = "udp".equalsIgnoreCase(parts.group(1)) ? Protocol.UDP : Protocol.TCP;
        return new Probes.Service(protocol, Integer.parseInt(parts.group(2)));
    }
}
