package weave.tools.cli;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import weave.tools.support.http.BareHttp;

/** {@code weave forget}. */
@Command(
        name = "forget",
        description = "Stops reconnecting to peers; established connections stay open.",
        footer = {"", "Examples:", "  weave forget host2", "  weave forget host3:6783"})
final class ForgetCommand implements Callable<Integer> {
    @ParentCommand private WeaveCommand weave;

    @Parameters(
            arity = "1..*",
            paramLabel = "<peer>",
            description =
                    "host[:port], as given to weave connect or shown by weave status targets. Exits"
                            + " with 1 if it is not a connection target.")
    private List<String> peers;

    @Override
    public Integer call() throws IOException {
        BareHttp.Reply reply = weave.client().forget(peers);
        if (reply.isSuccess() && !reply.body().isEmpty()) {
            weave.complain(reply.body());
            return WeaveCommand.FAILED;
        }
        return weave.print(reply);
    }
}
