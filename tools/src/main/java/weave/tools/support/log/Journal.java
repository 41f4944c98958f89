package weave.tools.support.log;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The journal of systemd, as far as stderr leads there. It knows the time by itself, and reads how
 * severe a line is from a number in front of it, as in {@code sd-daemon(3)}.
 */
final class Journal {
    private static final Path STDERR = Path.of("/proc/self/fd/2");

    /** Whether it reads what this process writes to stderr. */
    static final boolean IS_READER = isReader(System.getenv("JOURNAL_STREAM"), STDERR);

    private Journal() {}

    /**
     * @param stream device and inode of what the journal reads, {@code 8:1234}; {@code null} if
     *     nothing. A process inherits that also where its own stderr leads elsewhere
     */
    static boolean isReader(String stream, Path file) {
        try {
            return stream != null
                    && stream.equals(
                            Files.getAttribute(file, "unix:dev")
                                    + ":"
                                    + Files.getAttribute(file, "unix:ino"));
        } catch (IOException _) {
            return false;
        }
    }

    /** What a line of that severity begins with. */
    static String prefix(Level severity) {
        return switch (severity) {
            case ERROR -> "<3>";
            case WARNING -> "<4>";
            case INFO -> "<6>";
            default -> "<7>";
        };
    }
}
