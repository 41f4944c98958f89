package weave.tools.cni;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Request;

/**
 * Replays the deletions that runtimes requested while no daemon was running. So that a container
 * can always stop, the plugin then saves its HTTP request in a file and reports success.
 */
final class DeferredDeletions {
    private static final Logger LOG = System.getLogger("weaved.cni");
    private static final String HEAD_END = "\r\n\r\n";

    private final Path folder;
    private final AttachmentManager attachments;

    DeferredDeletions(Path folder, AttachmentManager attachments) {
        this.folder = folder;
        this.attachments = attachments;
    }

    /** Runs before each addition: an earlier deletion must not remove the new interface. */
    synchronized void replay() {
        if (!Files.isDirectory(folder)) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*[0-9]")) {
            for (Path file : files) {
                replay(file);
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot read the deferred deletions: " + e.getMessage());
        }
    }

    private void replay(Path file) throws IOException {
        try {
            Request request = parse(Files.readAllBytes(file));
            attachments.delete(
                    NetavarkHandler.handles(request)
                            ? NetavarkRequest.attachment(request.json())
                            : CniRequest.of(request).attachment());
        } catch (CniException | RefusalException failed) {
            LOG.log(Level.WARNING, "skipping " + file + ": " + failed.getMessage());
        }
        Files.delete(file);
    }

    private static Request parse(byte[] saved) {
        String text = new String(saved, StandardCharsets.ISO_8859_1);
        Request head = PluginCall.asked(text.lines().findFirst().orElse(""));
        int end = text.indexOf(HEAD_END);
        int start = end < 0 ? saved.length : end + HEAD_END.length();
        return head.withBody(Arrays.copyOfRange(saved, start, saved.length));
    }
}
