package weave.tools.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import weave.tools.weaved.Flags;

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
final class ManualCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "weave|weaved", description = "The program whose page is printed.")
    private String program;

    @Override
    public Integer call() {
        CommandLine weave = spec.parent().commandLine();
        String page =
                switch (program) {
                    case "weave" -> ManualPage.of(weave.getCommandSpec(), 1);
                    case "weaved" -> ManualPage.of(Flags.spec(), 8);
                    default ->
                            throw new ParameterException(
                                    spec.commandLine(),
                                    "manual: '" + program + "': want weave or weaved");
                };
        spec.commandLine().getOut().print(page);
        return WeaveCommand.OK;
    }
}
