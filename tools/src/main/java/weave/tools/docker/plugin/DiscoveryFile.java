package weave.tools.docker.plugin;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import weave.tools.support.AtomicFile;
import weave.tools.support.FileTrouble;

/**
 * Keeps dockerd from waiting for the driver when it starts without weaved.
 *
 * <p>dockerd looks for a plugin's socket, then for a file that describes the plugin. If it finds
 * neither, it retries for 15 s, and does so several times for each container before it serves its
 * API. This file names a CA certificate that does not exist, the one error that dockerd does not
 * retry; the name is the message that users see. dockerd never reads the file while the socket
 * exists, and looks again the next time it needs the driver.
 */
public final class DiscoveryFile {
    private static final Logger LOG = System.getLogger("weaved.plugin");
    private static final Path SOCKETS = Path.of("/run/docker/plugins");
    private static final Path FOLDER = Path.of("/etc/docker/plugins");
    private static final String MESSAGE = "weaved is not running";

    private final Path file;
    private final String content;

    private DiscoveryFile(Path socket) {
        String driver = PluginSettings.driver(socket);
        ObjectNode plugin = JsonNodeFactory.instance.objectNode();
        plugin.put("Name", driver).put("Addr", "unix://" + socket);
        plugin.putObject("TLSConfig").put("CAFile", socket + ": " + MESSAGE);
        this.file = FOLDER.resolve(driver + ".json");
        this.content = plugin + "\n";
    }

    /** The file for a driver's socket; empty if dockerd would not find that socket first. */
    static Optional<DiscoveryFile> of(Path socket) {
        return Optional.of(socket)
                .filter(path -> SOCKETS.equals(path.getParent()))
                .map(DiscoveryFile::new);
    }

    /** Removes the file of the default driver, for a reset, which may lack the plugin's flags. */
    public static void removeDefault() {
        new DiscoveryFile(Path.of(PluginOptions.MESH_SOCKET_DEFAULT)).remove();
    }

    /** Writes it, unless it exists or this file system is not the one with Docker's settings. */
    void write() {
        if (Files.exists(file) || !Files.isDirectory(FOLDER.getParent())) {
            return;
        }
        try {
            Files.createDirectories(FOLDER);
            // A file that a crash has truncated would make dockerd wait again.
            AtomicFile.replace(file, content);
        } catch (IOException refused) {
            LOG.log(
                    Level.INFO,
                    "cannot write {0}: {1}; Docker will be slow to start without weaved",
                    file,
                    FileTrouble.reason(refused));
        }
    }

    /** Removes it, unless an operator has written it. */
    void remove() {
        try {
            if (Files.exists(file) && Files.readString(file).contains(MESSAGE)) {
                Files.delete(file);
            }
        } catch (IOException refused) {
            LOG.log(Level.WARNING, "cannot delete {0}: {1}", file, FileTrouble.reason(refused));
        }
    }
}
