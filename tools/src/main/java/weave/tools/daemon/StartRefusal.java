package weave.tools.daemon;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import weave.tools.support.TerminalText;

/**
 * The reason for which the last start was refused, for {@code weave} to show while no daemon runs.
 * The log has it too, so errors are ignored.
 */
public record StartRefusal(String databasePrefix) {
    /** The file, after {@code --db-prefix}. */
    public static final String FILE = "start.refused";

    public void write(String reason) {
        try {
            Files.writeString(path(), reason + "\n");
        } catch (IOException _) {
            // Only the log has it.
        }
    }

    public void clear() {
        try {
            Files.deleteIfExists(path());
        } catch (IOException _) {
            // It is not shown while the daemon runs.
        }
    }

    public Optional<String> read() {
        try {
            return Optional.of(TerminalText.oneLine(Files.readString(path()).strip()))
                    .filter(reason -> !reason.isEmpty());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private Path path() {
        return Path.of(databasePrefix + FILE);
    }
}
