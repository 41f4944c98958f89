package weave.tools.cli;

import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.workload.AddressRequest;

/** {@code weave detach}. */
@Command(
        name = "detach",
        description = {
            "Removes IP addresses from a container and prints them.",
            "",
            "Without an address, all are removed. A container with no address left is detached from"
                + " the overlay network. Addresses and containers are given as for weave attach;"
                + " the prefix length is optional."
        },
        footer = {"", "Examples:", "  weave detach box", "  weave detach 10.32.0.1 box"})
final class DetachCommand extends Subcommand {
    @Parameters(
            arity = "1..*",
            paramLabel = "[<addr>...] <container>",
            hideParamSyntax = true,
            description = "Optional IP addresses to remove, then the container.")
    private List<String> arguments;

    @Override
    public Integer call() throws IOException {
        ContainerArguments given =
                ContainerArguments.split(spec, arguments, AddressRequest::parsePresent);
        Reply reply = weave.client().detach(given.container(), given.addresses());
        return TakenAway.print(weave, reply, given.addresses(), given.container());
    }
}
