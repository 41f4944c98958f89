package weave.tools.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
        description = "Inspects, validates and suggests network policies.",
        footer = {
            "",
            "Examples:",
            "  weave policy status",
            "  weave policy explain web db 5432",
            "  weave policy log",
            "  weave policy suggest --namespace shop",
            "  weave policy check /etc/weave/policy.yaml"
        })
final class PolicyCommand extends Subcommand {
    private static final String DATA = "data: ";
    private static final String NONE =
            "no policies are enforced here: start weaved with --policy=<file>, or run this on a"
                    + " host that has them";

    /** Without a command of its own. */
    @Override
    public Integer call() {
        throw usageError("want status, explain, log, check or suggest");
    }

    @Command(
            name = "status",
            description = "Lists this host's containers and the policies that select each.",
            footer = {"", "Examples:", "  weave policy status"})
    int status() throws IOException {
        return print(weave.client().policies());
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
