package weave.tools.daemon.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Where this host's identity is kept.
 *
 * @param isRequired whether the flag is given
 * @param isInUse whether the flag is given, or the file existed at the start
 * @param flagsFile the file of flags with which the daemon was started
 */
public record IdentitySettings(
        Path file, boolean isRequired, boolean isInUse, Optional<Path> flagsFile) {
    public static final String FLAG = "--identity-file";

    /** The default file, after {@code --db-prefix}. */
    public static final String FILE = "identity";
}
