package weave.tools.cli;

import picocli.CommandLine.Command;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;

/** {@code weave setup}: Weave Net fetches its images by it, and scripts begin with it. */
@Command(
        name = "setup",
        hidden = true,
        description = "Does nothing; accepted for compatibility with Weave Net's scripts.",
        footer = {"", "Examples:", "  weave setup && weave launch host2"})
final class SetupCommand extends Subcommand {
    @Override
    public Integer call() {
        String start = weave.installation().startCommand();
        out().println("nothing to set up: start the daemon with " + start);
        return ExitStatus.OK;
    }
}
