package weave.tools.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import weave.core.policy.NamespacePolicy;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.policy.file.PolicyCheck;
import weave.tools.support.http.BareHttp;
import weave.tools.support.http.Response;

/** {@code weave policy}. */
@Command(
        name = "policy",
        description = "Applies, inspects, validates and suggests network policies.",
        footer = {
            "",
            "Examples:",
            "  weave policy apply policy.yaml",
            "  weave policy status",
            "  weave policy explain web db 5432",
            "  weave policy log",
            "  weave policy suggest --namespace shop",
            "  weave policy check /etc/weave/policy.yaml"
        })
final class PolicyCommand extends Subcommand {
    private static final String DATA = "data: ";
    private static final String NONE =
            "no policies are enforced here: start weaved with --policy=<file> or --network-policy,"
                    + " or run this on a host that has them";

    /** Without a command of its own. */
    @Override
    public Integer call() {
        throw usageError("want apply, show, rollback, status, explain, log, check or suggest");
    }

    @Command(
            name = "apply",
            description = "Makes a file the network's policy. Run it on an administrator.",
            footer = {
                "",
                "The file must pass weave policy check. Every member stores it, and those with",
                "--network-policy enforce it.",
                "",
                "Examples:",
                "  weave policy apply policy.yaml"
            })
    int apply(
            @Parameters(
                            paramLabel = "<file>",
                            description = "YAML or JSON file with policy objects.")
                    Path file)
            throws IOException {
        return new NetworkPolicies(weave, out()).apply(file);
    }

    @Command(
            name = "show",
            description = "Prints the network's policy, or an earlier version of it.",
            footer = {
                "",
                "Examples:",
                "  weave policy show >policy.yaml",
                "  weave policy show --list",
                "  weave policy show 3"
            })
    int show(
            @Option(names = "--list", description = "List the versions that are kept.")
                    boolean isList,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "<version>",
                            description = "The version's number. [the newest]")
                    String version)
            throws IOException {
        if (isList && version != null) {
            throw new ParameterException(spec.subcommands().get("show"), "--list takes no version");
        }
        NetworkPolicies network = new NetworkPolicies(weave, out());
        return isList ? network.list() : network.show(number("show", version));
    }

    @Command(
            name = "rollback",
            description = "Applies an earlier version of the network's policy as a new one.",
            footer = {"", "Examples:", "  weave policy rollback", "  weave policy rollback 3"})
    int rollback(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "<version>",
                            description = "A number from weave policy show --list. [the previous]")
                    String version)
            throws IOException {
        return new NetworkPolicies(weave, out()).rollback(number("rollback", version));
    }

    private Optional<Long> number(String command, String version) {
        if (version != null && !version.matches("[0-9]{1,18}")) {
            throw new ParameterException(
                    spec.subcommands().get(command),
                    "<version>: want a number from weave policy show --list");
        }
        return Optional.ofNullable(version).map(Long::valueOf);
    }

    @Command(
            name = "status",
            description =
                    "Lists the policies of this host's containers, and each member's version.",
            footer = {"", "Examples:", "  weave policy status"})
    int status() throws IOException {
        BareHttp.Reply here = weave.client().policies();
        boolean isOff = here.status() == Response.NOT_FOUND;
        if (!isOff && weave.print(here) != ExitStatus.OK) {
            return ExitStatus.FAILED;
        }
        out().flush();
        Optional<BareHttp.Reply> members = new NetworkPolicies(weave, out()).members();
        if (members.isEmpty()) {
            return isOff ? print(here) : ExitStatus.OK;
        }
        out().print(isOff ? "" : "\n");
        return weave.print(members.get());
    }

    @Command(
            name = "explain",
            description = "Shows whether a connection is allowed, and which policies decide.",
            footer = {
                "",
                "Examples:",
                "  weave policy explain web db 5432",
                "  weave policy explain shop/web-1 10.32.0.7 udp/53",
                "  weave policy explain node1 shop/checkout 443",
                "  weave policy explain web api.example.com 443",
                "  weave policy explain web db              # all allowed ports"
            })
    int explain(
            @Parameters(
                            index = "0",
                            paramLabel = "<from>",
                            description = "Source: a container, service, node or IP address.")
                    String from,
            @Parameters(
                            index = "1",
                            paramLabel = "<to>",
                            description = "Destination: the same, or a domain name.")
                    String to,
            @Parameters(
                            index = "2",
                            arity = "0..1",
                            paramLabel = "<port>",
                            defaultValue = "",
                            description = "Destination port, such as 5432 or udp/53.")
                    String port)
            throws IOException {
        return print(weave.client().explainPolicy(from, to, port));
    }

    @Command(
            name = "log",
            description = "Streams the traffic that policies block, until Ctrl-C.",
            footer = {"", "Examples:", "  weave policy log"})
    int log() throws IOException {
        PrintWriter out = out();
        int status =
                weave.client()
                        .followPolicyLog(line -> {
                            if (line.startsWith(DATA) && line.length() > DATA.length()) {
                                out.println(line.substring(DATA.length()));
                                out.flush();
                            }
                        });
        throw new CommandException(status == Response.NOT_FOUND ? NONE : "the daemon has exited");
    }

    private int print(BareHttp.Reply reply) {
        if (reply.status() == Response.NOT_FOUND) {
            throw new CommandException(NONE);
        }
        return weave.print(reply);
    }

    @Command(
            name = "check",
            description = "Validates a policy file as Kubernetes would, and describes it.",
            footer = {
                "",
                "Errors and warnings go to stderr, with line numbers. An error exits with 1.",
                "With --against-flows, so does observed TCP, UDP or SCTP traffic that the file",
                "would block. --namespace and --since select that traffic.",
                "",
                "Examples:",
                "  weave policy check /etc/weave/policy.yaml",
                "  weave policy check --strict policy.yaml >/dev/null",
                "  weave policy check --against-flows policy.yaml --since 30m"
            })
    int check(
            @Option(names = "--strict", description = "Exit with 1 on warnings, too.")
                    boolean isStrict,
            @Option(
                            names = "--against-flows",
                            description = "List the observed traffic that the file would block.")
                    boolean isAgainstFlows,
            @Mixin FlowScope scope,
            @Parameters(
                            paramLabel = "<file>",
                            description = "YAML or JSON file with policy objects.")
                    Path file)
            throws IOException {
        if (!isAgainstFlows) {
            CommandLine command = spec.subcommands().get("check");
            if (Stream.of("--namespace", "--since")
                    .anyMatch(command.getParseResult()::hasMatchedOption)) {
                throw new ParameterException(
                        command, "--namespace and --since need --against-flows");
            }
            return describe(file, isStrict);
        }
        List<NamespacePolicy> policies = new ArrayList<>();
        PolicyCheck check = new PolicyCheck(_ -> {}, weave::complain, policies::add);
        if (!check.run(file, isStrict)) {
            return ExitStatus.FAILED;
        }
        return new FlowPolicies(weave, out(), scope)
                .check(file, policies, check.tiered(), isStrict);
    }

    @Command(
            name = "suggest",
            description = "Prints policies that allow only the observed traffic and DNS.",
            footer = {
                "",
                "Comments state the period, and the traffic and workloads that were left out.",
                "",
                "Examples:",
                "  weave policy suggest >policy.yaml",
                "  weave policy suggest --namespace shop --since 30m >shop.yaml"
            })
    int suggest(@Mixin FlowScope scope) throws IOException {
        return new FlowPolicies(weave, out(), scope).suggest();
    }

    private int describe(Path file, boolean isStrict) {
        PrintWriter out = out();
        try {
            // Unlike println, print does not flush each of perhaps a million lines.
            PolicyCheck check =
                    new PolicyCheck(
                            line -> out.print(line + "\n"),
                            line -> {
                                out.flush();
                                weave.complain(line);
                            });
            return check.run(file, isStrict) ? ExitStatus.OK : ExitStatus.FAILED;
        } finally {
            out.flush();
        }
    }
}
