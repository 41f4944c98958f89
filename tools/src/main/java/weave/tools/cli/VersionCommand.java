package weave.tools.cli;

import java.io.IOException;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Invocation;
import weave.tools.cli.command.Subcommand;
import weave.tools.support.Version;

/** {@code weave version}: of this command and, if one is running, of the daemon. */
@Command(
        name = "version",
        description = "Prints the versions of this command and of the daemon.",
        footer = {
            "",
            "Examples:",
            "  weave version",
            "  weave --http-addr=/run/weaved.sock version"
        })
final class VersionCommand extends Subcommand {
    @Override
    public Integer call() {
        print(weave, out());
        return ExitStatus.OK;
    }

    static void print(Invocation weave, PrintWriter out) {
        out.println("weave " + Version.current());
        try {
            weave.report().version().ifPresent(daemon -> out.println("weaved " + daemon));
        } catch (IOException _) {
            out.println("weaved does not answer at " + weave.address());
        }
    }
}
