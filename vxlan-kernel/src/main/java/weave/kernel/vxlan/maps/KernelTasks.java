package weave.kernel.vxlan.maps;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Runs tasks on the thread that programs the kernel. A task that throws is logged and ends nothing
 * else. Before {@link #start} and after {@link #close} tasks are discarded. May be used by any
 * thread.
 */
public final class KernelTasks {
    private static final Logger LOG = System.getLogger("weaved.fastdp");

    private volatile ScheduledExecutorService thread;
    private volatile boolean isClosed;

    public void start(ScheduledExecutorService own) {
        thread = own;
    }

    public boolean isStarted() {
        return thread != null;
    }

    public void run(Runnable task) {
        runAfter(task, 0, TimeUnit.MILLISECONDS);
    }

    public void runAfter(Runnable task, int delay, TimeUnit unit) {
        try {
            if (isStarted()) {
                thread.schedule(guarded(task), delay, unit);
            }
        } catch (RejectedExecutionException e) {
            // The thread has been shut down: nothing is to be written to the kernel any more.
        }
    }

    /** To be called after {@link #start}. */
    public void repeat(Runnable task, int seconds) {
        thread.scheduleWithFixedDelay(guarded(task), seconds, seconds, TimeUnit.SECONDS);
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            // A delayed task may become due after the end.
            if (isClosed) {
                return;
            }
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.log(Level.ERROR, "fast datapath: " + e.getMessage(), e);
            }
        };
    }

    public void close() {
        isClosed = true;
    }
}
