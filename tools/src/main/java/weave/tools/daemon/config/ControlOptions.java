package weave.tools.daemon.config;

import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;
import weave.tools.support.http.HttpAddress;

/** The flags that restrict the control API, as they were given. */
public final class ControlOptions {
    @Option(
            names = "--http-read-only",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Accept changes only on the control socket.")
    boolean isHttpReadOnly;

    @Option(
            names = "--control-socket",
            paramLabel = "<path>",
            description =
                    "Socket with the full API, for root and the group weave. [with"
                            + " --http-read-only, /run/weave/control.sock]")
    String socket;

    /** Not a flag: {@code Flags} derives it from the whole command line. */
    public boolean isInstalledService;

    public ControlSettings settings(boolean hasEmptyPassword) {
        return new ControlSettings(
                isHttpReadOnly, socketPath(), isInstalledService, hasEmptyPassword);
    }

    private Optional<Path> socketPath() {
        if (Arguments.isEmpty(socket)) {
            return Optional.empty();
        }
        // The path is sent in an HTTP header.
        if (!socket.matches("/[ -~]*[!-.0-~]")
                || socket.length() > HttpAddress.UNIX_PATH_LENGTH_MAX) {
            throw Arguments.wrong(
                    "--control-socket", socket, "an absolute path of at most 107 ASCII characters");
        }
        return Optional.of(Path.of(socket));
    }
}
