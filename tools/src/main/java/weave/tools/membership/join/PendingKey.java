package weave.tools.membership.join;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.membership.Digest;
import weave.gossip.membership.FieldReader;
import weave.gossip.membership.FieldWriter;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SigningKey;
import weave.tools.support.AtomicFile;
import weave.tools.support.FileTrouble;

/**
 * The key for which a certificate has been requested. The issuer accepts it again, so a lost answer
 * or a crash does not waste a single-use token.
 *
 * @param name a copied disk's key is of no use under another name, nor in another network
 */
public record PendingKey(Path identityFile, Digest network, PeerName name) {
    /** After the name of the identity file. */
    private static final String SUFFIX = ".pending";

    /** Empty if there is none for this host and network. */
    public Optional<SigningKey> read() {
        try {
            FieldReader in = new FieldReader(Files.readAllBytes(path()));
            boolean isOurs =
                    Digest.read(in).equals(network)
                            && Arrays.equals(in.bytes(PeerName.LENGTH), name.toBytes());
            return isOurs ? Optional.of(SigningKey.read(in)) : Optional.empty();
        } catch (IOException | MembershipException _) {
            return Optional.empty();
        }
    }

    /** Returns when the key is on disk. */
    public void write(SigningKey key) throws JoinException {
        FieldWriter out = new FieldWriter().bytes(network.bytes()).bytes(name.toBytes());
        try {
            AtomicFile.replacePrivately(path(), out.bytes(key.seed()).toBytes());
        } catch (IOException e) {
            throw new JoinException(
                    "cannot write %s: %s; repair that, and repeat the command"
                            .formatted(path(), FileTrouble.reason(e)));
        }
    }

    public void delete() {
        try {
            Files.deleteIfExists(path());
        } catch (IOException _) {
            // It is as private as the identity file, which has the same key.
        }
    }

    private Path path() {
        return Path.of(identityFile + SUFFIX);
    }
}
