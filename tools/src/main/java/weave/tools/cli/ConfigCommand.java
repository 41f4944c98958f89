package weave.tools.cli;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code weave config}. */
@Command(
        name = "config",
        description = "Prints the docker option that selects the Docker API proxy.",
        footer = {"", "Examples:", "  docker $(weave config) run -d nginx"})
final class ConfigCommand implements Callable<Integer> {
    private final Map<String, String> environment;

    @ParentCommand private WeaveCommand weave;
    @Spec private CommandSpec spec;

    ConfigCommand() {
        this(System.getenv());
    }

    ConfigCommand(Map<String, String> environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException {
        Optional<String> address = ProxyAddress.find(weave, environment);
        address.ifPresent(one -> spec.commandLine().getOut().println("-H=" + one));
        return address.isPresent() ? WeaveCommand.OK : WeaveCommand.FAILED;
    }
}
