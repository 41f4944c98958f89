package weave.tools.cli;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.weaved.Flags;

/** {@code weave completion}. */
@Command(
        name = "completion",
        description = {
            "Prints a shell completion script for bash or zsh.",
            "",
            "It completes commands, options, peers, containers and DNS names."
        },
        footer = {
            "",
            "Examples:",
            "  source <(weave completion bash)       # in ~/.bashrc",
            "  source <(weave completion zsh)        # in ~/.zshrc",
            "  weave completion bash > /usr/share/bash-completion/completions/weave"
        })
final class CompletionCommand extends Subcommand {
    private static final List<String> SHELLS = List.of("bash", "zsh");

    @Parameters(paramLabel = "bash|zsh", description = "The shell to generate the script for.")
    private String shell;

    @Override
    public Integer call() {
        refuseIf(!SHELLS.contains(shell), "'" + shell + "': want bash or zsh");
        CommandLine root = spec.parent().commandLine();
        // In zsh the script switches the shell's own bash emulation on by itself.
        out().print(CompletionScript.of(root, Flags.spec()));
        return ExitStatus.OK;
    }
}
