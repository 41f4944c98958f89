package weave.bench.hosts;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import weave.bench.hosts.agent.HostCounters;
import weave.bench.hosts.agent.HostCounters.Counter;
import weave.bench.lab.CpuTime;

/**
 * The use of one host's resources during a measurement.
 *
 * @param busyCpus the busy time of all CPUs, in CPUs
 * @param cpu the busiest CPU, and the part of the time that it was busy
 * @param thread the same for the threads of the daemon and the benchmark
 * @param queue the NIC's busiest receive queue and its part of the packets; 0 with a single queue
 * @param perSecond the rates of the counters
 */
public record Usage(
        double busyCpus,
        Share cpu,
        Share thread,
        Share queue,
        Map<Counter, Double> perSecond,
        String qdisc,
        long tcpBuffer) {
    /** The most used of some resources. */
    public record Share(String name, double share) {
        static final Share NONE = new Share("", 0);
    }

    static Usage between(HostCounters before, HostCounters after) {
        double seconds = (after.nanos() - before.nanos()) / 1e9;
        Map<Integer, Double> cpus = new HashMap<>();
        double busyTicks = 0;
        for (var cpu : after.cpus().entrySet()) {
            HostCounters.Ticks earlier = before.cpus().getOrDefault(cpu.getKey(), cpu.getValue());
            double busy = cpu.getValue().busy() - earlier.busy();
            double idle = cpu.getValue().idle() - earlier.idle();
            cpus.put(cpu.getKey(), busy / Math.max(1, busy + idle));
            busyTicks += busy;
        }
        Map<Integer, Double> queues = increase(before.queuePackets(), after.queuePackets(), 1);
        double packets = queues.values().stream().mapToDouble(Double::doubleValue).sum();
        queues.replaceAll((_, count) -> count / Math.max(1, packets));
        Share thread = largest(increase(before.threadNanos(), after.threadNanos(), seconds * 1e9));
        return new Usage(
                busyTicks / CpuTime.TICKS_PER_SECOND / seconds,
                largest(cpus),
                new Share(thread.name.replaceFirst(" [0-9]+$", ""), thread.share),
                queues.size() > 1 ? largest(queues) : Share.NONE,
                increase(before.counters(), after.counters(), seconds),
                after.qdisc(),
                after.tcpBuffer());
    }

    /** A counter that is new or was reset has no increase. */
    private static <K> Map<K, Double> increase(
            Map<K, Long> before, Map<K, Long> after, double per) {
        Map<K, Double> increase = new HashMap<>();
        after.forEach((key, value) ->
                increase.put(key, Math.max(0, value - before.getOrDefault(key, value)) / per));
        return increase;
    }

    private static Share largest(Map<?, Double> shares) {
        return shares.entrySet().stream()
                .map(entry -> new Share(entry.getKey().toString(), entry.getValue()))
                .max(Comparator.comparingDouble(Share::share))
                .orElse(Share.NONE);
    }

    /** The median of each figure over one or more rounds. */
    static Usage median(List<Usage> rounds) {
        Map<Counter, Double> rates = new EnumMap<>(Counter.class);
        for (Counter counter : Counter.values()) {
            rates.put(counter, middle(rounds, usage -> usage.rate(counter)).rate(counter));
        }
        return new Usage(
                middle(rounds, Usage::busyCpus).busyCpus,
                middle(rounds, usage -> usage.cpu.share).cpu,
                middle(rounds, usage -> usage.thread.share).thread,
                middle(rounds, usage -> usage.queue.share).queue,
                rates,
                rounds.getLast().qdisc,
                rounds.getLast().tcpBuffer);
    }

    private static Usage middle(List<Usage> rounds, ToDoubleFunction<Usage> figure) {
        return rounds.stream()
                .sorted(Comparator.comparingDouble(figure))
                .toList()
                .get(rounds.size() / 2);
    }

    double rate(Counter counter) {
        return perSecond.getOrDefault(counter, 0.0);
    }
}
