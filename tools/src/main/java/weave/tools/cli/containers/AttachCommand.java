package weave.tools.cli.containers;

import static weave.tools.cli.command.CommandException.requireSuccess;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Patience;
import weave.tools.cli.command.Subcommand;
import weave.tools.workload.HostEntry;
import weave.tools.workload.addressing.AddressRequest;

/** {@code weave attach}. */
@Command(
        name = "attach",
        description = {
            "Attaches a container to the overlay network and prints its IP addresses.",
            "",
            "A container is a Docker ID or name, a process ID, or the name or path of a network"
                + " namespace. An address is [ip:]<cidr>, net:<cidr> to allocate one in a subnet,"
                + " or net:default, which is used if no address is given."
        },
        footer = {
            "",
            "Examples:",
            "  weave attach box",
            "  weave attach --resolv-conf -h box.weave.local box",
            "  weave attach 10.32.0.1/12 box",
            "  weave attach net:10.40.0.0/16 -h db.weave.local box"
        })
final class AttachCommand extends Subcommand {
    @Option(
            names = "--no-multicast-route",
            description = "Do not add a multicast route through the overlay interface.")
    private boolean noMulticastRoute;

    @Option(
            names = "--rewrite-hosts",
            description = "Map a Docker container's hostname to its overlay address in /etc/hosts.")
    private boolean rewriteHosts;

    @Option(
            names = "--add-host",
            paramLabel = "<name>:<address>",
            description = "Add an entry to a Docker container's /etc/hosts; may be repeated.")
    private List<String> hosts = List.of();

    @Option(names = "--no-rewrite-hosts", description = "Do not change /etc/hosts (the default).")
    private boolean noRewriteHosts;

    @Option(
            names = "--without-dns",
            description = "Do not register the container's Docker hostname in weaveDNS.")
    private boolean withoutDns;

    @Option(
            names = "--resolv-conf",
            description =
                    "Make this host the name server of a namespace of ip netns, in"
                            + " /etc/netns/<name>/resolv.conf. Exposes the host if necessary.")
    private boolean resolvConf;

    @Option(
            names = "-h",
            paramLabel = "<fqdn>",
            description = "DNS name to register for the container, such as db.weave.local.")
    private String name;

    @Parameters(
            arity = "1..*",
            paramLabel = "[<addr>...] <container>",
            hideParamSyntax = true,
            description = "Optional IP addresses or subnets, then the container.")
    private List<String> arguments;

    @Override
    public Integer call() throws IOException {
        ContainerArguments given = ContainerArguments.split(spec, arguments, AddressRequest::parse);
        checkHosts();
        List<String> switches = new ArrayList<>();
        if (noMulticastRoute) {
            switches.add("no-multicast-route");
        }
        if (rewriteHosts && !noRewriteHosts) {
            switches.add("rewrite-hosts");
        }
        if (withoutDns) {
            switches.add("no-dns");
        }
        List<String> names = name == null ? List.of() : List.of(name);
        Patience.Question attach =
                client ->
                        client.attach(given.container(), given.addresses(), switches, names, hosts);
        if (!resolvConf) {
            return Patience.await(weave, attach);
        }
        NamespaceResolver resolver = resolverOf(given.container());
        resolver.check();
        switches.add("resolv-conf");
        List<String> lines = requireSuccess(Patience.ask(weave, attach)).lines().toList();
        out().println(lines.getFirst());
        resolver.write(lines.subList(1, lines.size()), weave::complain);
        return ExitStatus.OK;
    }

    private static NamespaceResolver resolverOf(String container) {
        return NamespaceResolver.of(container)
                .orElseThrow(() ->
                        new CommandException(
                                "--resolv-conf: "
                                        + container
                                        + " is not in ip netns list; create it with ip netns add,"
                                        + " or for Docker use docker run $(weave dns-args)"));
    }

    private void checkHosts() {
        try {
            hosts.forEach(HostEntry::parse);
        } catch (IllegalArgumentException e) {
            throw usageError("--add-host: " + e.getMessage());
        }
    }
}
