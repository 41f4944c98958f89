package weave.tools.cni;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.support.FileTrouble;

/**
 * The plugin {@code loopback} in one folder. containerd calls it for every pod, although no
 * configuration names it. Where it is missing, our program takes that name.
 *
 * <p>It is a copy, because another installer may write through a link to {@code weave-net}. Nothing
 * removes it, because the next network's installer may have found it and installed none.
 */
record LoopbackPlugin(Path file) {
    /** Only our programs contain it; see plugin.h. */
    private static final String SIGNATURE = "/run/weave/cni.sock";

    private static final int OWN_BYTES_MAX = 1 << 20;

    static LoopbackPlugin in(Path folder) {
        return new LoopbackPlugin(folder.resolve("loopback"));
    }

    /**
     * Installs the plugin, unless anything else has its name.
     *
     * @param updates whether to replace our own copy of another version
     * @return a problem; only a warning, because the runtime may not need this file
     */
    Optional<Finding> supply(Path program, boolean updates) {
        try {
            if (!Files.exists(file, NOFOLLOW_LINKS) || (updates && isOutdated(program))) {
                install(program);
            }
            return CniFiles.isProgram(file) ? Optional.empty() : Optional.of(unusable());
        } catch (IOException failed) {
            return Optional.of(notInstalled(failed));
        }
    }

    private boolean isOutdated(Path program) throws IOException {
        return isOwn() && (!CniFiles.isProgram(file) || Files.mismatch(program, file) >= 0);
    }

    private boolean isOwn() {
        try {
            return Files.isRegularFile(file, NOFOLLOW_LINKS)
                    && Files.size(file) <= OWN_BYTES_MAX
                    && Files.readString(file, StandardCharsets.ISO_8859_1).contains(SIGNATURE);
        } catch (IOException _) {
            return false;
        }
    }

    private void install(Path program) throws IOException {
        // Other installers use names such as loopback.new.
        Path next = Files.createTempFile(file.toAbsolutePath().getParent(), ".weave", "");
        try {
            Files.write(
                    next,
                    Files.readAllBytes(program),
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DSYNC);
            Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rwxr-xr-x"));
            if (isOwn()) {
                Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            } else {
                // Unlike a rename, this fails if the name exists.
                Files.createLink(file, next);
            }
        } catch (FileAlreadyExistsException _) {
            // Another installer was faster.
        } finally {
            Files.deleteIfExists(next);
        }
    }

    private Finding notInstalled(IOException failed) {
        return Finding.warn(
                Reasons.CNI_PLUGIN_NOT_INSTALLED,
                file.toString(),
                "cannot install %s: %s; %s"
                        .formatted(
                                file,
                                FileTrouble.reason(failed),
                                CniFiles.isProgram(file)
                                        ? "the previous file stays in use"
                                        : "containerd starts no pod without it"),
                "make the folder writable or free space on its disk");
    }

    private Finding unusable() {
        return Finding.warn(
                Reasons.CNI_PLUGIN_MISSING,
                file.toString(),
                "%s %s; containerd starts no pod unless it can run that plugin"
                        .formatted(
                                file,
                                CniFiles.isUnresolvedLink(file)
                                        ? "is a link whose target weaved cannot see"
                                        : "is not an executable file"),
                "delete it, so that weaved can install its own");
    }
}
