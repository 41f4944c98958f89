package weave.core.conductor;

import java.util.concurrent.TimeUnit;

/**
 * The path that frames to one neighbour take after mismatches of the frame counts. Each mismatch
 * moves them one step down. Only real frames can show that the fault is gone, so they move one step
 * up again after a back-off, which doubles whenever a retry fails. Used by one thread.
 */
final class PathLadder {
    private static final long BACK_OFF_NANOS_MIN = TimeUnit.SECONDS.toNanos(30);
    private static final long BACK_OFF_NANOS_MAX = TimeUnit.MINUTES.toNanos(32);

    /** The paths, from the fastest. */
    enum Step {
        FASTEST,
        PLAIN,
        SLEEVE
    }

    private final boolean hasPlainPath;
    private final int timeScale;
    private Step step = Step.FASTEST;
    private long backOffNanos = BACK_OFF_NANOS_MIN;
    private long changedNanos;
    private boolean isRetrying;

    /**
     * @param timeScale divides the back-off
     */
    PathLadder(boolean hasPlainPath, int timeScale) {
        this.hasPlainPath = hasPlainPath;
        this.timeScale = timeScale;
    }

    Step step() {
        return step;
    }

    /** Whether frames avoid the bypass; on sleeve, too, because the retry begins there. */
    boolean isPlain() {
        return hasPlainPath && step != Step.FASTEST;
    }

    /** The step to which the next mismatch leads. */
    Step below() {
        return step == Step.FASTEST && hasPlainPath ? Step.PLAIN : Step.SLEEVE;
    }

    void stepDown(long nowNanos) {
        if (isRetrying) {
            boolean hasWorked = nowNanos - changedNanos > BACK_OFF_NANOS_MAX / timeScale;
            backOffNanos =
                    hasWorked ? BACK_OFF_NANOS_MIN : Math.min(2 * backOffNanos, BACK_OFF_NANOS_MAX);
        }
        isRetrying = false;
        step = below();
        changedNanos = nowNanos;
    }

    /** Steps up if the back-off is over; returns whether it did. */
    boolean retry(long nowNanos) {
        if (step == Step.FASTEST || nowNanos - changedNanos < backOffNanos / timeScale) {
            return false;
        }
        isRetrying = true;
        step = step == Step.SLEEVE && hasPlainPath ? Step.PLAIN : Step.FASTEST;
        changedNanos = nowNanos;
        return true;
    }
}
