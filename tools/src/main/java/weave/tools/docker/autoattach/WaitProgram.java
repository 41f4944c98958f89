package weave.tools.docker.autoattach;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import weave.tools.host.FileTrouble;
import weave.tools.host.HostException;

/**
 * The program that waits in containers until they are attached, and then becomes their own: {@code
 * wait.c}. It lies in a folder of its own that containers see as {@code /w}, beside the daemon's
 * state: there it stays when the daemon is replaced, as those containers need it at every start.
 */
final class WaitProgram {
    private static final String TARGET = "/w";
    private static final String PROGRAM = TARGET + "/w";

    /** Has it give up after a while. */
    private static final String FOR_LATER_PROGRAMS = "-s";

    private final Path folder;

    private WaitProgram(Path folder) {
        this.folder = folder;
    }

    /**
     * Puts it where containers find it.
     *
     * @param program as the distribution has it
     * @param folder which is its own
     * @throws HostException if that cannot be; the message is one line
     */
    static WaitProgram install(Path program, Path folder) {
        if (!Files.exists(program)) {
            throw new HostException(
                    "no proxy for Docker: this distribution was built without "
                            + program
                            + ": install the package, or build it where gcc is");
        }
        try {
            Path installed = folder.resolve("w");
            if (Files.isExecutable(installed) && Files.mismatch(program, installed) < 0) {
                return new WaitProgram(folder.toRealPath()); // the disk may be full or read-only
            }
            Files.createDirectories(folder);
            // Whoever a container's program runs as.
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
            Path next = folder.resolve("w.new");
            Files.copy(program, next, StandardCopyOption.REPLACE_EXISTING);
            Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rwxr-xr-x"));
            // Containers may be waiting with the present one.
            Files.move(next, installed, StandardCopyOption.ATOMIC_MOVE);
            return new WaitProgram(folder.toRealPath());
        } catch (IOException e) {
            throw new HostException(
                    "no proxy for Docker: cannot write " + folder + ": " + FileTrouble.reason(e),
                    e);
        }
    }

    /** Whether an entrypoint begins with it. */
    static boolean isIn(JsonNode entrypoint) {
        return entrypoint.path(0).asText().equals(PROGRAM);
    }

    /** An entrypoint that waits, and then does what the given one does. */
    static ArrayNode before(ArrayNode entrypoint) {
        return words(PROGRAM).addAll(without(entrypoint));
    }

    /** The same for a program that is run in a container later. */
    static ArrayNode beforeLater(ArrayNode command) {
        return words(PROGRAM, FOR_LATER_PROGRAMS).addAll(command);
    }

    /** An entrypoint that does not wait. */
    static ArrayNode without(ArrayNode entrypoint) {
        ArrayNode rest = entrypoint.deepCopy();
        if (isIn(entrypoint)) {
            rest.remove(0);
        }
        return rest;
    }

    private static ArrayNode words(String... words) {
        ArrayNode array = JsonNodeFactory.instance.arrayNode();
        for (String word : words) {
            array.add(word);
        }
        return array;
    }

    /**
     * As a bind mount of Docker's; where the host has SELinux, containers may run what is in it.
     */
    String mount() {
        return folder + ":" + TARGET + ":ro,z";
    }

    /** Whether a bind mount is where this one goes. */
    static boolean isMount(String bind) {
        return bind.endsWith(":" + TARGET) || bind.contains(":" + TARGET + ":");
    }
}
