package weave.tools.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;

/** {@code weave manual}: what packages ship. */
@Command(
        name = "manual",
        hidden = true,
        description = "Prints a manual page in man (roff) format.",
        footer = {
            "",
            "Examples:",
            "  weave manual weaved | man -l -",
            "  weave manual weave > weave.1"
        })
final class ManualCommand extends Subcommand {
    @Parameters(paramLabel = "weave|weaved", description = "The program whose page is printed.")
    private String program;

    @Override
    public Integer call() {
        CommandLine root = spec.parent().commandLine();
        String page =
                switch (program) {
                    case "weave" -> ManualPage.ofWeave(root.getCommandSpec());
                    case "weaved" -> ManualPage.ofDaemon();
                    default -> throw usageError("'" + program + "': want weave or weaved");
                };
        out().print(page);
        return ExitStatus.OK;
    }
}
