package weave.tools.membership;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import weave.gossip.membership.DocumentStore;
import weave.gossip.membership.FieldReader;
import weave.gossip.membership.FieldWriter;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SignedDocument;
import weave.tools.support.FileTrouble;

/** Keeps the signed documents in a file. */
final class DocumentFile implements DocumentStore {
    private static final Logger LOG = System.getLogger("weaved");
    private static final byte[] HEADER = "weaved documents 1\n".getBytes(StandardCharsets.US_ASCII);

    private final Path path;
    private final RetriedFile file;

    DocumentFile(Path path, Executor loop) {
        this.path = path;
        this.file = new RetriedFile("member documents", path, HEADER, loop);
    }

    RetriedFile file() {
        return file;
    }

    /** The documents in the intact start of the file, unverified. Members supply the rest. */
    List<SignedDocument> read() {
        List<SignedDocument> documents = new ArrayList<>();
        try {
            FieldReader in = new FieldReader(Files.readAllBytes(path));
            // Each document is signed, so the header needs no check.
            in.bytes(HEADER.length);
            while (in.hasMore()) {
                documents.add(SignedDocument.read(in));
            }
        } catch (NoSuchFileException _) {
            // This host has not received any document yet.
        } catch (IOException e) {
            warnOfLoss(FileTrouble.reason(e));
        } catch (MembershipException _) {
            warnOfLoss("the file is damaged");
        }
        return documents;
    }

    @Override
    public CompletableFuture<Void> save(List<SignedDocument> documents) {
        return file.save(() -> {
            FieldWriter out = new FieldWriter();
            documents.forEach(it -> out.bytes(it.encode()));
            return out.toBytes();
        });
    }

    private void warnOfLoss(String reason) {
        LOG.log(
                Level.WARNING,
                "%s: %s; other members will supply what is missing".formatted(path, reason));
    }
}
