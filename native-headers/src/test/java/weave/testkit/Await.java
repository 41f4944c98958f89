package weave.testkit;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for conditions instead of for a time. */
public final class Await {
    /**
     * Polls often at first, and then after a fraction of the time that has passed.
     *
     * @param divisor of that time
     */
    private record Pace(int divisor, long minMillis, long maxMillis) {
        long pauseNanos(long passedNanos) {
            return Math.clamp(passedNanos / divisor, minMillis * 1_000_000, maxMillis * 1_000_000);
        }
    }

    private static final Pace PACE = pace();

    private Await() {}

    /** A poll costs a daemon milliseconds, which other tests on the same CPUs can use better. */
    private static Pace pace() {
        if (System.getenv("WEAVED_KERNEL_LAB") != null) {
            return new Pace(1, 250, 250);
        }
        return Boolean.getBoolean("test.parallel") ? new Pace(4, 25, 250) : new Pace(10, 1, 100);
    }

    /** Returns as soon as {@code condition} holds; fails with {@code what} if it never does. */
    public static void until(String what, Duration atMost, BooleanSupplier condition) {
        until(() -> what, atMost, condition);
    }

    /** The same with a description made when it is needed. */
    public static void until(Supplier<String> what, Duration atMost, BooleanSupplier condition) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            long passed = System.nanoTime() - began;
            if (passed > atMost.toNanos()) {
                throw new AssertionError("not within " + atMost + ": " + what.get());
            }
            LockSupport.parkNanos(PACE.pauseNanos(passed));
        }
    }
}
