package weave.tools.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;
import weave.tools.cli.client.NameClient;
import weave.tools.support.http.BareHttp.Reply;

/** {@code weave dns-args}: nothing where names are switched off. */
@Command(
        name = "dns-args",
        description = "Prints the docker run options that make a container use weaveDNS.",
        footer = {"", "Examples:", "  docker run $(weave dns-args) -d nginx"})
final class DnsArgsCommand implements Callable<Integer> {
    private static final String EVERYWHERE = "0.0.0.0";

    @ParentCommand private WeaveCommand weave;
    @Spec private CommandSpec spec;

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
        if (address.status() == NameClient.NOT_FOUND) {
            return withoutServer(domain.isSuccess());
        }
        if (!address.isSuccess() || !domain.isSuccess()) {
            return weave.print(address.isSuccess() ? domain : address);
        }
        if (address.body().strip().equals(EVERYWHERE)) {
            address = weave.names().dnsGateway();
            if (address.status() == NameClient.NOT_FOUND) {
                weave.complain(
                        "this daemon is too old to choose an address for containers: restart it,"
                            + " set --dns-listen-address, or pass --dns=<address of this host>");
                return WeaveCommand.FAILED;
            }
            if (!address.isSuccess()) {
                return weave.print(address);
            }
        }
        spec.commandLine()
                .getOut()
                .println(
                        "--dns="
                                + address.body().strip()
                                + " --dns-search="
                                + domain.body().strip());
        return WeaveCommand.OK;
    }

    /** Nothing is the right answer if nobody wants names; else somebody would miss them. */
    private int withoutServer(boolean namesAreKept) {
        if (!namesAreKept) {
            return WeaveCommand.OK;
        }
        weave.complain(
                "the daemon's DNS server is not running: " + DnsLookupCommand.COULD_NOT_LISTEN);
        return WeaveCommand.FAILED;
    }
}
