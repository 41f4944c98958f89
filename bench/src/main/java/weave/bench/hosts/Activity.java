package weave.bench.hosts;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import weave.bench.hosts.agent.HostCounters;
import weave.bench.hosts.agent.HostCounters.Counter;
import weave.bench.hosts.agent.HostCounters.OwnTicks;
import weave.bench.hosts.agent.HostCounters.Ticks;
import weave.bench.lab.CpuTime;

/**
 * The rates of a host's counters during an interval, for all processes. Times are in CPUs.
 *
 * @param cpus the busiest first
 * @param busyCpus the busy time of all CPUs
 * @param ownCpus that of the benchmark's processes
 * @param ownUserCpus the part of that outside the kernel
 * @param threads that of each thread of the daemon and the benchmark
 * @param waits the time that each of these waited for a CPU
 * @param queues the packets per second of each receive queue
 * @param sharesKernel whether the other end runs on the same CPUs
 */
record Activity(
        List<Cpu> cpus,
        double busyCpus,
        double ownCpus,
        double ownUserCpus,
        Map<String, Double> threads,
        Map<String, Double> waits,
        Map<Integer, Double> queues,
        Map<Counter, Double> counters,
        String qdisc,
        long tcpBuffer,
        boolean sharesKernel) {
    /**
     * The shares of a CPU's time; {@code user} and {@code interrupts} are parts of {@code busy}.
     */
    record Cpu(int number, double busy, double user, double interrupts) {
        double kernel() {
            return busy - user;
        }
    }

    /**
     * Between the first and the last of some samples.
     *
     * @param otherEnd its samples of the same interval. On the same machine, its work is no other
     *     load
     */
    static Activity of(List<HostCounters> samples, List<HostCounters> otherEnd) {
        HostCounters before = samples.getFirst();
        HostCounters after = samples.getLast();
        double nanos = after.nanos() - before.nanos();
        double seconds = nanos / 1e9;
        Map<Integer, Ticks> ticks = new HashMap<>();
        after.cpus()
                .forEach((cpu, now) ->
                        ticks.put(cpu, minus(now, before.cpus().getOrDefault(cpu, now))));
        boolean sharesKernel = after.own().bootId().equals(otherEnd.getLast().own().bootId());
        List<List<HostCounters>> ends =
                sharesKernel ? List.of(samples, otherEnd) : List.of(samples);
        return new Activity(
                ticks.entrySet().stream()
                        .map(entry -> shares(entry.getKey(), entry.getValue()))
                        .sorted(Comparator.comparingDouble(Cpu::busy).reversed())
                        .toList(),
                ticks.values().stream().mapToLong(Ticks::busy).sum()
                        / CpuTime.TICKS_PER_SECOND
                        / seconds,
                ends.stream().mapToDouble(end -> own(end, OwnTicks::busy)).sum(),
                ends.stream().mapToDouble(end -> own(end, OwnTicks::user)).sum(),
                increase(before.threadNanos(), after.threadNanos(), nanos),
                increase(before.waitNanos(), after.waitNanos(), nanos),
                increase(before.queuePackets(), after.queuePackets(), seconds),
                increase(before.counters(), after.counters(), seconds),
                after.qdisc(),
                after.tcpBuffer(),
                sharesKernel);
    }

    private static double own(List<HostCounters> samples, ToDoubleFunction<OwnTicks> time) {
        double ticks =
                time.applyAsDouble(samples.getLast().own())
                        - time.applyAsDouble(samples.getFirst().own());
        double seconds = (samples.getLast().nanos() - samples.getFirst().nanos()) / 1e9;
        return Math.max(0, ticks) / CpuTime.TICKS_PER_SECOND / seconds;
    }

    private static Ticks minus(Ticks now, Ticks earlier) {
        return new Ticks(
                now.busy() - earlier.busy(),
                now.idle() - earlier.idle(),
                now.user() - earlier.user(),
                now.interrupts() - earlier.interrupts());
    }

    private static Cpu shares(int number, Ticks ticks) {
        double all = Math.max(1, ticks.busy() + ticks.idle());
        return new Cpu(number, ticks.busy() / all, ticks.user() / all, ticks.interrupts() / all);
    }

    /** A counter that is new or was reset has no increase. */
    private static <K> Map<K, Double> increase(
            Map<K, Long> before, Map<K, Long> after, double per) {
        Map<K, Double> increase = new HashMap<>();
        after.forEach((key, value) ->
                increase.put(key, Math.max(0, value - before.getOrDefault(key, value)) / per));
        return increase;
    }

    double rate(Counter counter) {
        return counters.getOrDefault(counter, 0.0);
    }

    /** The busy time of everything but the benchmark's processes. */
    double otherCpus() {
        return Math.max(0, busyCpus - ownCpus);
    }

    /** The uplink's traffic in its busier direction, in Gbit/s. */
    double gigabits() {
        return Math.max(rate(Counter.BYTES_SENT), rate(Counter.BYTES_RECEIVED)) * Byte.SIZE / 1e9;
    }

    double sum(ToDoubleFunction<Cpu> share) {
        return cpus.stream().mapToDouble(share).sum();
    }
}
