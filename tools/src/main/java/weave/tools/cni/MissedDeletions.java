package weave.tools.cni;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import weave.tools.support.http.RefusalException;

/**
 * What runtimes deleted while no daemon answered: the plugin leaves its request in a file, so that
 * no container is kept from ending. Each begins like {@code POST /weave-net?CNI_COMMAND=DEL&…
 * HTTP/1.1}.
 */
final class MissedDeletions {
    private static final Logger LOG = System.getLogger("weaved.cni");
    private static final int LINE_LENGTH_MAX = 4_096;

    private final Path folder;
    private final CniNetwork network;

    MissedDeletions(Path folder, CniNetwork network) {
        this.folder = folder;
        this.network = network;
    }

    /**
     * Makes up for them. Whoever adds a container waits for this first: what was deleted before
     * must not take away what is added now.
     */
    synchronized void makeUp() {
        if (!Files.isDirectory(folder)) {
            // Nothing was ever missed.
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*[0-9]")) {
            for (Path file : files) {
                makeUp(file);
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot read what was deleted meanwhile: " + e.getMessage());
        }
    }

    private void makeUp(Path file) throws IOException {
        try {
            network.delete(CniCall.of(PluginCall.asked(firstLine(file))).attachment());
        } catch (CniException | RefusalException malformed) {
            LOG.log(Level.WARNING, file + " is passed over: " + malformed.getMessage());
        }
        Files.delete(file);
    }

    private static String firstLine(Path file) throws IOException {
        try (BufferedReader reader = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            char[] text = new char[LINE_LENGTH_MAX];
            int length = Math.max(0, reader.read(text));
            return new String(text, 0, length).lines().findFirst().orElse("");
        }
    }
}
