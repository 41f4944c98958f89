package weave.bench.hosts;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import weave.bench.hosts.Activity.Cpu;
import weave.bench.hosts.Usage.OtherLoad;
import weave.bench.hosts.Usage.Share;
import weave.bench.hosts.agent.HostCounters.Counter;

/**
 * Separates what a measurement adds to a host's activity from the other load, which the baselines
 * before and after it show.
 */
final class Attribution {
    /** Other load varies, so a rate must exceed its baseline by this factor to have risen. */
    private static final double RISE_MIN = 1.5;

    /** Less other load, or a shorter wait for a CPU, slows nothing noticeably. */
    private static final double NOTICEABLE = 0.25;

    /** The same, as a part of the CPU time that the measurement uses. */
    private static final double NOTICEABLE_PART = 0.15;

    private final Activity load;
    private final Activity before;
    private final Activity after;
    private final Map<String, Double> threads = new HashMap<>();
    private final double allThreads;

    private Attribution(Activity before, Activity load, Activity after) {
        this.before = before;
        this.load = load;
        this.after = after;
        load.threads()
                .forEach((name, share) -> {
                    double baseline = higher(one -> one.threads().getOrDefault(name, 0.0));
                    threads.put(name, Math.max(0, share - baseline));
                });
        allThreads = threads.values().stream().mapToDouble(Double::doubleValue).sum();
    }

    /**
     * @param sharesTcp whether the traffic's end is in the host's own network namespace, to which
     *     the baselines' TCP counters belong
     */
    static Usage of(Activity before, Activity load, Activity after, boolean sharesTcp) {
        return new Attribution(before, load, after).usage(sharesTcp);
    }

    private Usage usage(boolean sharesTcp) {
        double added = addedCpus();
        Share thread = Share.largest(threads);
        return new Usage(
                added,
                busiestCpu(added),
                new Share(thread.name().replaceFirst(" [0-9]+$", ""), thread.share()),
                busiestQueue(),
                counters(sharesTcp),
                load.qdisc(),
                load.tcpBuffer(),
                otherLoad(added),
                load.sharesKernel());
    }

    private double higher(ToDoubleFunction<Activity> figure) {
        return Math.max(figure.applyAsDouble(before), figure.applyAsDouble(after));
    }

    private double mean(ToDoubleFunction<Activity> figure) {
        return (figure.applyAsDouble(before) + figure.applyAsDouble(after)) / 2;
    }

    /**
     * The rise of the busy time is too low if the measurement displaces other load, and too high if
     * that has risen too. So it is bounded by what only the measurement can have caused.
     */
    private double addedCpus() {
        double interrupts = load.sum(Cpu::interrupts) - higher(one -> one.sum(Cpu::interrupts));
        double rise = load.busyCpus() - Math.max(mean(Activity::otherCpus), otherUserCpus());
        return Math.max(rise, Math.max(allThreads, interrupts));
    }

    /** Time in user space that the benchmark's processes cannot account for. */
    private double otherUserCpus() {
        return Math.max(0, load.sum(Cpu::user) - load.ownUserCpus());
    }

    /**
     * Busy programs migrate, so CPUs are compared by their rank and not by their number. The rise
     * of the busy time is too low if a JIT compiler ran during a baseline; that of the time in the
     * kernel is not.
     */
    private Share busiestCpu(double added) {
        Map<Integer, Double> shares = new HashMap<>();
        for (int rank = 0; rank < load.cpus().size(); rank++) {
            Cpu cpu = load.cpus().get(rank);
            double rise = cpu.busy() - Math.max(busy(before, rank), busy(after, rank));
            double explained = cpu.busy() - Math.max(0, cpu.user() - load.ownUserCpus());
            double share = Math.max(Math.min(rise, explained), added(cpu, Cpu::kernel));
            shares.put(cpu.number(), Math.max(added(cpu, Cpu::interrupts), Math.min(added, share)));
        }
        return Share.largest(shares);
    }

    private static double busy(Activity activity, int rank) {
        return rank < activity.cpus().size() ? activity.cpus().get(rank).busy() : 0;
    }

    /** How far a share of this CPU exceeds that of every CPU in the baselines. */
    private double added(Cpu cpu, ToDoubleFunction<Cpu> share) {
        double baseline = higher(one -> one.cpus().stream().mapToDouble(share).max().orElse(0));
        return Math.max(0, share.applyAsDouble(cpu) - baseline);
    }

    private Share busiestQueue() {
        Map<Integer, Double> queues = new HashMap<>();
        load.queues()
                .forEach((queue, rate) ->
                        queues.put(
                                queue,
                                rise(rate, higher(one -> one.queues().getOrDefault(queue, 0.0)))));
        double packets = queues.values().stream().mapToDouble(Double::doubleValue).sum();
        queues.replaceAll((_, rate) -> rate / Math.max(1, packets));
        return queues.size() > 1 ? Share.largest(queues) : Share.NONE;
    }

    private Map<Counter, Double> counters(boolean sharesTcp) {
        Map<Counter, Double> rates = new EnumMap<>(Counter.class);
        for (Counter counter : Counter.values()) {
            boolean isOfTcp = counter == Counter.TCP_SENT || counter == Counter.TCP_RETRANSMITTED;
            double baseline = isOfTcp && !sharesTcp ? 0 : higher(one -> one.rate(counter));
            // Losses are divided by the segments sent, so those must not be too few.
            boolean isDivisor = counter == Counter.TCP_SENT;
            double rate = load.rate(counter);
            rates.put(
                    counter, isDivisor && rise(rate, baseline) == 0 ? rate : rise(rate, baseline));
        }
        return rates;
    }

    private static double rise(double rate, double baseline) {
        return rate > baseline * RISE_MIN ? rate - baseline : 0;
    }

    private OtherLoad otherLoad(double added) {
        double cpus = Math.max(mean(Activity::otherCpus), otherUserCpus());
        boolean competes =
                cpus >= Math.max(NOTICEABLE, added * NOTICEABLE_PART)
                        && (hasStarvedThread() || hasSharedInterruptCpu() || hasNoIdleCpu(added));
        // The queues of the path may still hold the measurement's own traffic afterwards.
        return new OtherLoad(cpus, Math.min(before.gigabits(), after.gigabits()), competes);
    }

    private boolean hasStarvedThread() {
        return threads.entrySet().stream()
                .anyMatch(thread -> {
                    double wait = load.waits().getOrDefault(thread.getKey(), 0.0);
                    return wait >= NOTICEABLE && thread.getValue() + wait >= LoadRules.SPARE;
                });
    }

    private boolean hasSharedInterruptCpu() {
        return load.cpus().stream()
                .anyMatch(cpu ->
                        cpu.busy() >= LoadRules.FULL
                                && added(cpu, Cpu::interrupts) >= NOTICEABLE
                                && cpu.user() - load.ownUserCpus() >= NOTICEABLE);
    }

    private boolean hasNoIdleCpu(double added) {
        return added >= NOTICEABLE
                && load.cpus().stream().allMatch(cpu -> cpu.busy() >= LoadRules.FULL);
    }
}
