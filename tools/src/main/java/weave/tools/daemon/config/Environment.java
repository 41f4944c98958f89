package weave.tools.daemon.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import weave.gossip.text.PlainText;

/** The process's surroundings: environment variables, and the host's name. */
public record Environment(Map<String, String> variables, String hostName) {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    public static Environment ofProcess() {
        String hostName;
        try {
            hostName = Files.readString(HOST_NAME).strip();
        } catch (IOException e) {
            hostName = "localhost";
        }
        return new Environment(System.getenv(), hostName);
    }

    /** A variable's value; {@code null} if it is not set or blank. */
    public String variable(String name) {
        String value = exact(name);
        return value == null ? null : PlainText.value(value);
    }

    /** The same with all that is around it: some files of variables keep quotes and blanks. */
    String exact(String name) {
        String value = variables.get(name);
        return value == null || value.isBlank() ? null : value;
    }
}
