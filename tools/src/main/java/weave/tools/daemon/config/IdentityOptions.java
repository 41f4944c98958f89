package weave.tools.daemon.config;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The flag for this host's identity, as it was given. */
public final class IdentityOptions {
    @Option(
            names = IdentitySettings.FLAG,
            paramLabel = "<path>",
            description =
                    "File with this member's key. If the flag is given, the daemon does"
                            + " not start without the key. [<db-prefix>identity, if present]")
    String file;

    /** Not a flag: {@code Flags} derives it from the whole command line. */
    public Optional<Path> flagsFile = Optional.empty();

    public IdentitySettings settings(String databasePrefix, boolean isKubernetesNode) {
        // An empty value, as from an unset variable, must not disable encryption.
        if (file != null && (file.isBlank() || file.startsWith("=") || file.indexOf('\0') >= 0)) {
            throw Arguments.wrong(IdentitySettings.FLAG, file, "a path");
        }
        if (file != null && isKubernetesNode) {
            throw new UsageException(
                    IdentitySettings.FLAG + ": not with --kubernetes; use --password-file");
        }
        Path path =
                Path.of(file == null ? databasePrefix + IdentitySettings.FILE : file)
                        .toAbsolutePath();
        boolean isInUse = file != null || Files.exists(path, LinkOption.NOFOLLOW_LINKS);
        return new IdentitySettings(path, file != null, isInUse, flagsFile);
    }
}
