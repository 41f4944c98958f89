package weave.tools.cli;

import static weave.tools.cli.command.CommandException.requireSuccess;

import java.io.IOException;
import java.net.SocketException;
import picocli.CommandLine.Command;
import weave.tools.cli.command.Daemon;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.host.WeaveBridge;

/** {@code weave stop}. */
@Command(
        name = "stop",
        description = {
            "Stops the daemon; containers stay attached.",
            "",
            "Containers on this host can still reach each other, and the next start adopts them."
                    + " Succeeds if no daemon is running."
        },
        footer = {"", "Examples:", "  weave stop", "  weave --http-addr=/run/weaved.sock stop"})
final class StopCommand extends Subcommand {
    @Override
    public Integer call() throws IOException {
        try {
            Daemon.awaitEnd(requireSuccess(weave.client().stop(false)));
        } catch (SocketException unreachable) {
            if (WeaveBridge.isAtWork(weave.configuredBridge())) {
                throw unreachable;
            }
            // Scripts begin with this command, whether a daemon runs or not.
            weave.complain("weaved is not running");
        }
        return ExitStatus.OK;
    }
}
