package weave.bench.hosts;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import weave.bench.hosts.agent.HostCounters;
import weave.bench.hosts.agent.HostCounters.Counter;
import weave.bench.hosts.agent.HostCounters.OwnTicks;
import weave.bench.hosts.agent.HostCounters.Ticks;

/** The counters of a host with many CPUs, on which other programs run beside the benchmark. */
final class SimulatedHost {
    private static final long SECOND = 1_000_000_000;

    /**
     * @param busyLoops threads that use all the CPU time that they get, and migrate
     * @param isInKernel whether they run in system calls
     * @param isSudden whether they run only during measurements
     * @param lossPerSecond the drops, retransmissions and throttles of other traffic
     */
    record Load(int busyLoops, boolean isInKernel, boolean isSudden, double lossPerSecond) {
        static final Load NONE = new Load(0, false, false, 0);
    }

    private final int cpus;
    private final Load load;
    private final Random random;

    SimulatedHost(int cpus, Load load, Random random) {
        this.cpus = cpus;
        this.load = load;
        this.random = random;
    }

    /** The CPUs that threads get if they want these. */
    double available(int threads, double wanted) {
        double fairShare = Math.min(1, (double) cpus / (threads + load.busyLoops));
        return Math.min(
                wanted, Math.min(threads, Math.max(threads * fairShare, cpus - load.busyLoops)));
    }

    Activity baseline() {
        return activity(load.isSudden ? 0 : load.busyLoops, 0, 0, 0, Map.of());
    }

    /** A baseline during which the benchmark's own JIT compilers use this share of every CPU. */
    Activity compiling(double share) {
        double used = share * cpus;
        return new Activity(
                IntStream.range(0, cpus)
                        .mapToObj(cpu -> new Activity.Cpu(cpu, share, share, 0))
                        .toList(),
                used,
                used,
                used,
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(),
                "htb",
                64 << 20,
                false);
    }

    /**
     * One end of streams whose other end is on this host too.
     *
     * @param own the CPU time of this end's threads
     * @param both that of both ends, which the scheduler spreads over all CPUs
     */
    Activity bothEnds(int streams, double own, double both) {
        Map<String, Double> threads = new HashMap<>();
        IntStream.range(0, streams).forEach(i -> threads.put("bench-stream " + i, own / streams));
        return new Activity(
                IntStream.range(0, cpus)
                        .mapToObj(cpu -> new Activity.Cpu(cpu, both / cpus, 0, 0))
                        .toList(),
                both,
                both,
                0,
                threads,
                Map.of(),
                Map.of(),
                Map.of(),
                "noqueue",
                64 << 20,
                true);
    }

    /**
     * @param used the CPUs that the threads used together
     * @param waited the time that they waited for one
     */
    Activity measurement(int threads, double used, double waited, Map<Counter, Double> rates) {
        return activity(load.busyLoops, threads, used, waited, rates);
    }

    private Activity activity(
            int loops, int threads, double used, double waited, Map<Counter, Double> rates) {
        double[] own = new double[cpus];
        double[] other = new double[cpus];
        int first = random.nextInt(cpus);
        IntStream.range(0, loops).forEach(loop -> other[(first + loop) % cpus] = 1);
        // The scheduler prefers idle CPUs.
        int idle = cpus - loops;
        int spread = used <= idle ? idle : cpus;
        Map<String, Long> running = new HashMap<>();
        Map<String, Long> waiting = new HashMap<>();
        for (int thread = 0; thread < threads; thread++) {
            running.put("bench-sender " + thread, (long) (SECOND * used / threads));
            waiting.put("bench-sender " + thread, (long) (SECOND * waited / threads));
        }
        int occupied = Math.min(threads, spread);
        IntStream.range(0, occupied)
                .forEach(i -> own[(first + loops + i) % cpus] = used / occupied);
        Map<Integer, Ticks> ticks = new HashMap<>();
        for (int cpu = 0; cpu < cpus; cpu++) {
            long busy =
                    Math.min(
                            100,
                            Math.round(100 * (own[cpu] + other[cpu])) + random.nextInt(100) / 98);
            long user = load.isInKernel ? 0 : Math.round(100 * other[cpu] * (1 - own[cpu]));
            ticks.put(cpu, new Ticks(busy, 100 - busy, user, 0));
        }
        OwnTicks ownTicks = new OwnTicks("one", Math.round(100 * Arrays.stream(own).sum()), 0);
        HostCounters end =
                new HostCounters(
                        SECOND,
                        ticks,
                        running,
                        waiting,
                        ownTicks,
                        Map.of(),
                        counters(rates),
                        "htb",
                        64 << 20);
        return Activity.of(List.of(zero(end), end), List.of(zero(end)));
    }

    private Map<Counter, Long> counters(Map<Counter, Double> rates) {
        Map<Counter, Long> counters = new EnumMap<>(Counter.class);
        for (Counter counter : Counter.values()) {
            double other =
                    counter.name().startsWith("BYTES")
                            ? 0
                            : load.lossPerSecond * random.nextDouble(0.85, 1.15);
            counters.put(counter, Math.round(other + rates.getOrDefault(counter, 0.0)));
        }
        return counters;
    }

    private static HostCounters zero(HostCounters end) {
        return new HostCounters(
                0,
                withValue(end.cpus(), new Ticks(0, 0, 0, 0)),
                withValue(end.threadNanos(), 0L),
                withValue(end.waitNanos(), 0L),
                new OwnTicks("another", 0, 0),
                Map.of(),
                withValue(end.counters(), 0L),
                "",
                0);
    }

    private static <K, V> Map<K, V> withValue(Map<K, V> map, V value) {
        Map<K, V> result = new HashMap<>(map);
        result.replaceAll((_, _) -> value);
        return result;
    }
}
