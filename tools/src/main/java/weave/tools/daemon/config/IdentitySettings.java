package weave.tools.daemon.config;

import java.nio.file.Path;
import java.util.Optional;

/** Where this host's identity is kept, and whether it has one. */
public final class IdentitySettings {
    public static final String FLAG = "--identity-file";

    /** The default file, after {@code --db-prefix}. */
    public static final String FILE = "identity";

    private final Path file;
    private final boolean isRequired;
    private final Optional<Path> flagsFile;
    private volatile boolean isInUse;

    public IdentitySettings(
            Path file, boolean isRequired, boolean isInUse, Optional<Path> flagsFile) {
        this.file = file;
        this.isRequired = isRequired;
        this.isInUse = isInUse;
        this.flagsFile = flagsFile;
    }

    public Path file() {
        return file;
    }

    /** Whether the flag is given. */
    public boolean isRequired() {
        return isRequired;
    }

    /** Whether the flag is given, the file existed at the start, or this process has written it. */
    public boolean isInUse() {
        return isInUse;
    }

    /** After a failed handover the node starts again with these settings, and must not be open. */
    public void markInUse() {
        isInUse = true;
    }

    /** The file of flags with which the daemon was started. */
    public Optional<Path> flagsFile() {
        return flagsFile;
    }

    /** The copy of a member's peers, beside its key. */
    public Path peersFile() {
        return Path.of(file() + ".peers");
    }
}
