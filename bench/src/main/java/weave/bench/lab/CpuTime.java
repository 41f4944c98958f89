package weave.bench.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;

/** Reads CPU times from procfs. */
public final class CpuTime {
    /** The unit of proc_stat(5), which is the same on every architecture. */
    public static final double TICKS_PER_SECOND = 100;

    private CpuTime() {}

    /** The CPU time that the whole machine has used, including other processes on it. */
    public static double machineSeconds() {
        try {
            String allCpus = Files.readAllLines(Path.of("/proc/stat")).getFirst();
            return busyTicks(allCpus) / TICKS_PER_SECOND;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** User, nice, system, irq and softirq of a line of /proc/stat. Steal is no work for us. */
    public static long busyTicks(String line) {
        return sum(line, 1, 2, 3, 6, 7);
    }

    /** User and nice of such a line. */
    public static long userTicks(String line) {
        return sum(line, 1, 2);
    }

    /** Irq and softirq of such a line. */
    public static long interruptTicks(String line) {
        return sum(line, 6, 7);
    }

    /** Idle and iowait of such a line. */
    public static long idleTicks(String line) {
        return sum(line, 4, 5);
    }

    private static long sum(String line, int... columns) {
        String[] fields = line.split(" +");
        return IntStream.of(columns).mapToLong(column -> Long.parseLong(fields[column])).sum();
    }

    /** The CPU time of the thread with this directory in procfs; 0 if it has ended. */
    public static long threadNanos(Path thread) {
        return schedstat(thread, 0);
    }

    /** The time that such a thread has waited in a run queue. */
    public static long waitNanos(Path thread) {
        return schedstat(thread, 1);
    }

    private static long schedstat(Path thread, int column) {
        try {
            return Long.parseLong(
                    Files.readString(thread.resolve("schedstat")).split(" ", 3)[column]);
        } catch (IOException gone) {
            return 0;
        }
    }
}
