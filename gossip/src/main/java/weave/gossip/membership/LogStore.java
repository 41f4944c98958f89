package weave.gossip.membership;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Keeps a host's membership log across restarts. */
public interface LogStore {
    /**
     * Replaces the stored log, without blocking. A later call supersedes an earlier one.
     *
     * @param records immutable, in an order that {@link Membership} accepts
     * @return completed on the control loop, once these or later records are on disk
     */
    CompletableFuture<Void> save(List<LogRecord> records);
}
