package weave.tools.cli;

import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.support.http.BareHttp;
import weave.tools.support.http.Response;

/** {@code weave status}: one of the daemon's pages, whether it is ready yet or not. */
@Command(
        name = "status",
        description = "Shows the daemon's status, or one status page.",
        footer = {
            "",
            "Examples:",
            "  weave status",
            "  weave status connections",
            "  weave status versions"
        })
final class StatusCommand extends Subcommand {
    private static final List<String> PAGES =
            List.of(
                    "connections",
                    "peers",
                    "targets",
                    "dns",
                    "ipam",
                    "dataplane",
                    "versions",
                    "tasks");

    @Parameters(
            arity = "0..1",
            paramLabel = "connections|peers|targets|dns|ipam|dataplane|versions|tasks",
            description = "Status page to show; an overview by default.")
    private String page = "";

    @Override
    public Integer call() throws IOException {
        refuseIf(
                !page.isEmpty() && !PAGES.contains(page),
                "'"
                        + page
                        + "': want connections, peers, targets, dns, ipam, dataplane, versions or"
                        + " tasks");
        BareHttp.Reply reply = weave.client().status(page);
        if (!reply.isSuccess() && reply.status() != Response.SERVICE_UNAVAILABLE) {
            return weave.print(reply);
        }
        String margin = page.isEmpty() ? "\n" : "";
        out().print(margin + reply.body() + margin);
        return reply.isSuccess() ? ExitStatus.OK : ExitStatus.FAILED;
    }
}
