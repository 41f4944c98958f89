package weave.tools.cli.containers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import weave.tools.cli.command.Subcommand;
import weave.tools.workload.addressing.AddressRequest;

/** {@code weave hide}. */
@Command(
        name = "hide",
        description = {
            "Removes the host's exposed IP addresses and prints them.",
            "",
            "Without an address, all are removed."
        },
        footer = {"", "Examples:", "  weave hide", "  weave hide 10.32.0.99"})
final class HideCommand extends Subcommand {
    @Parameters(
            arity = "0..*",
            paramLabel = "<addr>",
            description = "Addresses as for weave expose; the prefix length is optional.")
    private List<String> addresses = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        ContainerArguments.checkAddresses(spec, addresses, AddressRequest::parsePresent);
        DnsClients clients = DnsClients.find();
        int status = TakenAway.print(weave, weave.client().hide(addresses), addresses, "the host");
        clients.warnOfOrphans(weave::complain);
        return status;
    }
}
