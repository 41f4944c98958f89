package weave.tools.cli;

import java.io.IOException;
import java.net.SocketException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;
import weave.tools.host.WeaveBridge;
import weave.tools.support.http.BareHttp;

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
final class StopCommand implements Callable<Integer> {
    @ParentCommand private WeaveCommand weave;

    @Override
    public Integer call() throws IOException {
        BareHttp.Reply reply;
        try {
            reply = weave.client().stop(false);
        } catch (SocketException nobody) {
            return WeaveBridge.isAtWork(weave.configuredBridge()) ? refuse(nobody) : alreadyDone();
        }
        return reply.isSuccess() ? Daemon.awaitEnd(weave, reply.body()) : weave.print(reply);
    }

    /** Scripts begin with this command, whether a daemon runs or not. */
    private int alreadyDone() {
        weave.complain("weaved is not running");
        return WeaveCommand.OK;
    }

    private int refuse(SocketException reason) {
        weave.complain(weave.absence(reason.getMessage()));
        return WeaveCommand.FAILED;
    }
}
