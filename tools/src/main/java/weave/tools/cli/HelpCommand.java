package weave.tools.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;

/** {@code weave help}. */
@Command(
        name = "help",
        description = "Prints the list of commands, or the help for one command.",
        footer = {"", "Examples:", "  weave help", "  weave help attach"})
final class HelpCommand extends Subcommand {
    @Parameters(arity = "0..1", paramLabel = "<command>", description = "The command to describe.")
    private String command;

    @Override
    public Integer call() {
        CommandLine root = spec.parent().commandLine();
        CommandLine shown = command == null ? root : root.getSubcommands().get(command);
        if (shown == null) {
            throw new ParameterException(root, "unknown command '" + command + "'; see weave help");
        }
        shown.usage(out());
        return ExitStatus.OK;
    }
}
