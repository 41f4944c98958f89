package weave.tools.cli;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;
import weave.gossip.dns.DnsName;
import weave.gossip.dns.server.UpstreamServers;
import weave.tools.cli.client.DnsLookup;
import weave.tools.cli.client.NameClient;
import weave.tools.support.http.BareHttp.Reply;

/** {@code weave dns-lookup}: an answer a line; none is no failure, as with dig, but is said. */
@Command(
        name = "dns-lookup",
        description = "Looks up a name in weaveDNS and prints its addresses.",
        footer = {"", "Examples:", "  weave dns-lookup db", "  weave dns-lookup db.weave.local"})
final class DnsLookupCommand implements Callable<Integer> {
    static final String COULD_NOT_LISTEN =
            "port 53 was already in use; choose another address with weaved --dns-listen-address";

    @ParentCommand private WeaveCommand weave;
    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "<name>", description = "DNS name, with or without its domain.")
    private String name;

    @Override
    public Integer call() throws IOException {
        if (name.isEmpty() || DnsName.wire(name).isEmpty()) {
            throw NameArguments.wrong(spec, "\"" + name + "\": want a name like db");
        }
        Reply reply = weave.names().dnsAddressAndPort();
        if (reply.status() == NameClient.NOT_FOUND) {
            weave.complain("the daemon's DNS server is not running: " + whyNot(weave.names()));
            return WeaveCommand.FAILED;
        }
        if (!reply.isSuccess()) {
            return weave.print(reply);
        }
        Optional<InetSocketAddress> server = UpstreamServers.parse(reply.body());
        if (server.isEmpty()) {
            weave.complain("the daemon's DNS address is " + reply.body() + "\n");
            return WeaveCommand.FAILED;
        }
        List<String> answers;
        try {
            answers = DnsLookup.ask(server.get(), name);
        } catch (IOException e) {
            weave.complain("no DNS response from " + reply.body() + ": " + e.getMessage() + "\n");
            return WeaveCommand.FAILED;
        }
        answers.forEach(spec.commandLine().getOut()::println);
        if (answers.isEmpty()) {
            weave.complain(
                    "no address is known for " + name + "; weave status dns lists the names");
        }
        return WeaveCommand.OK;
    }

    /** A daemon that keeps names tells their domain. */
    private static String whyNot(NameClient names) throws IOException {
        return names.domain().isSuccess() ? COULD_NOT_LISTEN : "it is disabled by --no-dns";
    }
}
