package weave.tools.host.firewall;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits the rereading of rules that change all the time to about 5 % of one CPU: an expensive
 * reading is followed by a pause in proportion to its CPU time. Not thread-safe.
 */
final class ReadBudget {
    private static final int PAUSE_PER_COST = 20;
    private static final Path STAT = Path.of("/proc/thread-self/stat");

    /** Of utime, stime, cutime and cstime, counted from the field after the thread's name. */
    private static final int FIRST_TIME_FIELD = 11;

    private static final int TIME_FIELDS = 4;
    private static final long TICK_NANOS = Duration.ofMillis(10).toNanos();

    private final long freeNanos;
    private final LongSupplier clock;
    private final LongSupplier cpuClock;
    private long resumeNanos;

    /**
     * @param interval the caller's own between two readings, which pays for a cheap one
     */
    ReadBudget(Duration interval) {
        this(interval, System::nanoTime, ReadBudget::cpuNanos);
    }

    ReadBudget(Duration interval, LongSupplier clock, LongSupplier cpuClock) {
        this.clock = clock;
        this.cpuClock = cpuClock;
        freeNanos = interval.toNanos() / PAUSE_PER_COST;
        resumeNanos = clock.getAsLong();
    }

    boolean isExhausted() {
        return clock.getAsLong() - resumeNanos < 0;
    }

    void spend(Runnable reading) {
        long start = clock.getAsLong();
        long before = cpuClock.getAsLong();
        try {
            reading.run();
        } finally {
            long cost = cpuClock.getAsLong() - before;
            // Other threads' child processes are counted too, so the elapsed time is the limit.
            long now = clock.getAsLong();
            cost = Math.min(cost, now - start);
            resumeNanos = now + (cost > freeNanos ? cost * PAUSE_PER_COST : 0);
        }
    }

    /**
     * Of this thread and of the daemon's finished child processes. A virtual thread has no CPU time
     * of its own.
     */
    private static long cpuNanos() {
        int skipped = Thread.currentThread().isVirtual() ? TIME_FIELDS / 2 : 0;
        try {
            String stat = Files.readString(STAT, StandardCharsets.ISO_8859_1);
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            long ticks = 0;
            for (int i = skipped; i < TIME_FIELDS; i++) {
                ticks += Long.parseLong(fields[FIRST_TIME_FIELD + i]);
            }
            return ticks * TICK_NANOS;
        } catch (IOException _) {
            return 0;
        }
    }
}
