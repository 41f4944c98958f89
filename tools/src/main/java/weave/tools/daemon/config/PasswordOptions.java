package weave.tools.daemon.config;

import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The flags for password rotation, as they were given. */
public final class PasswordOptions {
    @Option(
            names = "--password-file",
            paramLabel = "<path>",
            description =
                    "Encrypt the mesh with the passwords in this file or directory; reloaded on"
                            + " change.")
    String file;

    @Option(
            names = "--encryption-transition",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Also connect, unencrypted, to peers without a password or certificate.")
    boolean isTransition;

    /**
     * @param hasPassword whether {@code --password} or its variable gives one
     */
    public PasswordSettings settings(boolean hasPassword, boolean isKubernetesNode) {
        if (file != null && hasPassword) {
            throw new UsageException(
                    "--password-file: remove --password and WEAVE_PASSWORD, and put that password"
                            + " into the file");
        }
        // Elsewhere, it prepares the host for `weave invite` or `weave join`.
        if (isTransition && isKubernetesNode && file == null && !hasPassword) {
            throw new UsageException("--encryption-transition: requires --password-file");
        }
        if (file != null && (file.isBlank() || file.startsWith("=") || file.indexOf('\0') >= 0)) {
            throw Arguments.wrong("--password-file", file, "a path, as in --password-file=<path>");
        }
        return new PasswordSettings(Optional.ofNullable(file).map(Path::of), isTransition);
    }
}
