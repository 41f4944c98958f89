package weave.tools.cli.containers;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import weave.tools.cli.command.Subcommand;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.Response;
import weave.tools.workload.addressing.AddressRequest;

/** {@code weave detach}. */
@Command(
        name = "detach",
        description = {
            "Removes IP addresses from a container and prints them.",
            "",
            "Without an address, all are removed. A container with no address left is detached from"
                + " the overlay network. Addresses and containers are given as for weave attach;"
                + " the prefix length is optional. The changes of attach --resolv-conf are undone."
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
        int status = TakenAway.print(weave, reply, given.addresses(), given.container());
        detachedResolver(given, reply)
                .ifPresent(resolver ->
                        resolver.restore("run weave detach again as root", weave::complain));
        return status;
    }

    /** That of a namespace which has no address left, or no longer exists. */
    private Optional<NamespaceResolver> detachedResolver(ContainerArguments given, Reply reply)
            throws IOException {
        if (reply.status() == Response.NOT_FOUND) {
            return NamespaceResolver.ofDeleted(given.container());
        }
        Optional<NamespaceResolver> resolver =
                NamespaceResolver.of(given.container()).filter(_ -> reply.isSuccess());
        if (resolver.isEmpty() || given.addresses().isEmpty()) {
            return resolver;
        }
        Reply left = weave.client().attached(List.of(given.container()));
        return resolver.filter(_ -> left.isSuccess() && left.body().isBlank());
    }
}
