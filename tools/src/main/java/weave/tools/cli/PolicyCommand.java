package weave.tools.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import weave.tools.policy.PolicyCheck;
import weave.tools.support.http.BareHttp;
import weave.tools.support.http.Response;

/** {@code weave policy}. */
@Command(
        name = "policy",
        description = "Inspects and validates network policies.",
        footer = {
            "",
            "Examples:",
            "  weave policy status",
            "  weave policy explain web db 5432",
            "  weave policy log",
            "  weave policy check /etc/weave/policy.yaml"
        })
final class PolicyCommand extends Subcommand {
    private static final String DATA = "data: ";
    private static final String NONE =
            "no policies are enforced here: start weaved with --policy=<file>";

    /** Without a command of its own. */
    @Override
    public Integer call() {
        throw usageError("want status, explain, log or check");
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
                            description = "Destination: a container, service, node or address.")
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
                "",
                "Examples:",
                "  weave policy check /etc/weave/policy.yaml",
                "  weave policy check --strict policy.yaml >/dev/null"
            })
    int check(
            @Option(names = "--strict", description = "Exit with 1 on warnings, too.")
                    boolean isStrict,
            @Parameters(
                            paramLabel = "<file>",
                            description = "YAML or JSON file with NetworkPolicy objects.")
                    Path file) {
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
            return check.run(file, isStrict) ? WeaveCommand.OK : WeaveCommand.FAILED;
        } finally {
            out.flush();
        }
    }
}
