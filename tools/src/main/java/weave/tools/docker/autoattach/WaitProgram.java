package weave.tools.docker.autoattach;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.stream.Stream;
import weave.tools.support.AtomicFile;
import weave.tools.support.FileTrouble;
import weave.tools.support.HostException;

/**
 * The entrypoint that waits until a container is attached and then executes its command: {@code
 * wait.c}. It is installed next to the daemon's state, so that it survives upgrades: containers
 * need it at every start.
 */
final class WaitProgram {
    /** Weave Net's location, which scripts expect. */
    static final String MOUNT_POINT = "/w";

    /** For containers that use {@link #MOUNT_POINT} themselves. */
    static final String FALLBACK_MOUNT_POINT = "/.weavewait";

    private static final String NAME = "w";
    private static final String WITH_TIMEOUT = "-s";

    private WaitProgram() {}

    /**
     * Copies the program to a directory that containers can mount.
     *
     * @param program in the distribution
     * @param folder contains nothing else
     * @return the real path of {@code folder}
     * @throws HostException if that fails; the message is one line
     */
    static Path install(Path program, Path folder) {
        if (!Files.exists(program)) {
            throw new HostException(
                    "no proxy for Docker: this distribution was built without "
                            + program
                            + ": install the package, or build with gcc installed");
        }
        try {
            Path installed = folder.resolve(NAME);
            if (Files.isExecutable(installed) && Files.mismatch(program, installed) < 0) {
                return folder.toRealPath(); // the disk may be full or read-only
            }
            Files.createDirectories(folder);
            // Containers may run as any user.
            Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
            // Waiting containers may be executing the old file.
            AtomicFile.replace(
                    installed,
                    next -> {
                        Files.copy(program, next);
                        Files.setPosixFilePermissions(
                                next, PosixFilePermissions.fromString("rwxr-xr-x"));
                    });
            return folder.toRealPath();
        } catch (IOException e) {
            throw new HostException(
                    "no proxy for Docker: cannot write " + folder + ": " + FileTrouble.reason(e),
                    e);
        }
    }

    /** The mount point from which an entrypoint runs the program; empty if it does not. */
    static Optional<String> mountPointIn(JsonNode entrypoint) {
        return Stream.of(MOUNT_POINT, FALLBACK_MOUNT_POINT)
                .filter(mountPoint -> entrypoint.path(0).asText().equals(mountPoint + "/" + NAME))
                .findFirst();
    }

    static boolean isIn(JsonNode entrypoint) {
        return mountPointIn(entrypoint).isPresent();
    }

    /** An entrypoint that waits, and then runs the given one. */
    static ArrayNode before(ArrayNode entrypoint, String mountPoint) {
        return entrypoint.deepCopy().insert(0, mountPoint + "/" + NAME);
    }

    /** The same for {@code docker exec}, where the wait has a timeout. */
    static ArrayNode beforeExec(ArrayNode command, String mountPoint) {
        return before(command, mountPoint).insert(1, WITH_TIMEOUT);
    }

    /** The entrypoint without the program. */
    static ArrayNode without(ArrayNode entrypoint) {
        ArrayNode rest = entrypoint.deepCopy();
        if (isIn(entrypoint)) {
            rest.remove(0);
        }
        return rest;
    }
}
