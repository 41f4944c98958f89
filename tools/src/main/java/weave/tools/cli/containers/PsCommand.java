package weave.tools.cli.containers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import weave.tools.cli.command.Subcommand;

/** {@code weave ps}. */
@Command(
        name = "ps",
        description = {
            "Lists this host's attached containers with ID, MAC and IP addresses.",
            "",
            "The host itself is listed as weave:expose."
        },
        footer = {"", "Examples:", "  weave ps", "  weave ps box weave:expose"})
final class PsCommand extends Subcommand {
    @Parameters(
            arity = "0..*",
            paramLabel = "<container>",
            description = "List only these containers, given as for weave attach.")
    private List<String> containers = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        return weave.print(weave.client().attached(containers));
    }
}
