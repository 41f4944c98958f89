package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import weave.linux.bpf.BpfProgram;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Runs the bypass of a host without a kernel datapath only while there is traffic. Watching the
 * rules, the ports and the bridge costs an idle daemon half as much CPU again, and 5 MB.
 */
final class OnDemandBypass implements NodeBypass {
    private static final Logger LOG = System.getLogger("weaved");
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Frames in one interval from which the bypass is worth its cost. */
    private static final int BUSY_FRAMES = 100;

    /** Intervals without traffic until the bypass stops, and until a failed start is retried. */
    private static final int LINGER = 30;

    private static final WatchedBypass IDLE =
            WatchedBypass.off("too little traffic for the bypass");

    private final Function<BypassState, WatchedBypass> starter;
    private final BypassState state = new BypassState(BypassState.UNWATCHED);
    private final Duration interval;

    /**
     * Protects {@link #guard} and changes of {@link #current}. The enforcer calls {@link #guardBy}
     * with its lock held, and a start or stop needs that lock while it holds this object's.
     */
    private final Object guardLock = new Object();

    private volatile WatchedBypass current = IDLE;
    private BpfProgram guard;
    private boolean ignoresIdleness;

    /** Intervals until the bypass is stopped; 0 while it is idle. */
    private int remaining;

    /**
     * @param timeScale by which the interval is divided
     */
    OnDemandBypass(Function<BypassState, WatchedBypass> starter, int timeScale) {
        this.starter = starter;
        interval = INTERVAL.dividedBy(timeScale);
    }

    @Override
    public AutoCloseable follow(Scheduler scheduler, LongSupplier frames) {
        AtomicLong before = new AtomicLong(frames.getAsLong());
        Task task =
                new Task(
                        "bypass on demand",
                        () -> {
                            long now = frames.getAsLong();
                            update(now - before.getAndSet(now) >= BUSY_FRAMES);
                        });
        scheduler.add(task.every(interval));
        return task;
    }

    private synchronized void update(boolean hasTraffic) {
        boolean isBusy = hasTraffic || ignoresIdleness;
        try {
            if (isBusy && remaining == 0) {
                remaining = LINGER;
                use(starter.apply(state));
            } else if (isBusy && current.programs().isPresent()) {
                remaining = LINGER;
            } else if (remaining > 0 && --remaining == 0) {
                boolean hasRun = current.programs().isPresent();
                close();
                if (hasRun) {
                    state.set(BypassState.UNWATCHED);
                }
            }
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "the bridge bypass failed: " + e.getMessage(), e);
        }
    }

    private void use(WatchedBypass next) {
        synchronized (guardLock) {
            current = next;
            if (guard != null) {
                next.guardBy(guard);
            }
        }
        // Endpoint programs may have changed since its start inspected the ports.
        next.guardsChanged();
    }

    @Override
    public Map<String, String> paths() {
        return current.paths();
    }

    @Override
    public BypassState state() {
        return state;
    }

    @Override
    public void wake() {
        update(true);
    }

    @Override
    public synchronized void keepRunning() {
        ignoresIdleness = true;
        wake();
    }

    @Override
    public void removeGuard() {
        synchronized (guardLock) {
            guard = null;
            current.removeGuard();
        }
    }

    @Override
    public void guardsChanged() {
        current.guardsChanged();
    }

    /** Until the bypass has the program, frames go through the port, where policy applies too. */
    @Override
    public void guardBy(BpfProgram program) {
        synchronized (guardLock) {
            guard = program;
            current.guardBy(program);
        }
    }

    @Override
    public synchronized void close() {
        WatchedBypass running = current;
        use(IDLE);
        running.close();
    }
}
