package weave.tools.cli.peers;

import static weave.tools.cli.command.CommandException.requireSuccess;

import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;

/** {@code weave forget}. */
@Command(
        name = "forget",
        description = "Stops reconnecting to peers; established connections stay open.",
        footer = {"", "Examples:", "  weave forget host2", "  weave forget host3:6783"})
final class ForgetCommand extends Subcommand {
    @Parameters(
            arity = "1..*",
            paramLabel = "<peer>",
            description =
                    "host[:port], as given to weave connect or shown by weave status targets. Exits"
                            + " with 1 if it is not a connection target.")
    private List<String> peers;

    @Override
    public Integer call() throws IOException {
        String unknown = requireSuccess(weave.client().forget(peers));
        if (!unknown.isEmpty()) {
            throw new CommandException(unknown);
        }
        return ExitStatus.OK;
    }
}
