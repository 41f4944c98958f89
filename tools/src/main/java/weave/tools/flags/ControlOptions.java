package weave.tools.flags;

import picocli.CommandLine.Option;

/** The flags that restrict the control API, as they were given. */
final class ControlOptions {
    @Option(
            names = "--http-read-only",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Refuse changes over TCP. Root and the group weave make them through the"
                            + " control socket.")
    boolean isHttpReadOnly;

    ControlSettings settings() {
        return new ControlSettings(isHttpReadOnly);
    }
}
