package weave.tools.cli.containers;

import static weave.tools.cli.command.CommandException.requireSuccess;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import weave.gossip.dns.DnsName;
import weave.gossip.dns.server.UpstreamServers;
import weave.tools.cli.client.DnsLookup;
import weave.tools.cli.client.NameClient;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.Response;

/** {@code weave dns-lookup}: an answer a line; none is no failure, as with dig, but is said. */
@Command(
        name = "dns-lookup",
        description = "Looks up a name in weaveDNS and prints its addresses.",
        footer = {"", "Examples:", "  weave dns-lookup db", "  weave dns-lookup db.weave.local"})
final class DnsLookupCommand extends Subcommand {
    static final String COULD_NOT_LISTEN =
            "it cannot listen on port 53 (see weave status); set weaved --dns-listen-address";

    @Parameters(paramLabel = "<name>", description = "DNS name, with or without its domain.")
    private String name;

    @Override
    public Integer call() throws IOException {
        if (name.isEmpty() || DnsName.wire(name).isEmpty()) {
            throw usageError("\"" + name + "\": want a name like db");
        }
        Reply reply = weave.names().dnsAddressAndPort();
        if (reply.status() == Response.NOT_FOUND) {
            throw new CommandException(
                    "the daemon's DNS server is not running: " + whyNot(weave.names()));
        }
        Optional<InetSocketAddress> server = UpstreamServers.parse(requireSuccess(reply));
        if (server.isEmpty()) {
            throw new CommandException("the daemon's DNS address is " + reply.body() + "\n");
        }
        List<String> answers;
        try {
            answers = DnsLookup.ask(server.get(), name);
        } catch (IOException e) {
            throw new CommandException(
                    "no DNS response from " + reply.body() + ": " + e.getMessage() + "\n");
        }
        answers.forEach(out()::println);
        if (answers.isEmpty()) {
            weave.complain(
                    "no address is known for " + name + "; weave status dns lists the names");
        }
        return ExitStatus.OK;
    }

    /** A daemon that keeps names tells their domain. */
    private static String whyNot(NameClient names) throws IOException {
        return names.domain().isSuccess() ? COULD_NOT_LISTEN : "it is disabled by --no-dns";
    }
}
