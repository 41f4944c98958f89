package weave.tools.daemon;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import weave.gossip.store.StateStore;

/**
 * Rewrites the state file after a failed write until that succeeds. This stores the deferred
 * changes and clears {@link StateStore#writeFailure()}. Does not wake while the disk works.
 */
public final class StateRetry implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved");
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final StateStore store;
    private final Thread thread;

    private StateRetry(StateStore store) {
        this.store = store;
        this.thread = Thread.ofVirtual().name("weaved-state-retry").unstarted(this::run);
    }

    public static StateRetry start(StateStore store) {
        StateRetry retry = new StateRetry(store);
        retry.thread.start();
        return retry;
    }

    private void run() {
        try {
            while (true) {
                String failure = store.awaitWriteFailure();
                LOG.log(Level.WARNING, failure + "; retrying until the disk is writable");
                do {
                    Thread.sleep(INTERVAL);
                } while (!isRewritten());
                LOG.log(Level.INFO, "the state file is writable again");
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isRewritten() {
        try {
            store.rewrite();
            return true;
        } catch (IOException stillFailing) {
            return false;
        }
    }

    /** No write follows: {@code weave reset} deletes the file next. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
