package weave.tools.cli.containers;

import java.io.IOException;
import picocli.CommandLine.Command;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;

/** {@code weave config}. */
@Command(
        name = "config",
        description = "Prints the docker option that selects the Docker API proxy.",
        footer = {"", "Examples:", "  docker $(weave config) run -d nginx"})
final class ConfigCommand extends Subcommand {
    @Override
    public Integer call() throws IOException {
        out().println("-H=" + ProxyAddress.find(weave));
        return ExitStatus.OK;
    }
}
