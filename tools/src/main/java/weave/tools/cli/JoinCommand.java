package weave.tools.cli;

import java.io.IOException;
import picocli.CommandLine.Command;

/** {@code weave join}. */
@Command(
        name = "join",
        description = "Joins a network with a token from weave invite.",
        footer = {"", "Examples:", "  weave join <token>"})
final class JoinCommand extends Subcommand {
    @Override
    public Integer call() throws IOException {
        MemberCommands.connect(weave);
        return WeaveCommand.FAILED;
    }
}
