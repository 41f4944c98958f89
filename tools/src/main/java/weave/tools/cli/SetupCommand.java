package weave.tools.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code weave setup}: Weave Net fetches its images by it, and scripts begin with it. */
@Command(
        name = "setup",
        hidden = true,
        description = "Does nothing; accepted for compatibility with Weave Net's scripts.",
        footer = {"", "Examples:", "  weave setup && weave launch host2"})
final class SetupCommand implements Callable<Integer> {
    @ParentCommand private WeaveCommand weave;
    @Spec private CommandSpec spec;

    @Override
    public Integer call() {
        String start = weave.installation().startCommand();
        spec.commandLine().getOut().println("nothing to set up: start the daemon with " + start);
        return WeaveCommand.OK;
    }
}
