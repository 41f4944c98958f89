package weave.bench.hosts;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import weave.bench.hosts.agent.HostCounters.Counter;

/**
 * The use of one host's resources that a measurement adds to the other load.
 *
 * @param busyCpus the busy time of all CPUs, in CPUs
 * @param cpu the busiest CPU, and the part of the time that it was busy
 * @param thread the same for the threads of the daemon and the benchmark
 * @param queue the NIC's busiest receive queue and its part of the packets; 0 with a single queue
 * @param perSecond the rates of the counters
 * @param sharesKernel whether the other end runs on the same CPUs
 */
public record Usage(
        double busyCpus,
        Share cpu,
        Share thread,
        Share queue,
        Map<Counter, Double> perSecond,
        String qdisc,
        long tcpBuffer,
        OtherLoad other,
        boolean sharesKernel) {
    /** The most used of some resources. */
    public record Share(String name, double share) {
        static final Share NONE = new Share("", 0);

        static Share largest(Map<?, Double> shares) {
            return shares.entrySet().stream()
                    .map(entry -> new Share(entry.getKey().toString(), entry.getValue()))
                    .max(Comparator.comparingDouble(Share::share))
                    .orElse(NONE);
        }
    }

    /**
     * The host's other work.
     *
     * @param gigabits its traffic on the uplink, in the busier direction
     * @param competes whether it kept the measurement from CPU time
     */
    public record OtherLoad(double cpus, double gigabits, boolean competes) {
        static final OtherLoad NONE = new OtherLoad(0, 0, false);

        /** The median of each figure. */
        static OtherLoad median(List<OtherLoad> all) {
            return new OtherLoad(
                    middle(all, OtherLoad::cpus).cpus,
                    middle(all, OtherLoad::gigabits).gigabits,
                    middle(all, one -> one.competes ? 1 : 0).competes);
        }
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
                rounds.getLast().tcpBuffer,
                OtherLoad.median(rounds.stream().map(Usage::other).toList()),
                rounds.getLast().sharesKernel);
    }

    private static <T> T middle(List<T> rounds, ToDoubleFunction<T> figure) {
        return rounds.stream()
                .sorted(Comparator.comparingDouble(figure))
                .toList()
                .get(rounds.size() / 2);
    }

    double rate(Counter counter) {
        return perSecond.getOrDefault(counter, 0.0);
    }
}
