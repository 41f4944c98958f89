package weave.tools.weaved;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.ServiceRecord;
import weave.tools.support.FileTrouble;
import weave.tools.support.http.Access;
import weave.tools.support.http.HttpAddress;
import weave.tools.support.http.SocketFile;

/** The path and permissions of the control socket, and the record by which clients find it. */
final class ControlSocket {
    private static final Logger LOG = System.getLogger("weaved");
    private static final Path DIRECTORY = Path.of("/run/weave");
    private static final String GROUP = "weave";

    private ControlSocket() {}

    /** Where the socket goes; empty if the flags ask for none. */
    static Optional<Path> path(NodeConfig config) {
        if (config.control().socket().isPresent() || !config.control().isHttpReadOnly()) {
            return config.control().socket();
        }
        return Optional.of(
                config.httpAddress() instanceof HttpAddress.Unix(Path path)
                        ? path
                        : defaultPath("control", config.bridge()));
    }

    /**
     * One daemon runs per bridge and network namespace, so the two make the name unique. Both are
     * left out where they are the usual ones, which gives scripts a fixed path.
     */
    static Path defaultPath(String purpose, String bridge) {
        String name =
                bridge.equals(NodeConfig.BRIDGE_DEFAULT)
                        ? purpose
                        : purpose + "-" + bridge.replaceAll("[^!-~]", "_");
        String namespace = ServiceRecord.namespaceOf("self");
        Path plain = DIRECTORY.resolve(name + ".sock");
        // A container with its own process 1 looks like the host, but may share the host's /run.
        return namespace.equals(ServiceRecord.namespaceOf("1")) && !SocketFile.isInUse(plain)
                ? plain
                : DIRECTORY.resolve(name + "@" + namespace + ".sock");
    }

    /** The daemon's user, and the group if the host has it. */
    static Access access(Path socket) {
        Access owner = Access.OWNER.withFolder("rwxr-xr-x");
        try {
            if (socket.startsWith(DIRECTORY)) {
                openDirectory();
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot prepare " + DIRECTORY + ": " + FileTrouble.reason(e));
        }
        try {
            FileSystems.getDefault()
                    .getUserPrincipalLookupService()
                    .lookupPrincipalByGroupName(GROUP);
            return owner.withGroup(GROUP, "rw-rw----");
        } catch (IOException _) {
            return owner;
        }
    }

    /**
     * Publishes the API's address for users who cannot read the configuration.
     *
     * @return removes the record
     */
    static AutoCloseable publish(HttpAddress address) {
        ServiceRecord own = ServiceRecord.ofProcess(address.toString());
        boolean isTaken =
                ServiceRecord.read(ServiceRecord.FILE)
                        .filter(other -> other.pid() != own.pid() && other.isRunning())
                        .isPresent();
        try {
            if (!isTaken) {
                openDirectory();
                own.write(ServiceRecord.FILE);
            }
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "cannot write " + ServiceRecord.FILE + ": " + FileTrouble.reason(e));
        }
        return () -> {
            if (ServiceRecord.read(ServiceRecord.FILE).equals(Optional.of(own))) {
                Files.deleteIfExists(ServiceRecord.FILE);
            }
        };
    }

    /** The CNI plugin creates the directory for root alone; its files have their own modes. */
    private static void openDirectory() throws IOException {
        Files.createDirectories(DIRECTORY);
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(DIRECTORY);
        if (mode.addAll(
                Set.of(PosixFilePermission.GROUP_EXECUTE, PosixFilePermission.OTHERS_EXECUTE))) {
            Files.setPosixFilePermissions(DIRECTORY, mode);
        }
    }
}
