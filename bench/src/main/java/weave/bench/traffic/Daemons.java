package weave.bench.traffic;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import weave.bench.lab.CpuTime;

/** The processes of a carrier, and the processor time that they have used. */
public final class Daemons {
    private static final double NANOS = 1e9;

    private final List<Long> pids;

    public Daemons(List<Long> pids) {
        this.pids = List.copyOf(pids);
    }

    public List<Long> pids() {
        return pids;
    }

    public int count() {
        return pids.size();
    }

    /** Tells whether all of them still run. */
    public boolean areAlive() {
        return pids.stream().allMatch(pid -> Files.exists(Path.of("/proc/" + pid)));
    }

    /**
     * Returns the processor time that their present threads have used, in seconds, in user space
     * and in the kernel.
     */
    public double cpuSeconds() {
        return pids.stream().mapToLong(Daemons::cpuNanos).sum() / NANOS;
    }

    /**
     * Returns the processor time of each process since its start, in seconds: that of ended threads
     * and of programs that it has run, too.
     */
    public double cpuSecondsSinceStart() {
        double ticks = pids.stream().mapToLong(Daemons::ticks).average().orElse(0);
        return ticks / CpuTime.TICKS_PER_SECOND;
    }

    /** Returns what each process has in memory, in MB, files that it maps included. */
    public double residentMegabytes() {
        return pids.stream().mapToLong(Daemons::residentKib).average().orElse(0) * 1024 / 1e6;
    }

    /** Returns the sum of fields 14 to 17 of proc_pid_stat(5). */
    private static long ticks(long pid) {
        String stat = read(pid, "stat");
        // The second field, in brackets, may hold blanks.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ");
        return fields.length < 15
                ? 0
                : Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum();
    }

    private static long residentKib(long pid) {
        return read(pid, "status")
                .lines()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    private static String read(long pid, String file) {
        try {
            return Files.readString(Path.of("/proc/" + pid, file));
        } catch (IOException gone) {
            return "";
        }
    }

    private static long cpuNanos(long pid) {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            return threads.mapToLong(CpuTime::threadNanos).sum();
        } catch (IOException gone) {
            return 0;
        }
    }
}
