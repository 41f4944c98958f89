package weave.tools.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.Invocation;
import weave.tools.cli.flows.Coverage;
import weave.tools.flows.model.FlowJson;
import weave.tools.flows.model.FlowQuery;
import weave.tools.flows.model.FlowReport;
import weave.tools.support.http.BareHttp;
import weave.tools.support.http.Response;

/** Turns the daemon's response to a flow query into a report or an error. */
final class FlowReports {
    private FlowReports() {}

    /**
     * Requests a report.
     *
     * @throws CommandException if the daemon refuses, or no host records flows
     */
    static FlowReport fetch(Invocation weave, FlowQuery query) throws IOException {
        BareHttp.Reply reply = weave.client().flows(query);
        if (reply.status() == Response.NOT_FOUND) {
            throw new CommandException(
                    "weaved at "
                            + weave.address()
                            + " does not serve flows: it is an older release, or --page excludes"
                            + " this address; upgrade it, or give its control socket as"
                            + " --http-addr");
        }
        FlowReport report;
        try {
            report =
                    FlowJson.read(
                            CommandException.requireSuccess(reply)
                                    .getBytes(StandardCharsets.UTF_8));
        } catch (IOException _) {
            throw new CommandException(
                    "invalid flow report from "
                            + weave.address()
                            + ": compare the releases with weave version");
        }
        if (report.hosts() == 0) {
            throw new CommandException(Coverage.unavailable(report));
        }
        return report;
    }
}
