package weave.tools.cli;

import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import weave.tools.cli.command.Subcommand;

/** {@code weave report}. */
@Command(
        name = "report",
        description = "Prints the daemon's full state as JSON or through a template.",
        footer = {
            "",
            "Templates use Go's text/template syntax, as in docker. Supported are fields,"
                    + " variables, pipelines, if, with, range, and the functions json, len, index,"
                    + " printf, print, println, eq, ne, lt, le, gt, ge, and, or, not.",
            "",
            "Examples:",
            "  weave report",
            "  weave report -f '{{.Router.Name}}'",
            "  weave report -f '{{range .Router.Connections}}{{.Address}}"
                    + " {{.State}}{{\"\\n\"}}{{end}}'",
            "  weave report -f '{{json .Router.Targets}}'"
        })
final class ReportCommand extends Subcommand {
    private static final String JSON = "json";

    @Option(
            names = {"-f", "--format"},
            paramLabel = "<template>",
            description = "Output format: a Go template, or json. [json]")
    private String format = JSON;

    @Override
    public Integer call() throws IOException {
        return weave.print(
                format.equals(JSON) ? weave.client().report() : weave.client().report(format));
    }
}
