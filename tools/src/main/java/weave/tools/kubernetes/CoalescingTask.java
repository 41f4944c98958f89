package weave.tools.kubernetes;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs a task on its own thread, on request and periodically. Requests during a run and the pause
 * after it lead to one further run. The pause is at least as long as the run, which limits the task
 * to half a CPU.
 */
final class CoalescingTask implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.kubernetes");
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private final Semaphore requests = new Semaphore(0);
    private final Duration pauseMin;
    private final Supplier<Duration> task;
    private final Thread thread;
    private boolean isFailing;

    /**
     * @param task returns the time after which it is to run again without a request
     */
    CoalescingTask(String name, Duration pauseMin, Supplier<Duration> task) {
        this.pauseMin = pauseMin;
        this.task = task;
        this.thread = Thread.ofPlatform().daemon().name(name).unstarted(this::repeat);
    }

    /** Starts with a run. */
    void start() {
        thread.start();
    }

    /** Does not block. */
    void request() {
        if (requests.availablePermits() == 0) {
            requests.release();
        }
    }

    private void repeat() {
        try {
            while (true) {
                requests.drainPermits();
                long start = System.nanoTime();
                Duration interval = runOnce();
                TimeUnit.NANOSECONDS.sleep(Math.max(pauseMin.toNanos(), System.nanoTime() - start));
                boolean _ = requests.tryAcquire(interval.toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException _) {
            // Closed.
        }
    }

    private Duration runOnce() {
        try {
            Duration interval = task.get();
            isFailing = false;
            return interval;
        } catch (RuntimeException failure) {
            if (!isFailing && !thread.isInterrupted()) {
                LOG.log(Level.ERROR, thread.getName() + " failed; retrying", failure);
            }
            isFailing = true;
            return RETRY_INTERVAL;
        }
    }

    /** Waits for a run in progress, which may use resources that the caller releases next. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join(RETRY_INTERVAL.toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
