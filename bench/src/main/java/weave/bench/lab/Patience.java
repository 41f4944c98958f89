package weave.bench.lab;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for things to happen. */
public final class Patience {
    /** Long enough for a daemon to start and connect, even on a busy machine. */
    public static final Duration SOON = Duration.ofSeconds(60);

    private static final Duration POLL = Duration.ofMillis(20);

    private Patience() {}

    /**
     * Returns as soon as {@code condition} holds.
     *
     * @param otherwise what to say if it does not hold in time
     */
    public static void until(
            Duration atMost, Supplier<String> otherwise, BooleanSupplier condition) {
        if (!holdsWithin(atMost, POLL, condition)) {
            throw new BenchException(otherwise.get());
        }
    }

    /** Polls {@code condition} at this interval; false if it does not hold in time. */
    public static boolean holdsWithin(
            Duration atMost, Duration interval, BooleanSupplier condition) {
        long deadline = System.nanoTime() + atMost.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            pause(interval);
        }
        return true;
    }

    public static void pause(Duration time) {
        long deadline = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); left > 0; left = deadline - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
