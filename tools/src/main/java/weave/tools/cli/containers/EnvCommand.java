package weave.tools.cli.containers;

import java.io.IOException;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;

/** {@code weave env}: a line for the shell to run. */
@Command(
        name = "env",
        description = {
            "Prints shell commands that point DOCKER_HOST at the Docker API proxy.",
            "",
            "Run them with eval; docker run then attaches containers to the overlay network."
        },
        footer = {"", "Examples:", "  eval $(weave env)", "  eval $(weave env --restore)"})
final class EnvCommand extends Subcommand {
    private static final String HOST = "DOCKER_HOST";
    private static final String ORIGINAL = "ORIG_DOCKER_HOST";

    /** What a shell takes as it stands. */
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_.,:/@%+=\\[\\]-]*");

    @Option(
            names = "--restore",
            description = "Print the commands that restore the previous DOCKER_HOST.")
    private boolean restore;

    @Override
    public Integer call() throws IOException {
        out().println(restore ? restored() : changed());
        return ExitStatus.OK;
    }

    private String changed() throws IOException {
        String present = weave.variable(HOST);
        String proxy = ProxyAddress.find(weave);
        // Who asks twice gets back to where he was before the first time.
        String original = present.equals(proxy) ? weave.variable(ORIGINAL) : present;
        return "export " + HOST + "=" + quoted(proxy) + " " + ORIGINAL + "=" + quoted(original);
    }

    private String restored() {
        String original = weave.environment().get(ORIGINAL);
        if (original == null) {
            throw new CommandException(
                    "Nothing to restore. This is most likely because there was no preceding"
                            + " invocation of 'eval $(weave env)' in this shell.");
        }
        return HOST + "=" + quoted(original);
    }

    private static String quoted(String value) {
        return PLAIN.matcher(value).matches() ? value : "'" + value.replace("'", "'\\''") + "'";
    }
}
