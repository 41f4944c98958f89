package weave.gossip.membership;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Keeps a host's {@link SignedDocument}s across restarts. */
public interface DocumentStore {
    /**
     * Replaces the stored documents, without blocking. A later call supersedes an earlier one.
     *
     * @return completed on the control loop, once these or later documents are on disk
     */
    CompletableFuture<Void> save(List<SignedDocument> documents);
}
