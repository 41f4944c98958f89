package weave.tools.daemon;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import weave.gossip.store.StateStore;
import weave.tools.daemon.findings.Finding;

/**
 * Reports a state file that cannot be written, and rewrites it until that succeeds. This stores the
 * deferred changes and clears {@link StateStore#writeFailure()}. Does not wake while the disk
 * works.
 */
public final class StateService implements Service {
    private static final Logger LOG = System.getLogger("weaved");
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final StateStore store;
    private final Thread thread;

    public StateService(StateStore store) {
        this.store = store;
        this.thread = Thread.ofVirtual().name("weaved-state-retry").start(this::retry);
    }

    @Override
    public String name() {
        return "state";
    }

    @Override
    public Optional<String> trouble() {
        return store.writeFailure()
                .map(why -> why + "; attached containers keep working, new ones get no address");
    }

    @Override
    public List<Finding> findings() {
        String remedy = "free some space on that disk, or mount it writable";
        return trouble().stream()
                .map(message -> Finding.fail("StateNotWritable", "state", message, remedy))
                .toList();
    }

    private void retry() {
        try {
            while (true) {
                String failure = store.awaitWriteFailure();
                LOG.log(Level.WARNING, failure + "; retrying until the disk is writable");
                do {
                    Thread.sleep(RETRY_INTERVAL);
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
