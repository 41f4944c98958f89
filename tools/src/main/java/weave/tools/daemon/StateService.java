package weave.tools.daemon;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import weave.gossip.store.StateStore;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Reports a state file that cannot be written, and rewrites it until that succeeds. This stores the
 * deferred changes and clears {@link StateStore#writeFailure()}. Does not wake while the disk
 * works.
 */
public final class StateService implements Service {
    private static final Logger LOG = System.getLogger("weaved");
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final StateStore store;
    private final Task rewriter = new Task("state", this::rewrite).pause(RETRY_INTERVAL).quiet();
    private boolean hasLogged;

    public StateService(StateStore store) {
        this.store = store;
    }

    @Override
    public String name() {
        return "state";
    }

    @Override
    public void begin(Scheduler scheduler) {
        store.onWriteFailure(rewriter::trigger);
        scheduler.start(rewriter);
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
                .map(message -> Finding.fail(Reasons.STATE_NOT_WRITABLE, "state", message, remedy))
                .toList();
    }

    /** A failed write triggers the next run, also this one's. */
    private void rewrite() throws IOException {
        Optional<String> failure = store.writeFailure();
        if (hasLogged) {
            store.rewrite();
            hasLogged = false;
            LOG.log(Level.INFO, "the state file is writable again");
        } else if (failure.isPresent()) {
            hasLogged = true;
            LOG.log(Level.WARNING, failure.get() + "; retrying until the disk is writable");
            rewriter.trigger();
        }
    }

    /** No write follows: {@code weave reset} deletes the file next. */
    @Override
    public void close() {
        rewriter.close();
    }
}
