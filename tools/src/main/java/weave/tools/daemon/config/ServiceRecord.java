package weave.tools.daemon.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import weave.tools.support.AtomicFile;

/**
 * Where the daemon that runs with the installed configuration listens. Every user can read this
 * file, unlike the configuration, which may hold a password. {@code bin/weave} reads its first
 * line.
 *
 * @param address of its API
 * @param namespace the inode of its network namespace
 */
public record ServiceRecord(String address, String namespace, long pid) {
    /** Where a running daemon keeps it. */
    public static final Path FILE = Path.of("/run/weave/service");

    /** The record for this process. */
    public static ServiceRecord ofProcess(String address) {
        return new ServiceRecord(address, namespaceOf("self"), ProcessHandle.current().pid());
    }

    /**
     * The inode of a process's network namespace; empty if it cannot be read.
     *
     * @param process its directory in /proc
     */
    public static String namespaceOf(String process) {
        try {
            Path link = Files.readSymbolicLink(Path.of("/proc", process, "ns/net"));
            return link.toString().replaceAll("\\D", "");
        } catch (IOException _) {
            return "";
        }
    }

    /** Empty if the file is missing or malformed. */
    public static Optional<ServiceRecord> read(Path file) {
        try {
            List<String> lines = Files.readAllLines(file);
            return lines.size() < 3
                    ? Optional.empty()
                    : Optional.of(
                            new ServiceRecord(
                                    lines.get(0), lines.get(1), Long.parseLong(lines.get(2))));
        } catch (IOException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    /** Replaces the file atomically. */
    public void write(Path file) throws IOException {
        AtomicFile.replace(
                file,
                next -> {
                    Files.write(next, List.of(address, namespace, Long.toString(pid)));
                    Files.setPosixFilePermissions(
                            next, PosixFilePermissions.fromString("rw-r--r--"));
                });
    }

    /** False for the record of a daemon that was killed. */
    public boolean isRunning() {
        return Files.exists(Path.of("/proc/" + pid));
    }

    public boolean isInOurNamespace() {
        return namespace.equals(namespaceOf("self"));
    }
}
