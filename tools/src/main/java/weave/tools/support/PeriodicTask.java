package weave.tools.support;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;

/** Repeats a task on its own thread, after a pause each time. An exception ends only one run. */
public final class PeriodicTask implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved");

    private final Thread thread;

    public PeriodicTask(Thread.Builder builder, Duration pause, Runnable task) {
        this.thread = builder.unstarted(() -> repeat(pause, task));
    }

    /** On a virtual thread with this name. */
    public PeriodicTask(String name, Duration pause, Runnable task) {
        this(Thread.ofVirtual().name(name), pause, task);
    }

    public void start() {
        thread.start();
    }

    private static void repeat(Duration pause, Runnable task) {
        boolean isFailing = false;
        while (true) {
            try {
                Thread.sleep(pause);
                task.run();
                isFailing = false;
            } catch (InterruptedException _) {
                return;
            } catch (RuntimeException bug) {
                if (!isFailing) {
                    LOG.log(
                            Level.ERROR,
                            Thread.currentThread().getName() + " failed; retrying",
                            bug);
                }
                isFailing = true;
            }
        }
    }

    /** Interrupts the task, and waits for it to end. */
    public void closeAndWait(Duration atMost) {
        close();
        try {
            thread.join(atMost.toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Interrupts the task, and does not wait for it. */
    @Override
    public void close() {
        thread.interrupt();
    }
}
