package weave.tools.membership;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import weave.gossip.membership.Digest;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SignedDocument;
import weave.tools.support.AtomicFile;

/**
 * The signed departure of a host that was reset while no member could be told. It holds no secret.
 * The next {@code weave join} presents it, to get the peer name back.
 */
public record DepartureFile(Path path) {
    private static final int LENGTH_MAX = 1024;

    /** Empty if there is none for this network. */
    public Optional<SignedDocument> read(Digest network) {
        if (!Files.isRegularFile(path)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(path)) {
            return Optional.of(SignedDocument.decode(in.readNBytes(LENGTH_MAX)))
                    .filter(it -> it.network().equals(network));
        } catch (IOException | MembershipException _) {
            return Optional.empty();
        }
    }

    void write(SignedDocument departure) throws IOException {
        AtomicFile.replacePrivately(path, departure.encode());
    }

    /** For a host that has joined the network again. */
    void deleteIfOf(Digest network) {
        try {
            if (read(network).isPresent()) {
                Files.deleteIfExists(path);
            }
        } catch (IOException _) {
            // It concerns only the earlier key.
        }
    }
}
