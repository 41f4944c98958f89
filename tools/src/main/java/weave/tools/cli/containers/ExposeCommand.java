package weave.tools.cli.containers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import weave.gossip.ipam.Cidr;
import weave.tools.cli.command.Patience;
import weave.tools.cli.command.Subcommand;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.workload.addressing.AddressRequest;

/** {@code weave expose}. */
@Command(
        name = "expose",
        description = {
            "Gives the host IP addresses on the overlay network and prints them.",
            "",
            "Traffic between the exposed subnet and other networks is masqueraded (NAT) in both"
                    + " directions."
        },
        footer = {
            "",
            "Examples:",
            "  weave expose",
            "  weave expose 10.32.0.99/12 -h host1.weave.local"
        })
final class ExposeCommand extends Subcommand {
    @Option(
            names = "--without-masquerade",
            description = "Disable masquerading (NAT): containers keep their own source addresses.")
    private boolean withoutMasquerade;

    @Option(
            names = "-h",
            paramLabel = "<fqdn>",
            description =
                    "DNS name to register for the host's addresses, such as host1.weave.local.")
    private String name;

    @Parameters(
            arity = "0..*",
            paramLabel = "<addr>",
            description = "[ip:]<cidr>, net:<cidr> or net:default. [net:default]")
    private List<String> addresses = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        ContainerArguments.checkAddresses(spec, addresses, AddressRequest::parse);
        List<String> names = name == null ? List.of() : List.of(name);
        Reply reply =
                Patience.ask(weave, client -> client.expose(addresses, !withoutMasquerade, names));
        int status = weave.print(reply);
        if (withoutMasquerade && reply.isSuccess()) {
            warnIfStillMasqueraded(reply.body());
        }
        return status;
    }

    /** One masqueraded address keeps its whole subnet masqueraded. */
    private void warnIfStillMasqueraded(String granted) throws IOException {
        List<Cidr> exposed =
                Stream.of(granted.strip().split("\\s+"))
                        .map(address -> Cidr.ofOne(Cidr.literal(address)))
                        .toList();
        for (Cidr other : weave.report().masqueraded()) {
            // An IPv6 twin follows its IPv4 address.
            if (other.isIpv4() && exposed.stream().anyMatch(one -> one.isWithin(other))) {
                weave.complain(
                        "warning: %s is still masqueraded; run weave expose --without-masquerade %s"
                                .formatted(other.network(), other));
            }
        }
    }
}
