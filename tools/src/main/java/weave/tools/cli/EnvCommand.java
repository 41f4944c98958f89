package weave.tools.cli;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code weave env}: a line for the shell to run. */
@Command(
        name = "env",
        description = {
            "Prints shell commands that point DOCKER_HOST at the Docker API proxy.",
            "",
            "Run them with eval; docker run then attaches containers to the overlay network."
        },
        footer = {"", "Examples:", "  eval $(weave env)", "  eval $(weave env --restore)"})
final class EnvCommand implements Callable<Integer> {
    private static final String HOST = "DOCKER_HOST";
    private static final String ORIGINAL = "ORIG_DOCKER_HOST";

    /** What a shell takes as it stands. */
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_.,:/@%+=\\[\\]-]*");

    private final Map<String, String> environment;

    @ParentCommand private WeaveCommand weave;
    @Spec private CommandSpec spec;

    @Option(
            names = "--restore",
            description = "Print the commands that restore the previous DOCKER_HOST.")
    private boolean restore;

    EnvCommand() {
        this(System.getenv());
    }

    EnvCommand(Map<String, String> environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException {
        return restore ? restored() : changed();
    }

    private int changed() throws IOException {
        String present = environment.getOrDefault(HOST, "");
        Optional<String> found = ProxyAddress.find(weave, environment);
        if (found.isEmpty()) {
            return WeaveCommand.FAILED;
        }
        String proxy = found.get();
        // Who asks twice gets back to where he was before the first time.
        String original = present.equals(proxy) ? environment.getOrDefault(ORIGINAL, "") : present;
        print("export " + HOST + "=" + quoted(proxy) + " " + ORIGINAL + "=" + quoted(original));
        return WeaveCommand.OK;
    }

    private int restored() {
        String original = environment.get(ORIGINAL);
        if (original == null) {
            weave.complain(
                    "Nothing to restore. This is most likely because there was no preceding"
                            + " invocation of 'eval $(weave env)' in this shell.");
            return WeaveCommand.FAILED;
        }
        print(HOST + "=" + quoted(original));
        return WeaveCommand.OK;
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line);
    }

    private static String quoted(String value) {
        return PLAIN.matcher(value).matches() ? value : "'" + value.replace("'", "'\\''") + "'";
    }
}
