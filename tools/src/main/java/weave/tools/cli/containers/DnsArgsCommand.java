package weave.tools.cli.containers;

import static weave.tools.cli.command.CommandException.requireSuccess;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Unmatched;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.Response;

/** {@code weave dns-args}: nothing where names are switched off. */
@Command(
        name = "dns-args",
        description = "Prints the docker run options that make a container use weaveDNS.",
        footer = {"", "Examples:", "  docker run $(weave dns-args) -d nginx"})
final class DnsArgsCommand extends Subcommand {
    private static final String EVERYWHERE = "0.0.0.0";

    /** Scripts hand over what docker run is given; of that nothing matters here. */
    @SuppressWarnings("unused") // Picocli fills it.
    @Unmatched
    private List<String> others = new ArrayList<>();

    /** The host name of docker run; without it, this would be the short form of --help. */
    @SuppressWarnings("unused") // Picocli sets it.
    @Option(names = "-h", hidden = true, arity = "1")
    private String hostName;

    @Override
    public Integer call() throws IOException {
        Reply address = weave.names().dnsAddress();
        Reply domain = weave.names().domain();
        if (address.status() == Response.NOT_FOUND) {
            // With --no-dns there is no domain either, and empty output is correct.
            if (!domain.isSuccess()) {
                return ExitStatus.OK;
            }
            throw new CommandException(
                    "the daemon's DNS server is not running: " + DnsLookupCommand.COULD_NOT_LISTEN);
        }
        String server = requireSuccess(address).strip();
        String search = requireSuccess(domain).strip();
        String reachable = server.equals(EVERYWHERE) ? gateway() : server;
        out().println("--dns=" + reachable + " --dns-search=" + search);
        return ExitStatus.OK;
    }

    private String gateway() throws IOException {
        Reply gateway = weave.names().dnsGateway();
        if (gateway.status() == Response.NOT_FOUND) {
            throw new CommandException(
                    "this daemon is too old to choose an address for containers: restart it,"
                            + " set --dns-listen-address, or pass --dns=<address of this host>");
        }
        return requireSuccess(gateway).strip();
    }
}
