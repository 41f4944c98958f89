package weave.gossip.mesh;

/** A task that runs once, a while after it was first asked for, however often it is asked for. */
final class Delayed {
    private final ControlLoop loop;
    private final long delayNanos;
    private final Runnable task;
    private Cancellable pending;
    private long shortDelayNanos;
    private long shortenedNanos;
    private long shortPeriodNanos;

    Delayed(ControlLoop loop, long delayNanos, Runnable task) {
        this.loop = loop;
        this.delayNanos = delayNanos;
        this.task = task;
    }

    void request() {
        if (pending == null) {
            boolean isShort =
                    shortPeriodNanos > 0 && loop.nanoTime() - shortenedNanos < shortPeriodNanos;
            pending = loop.schedule(isShort ? shortDelayNanos : delayNanos, this::run);
        }
    }

    /** Uses a shorter delay for a period, also for a pending request. */
    void shorten(long toNanos, long periodNanos) {
        shortDelayNanos = toNanos;
        shortenedNanos = loop.nanoTime();
        shortPeriodNanos = periodNanos;
        if (isPending()) {
            cancel();
            request();
        }
    }

    void runIfPending() {
        if (isPending()) {
            cancel();
            task.run();
        }
    }

    boolean isPending() {
        return pending != null;
    }

    void cancel() {
        if (pending != null) {
            pending.cancel();
            pending = null;
        }
    }

    private void run() {
        pending = null;
        task.run();
    }
}
