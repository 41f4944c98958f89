package weave.tools.tune;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import weave.tools.tune.Setting.Kind;

/** Derives advice on the interrupts of all NICs of an uplink, which compete for the same cores. */
final class InterruptAdvisor {
    private final HostAccess host;
    private final Machine machine;
    private final UplinkStack stack;

    /** The receive queues of the NICs so far on each core, once the advice is followed. */
    private final Map<Integer, Integer> queuesByCore = new HashMap<>();

    /** Ports of one PCI function may share interrupts. */
    private final Set<Integer> seen = new HashSet<>();

    InterruptAdvisor(HostAccess host, Machine machine, UplinkStack stack) {
        this.host = host;
        this.machine = machine;
        this.stack = stack;
    }

    /**
     * Call it once for each NIC.
     *
     * @param getsNewQueues whether other advice replaces the interrupts
     */
    List<Advice> advise(Nic nic, CpuPlan plan, boolean getsNewQueues) {
        List<Interrupt> receive = movable(nic.interrupts());
        List<Interrupt> transmit = movable(nic.txInterrupts());
        Map<Integer, Integer> taken = stack.isInFailoverBond(nic) ? new HashMap<>() : queuesByCore;
        List<Advice> advice = new ArrayList<>();
        Optional<String> finding = fault(nic, plan, receive, transmit, taken.keySet());
        List<Integer> targets = firstCpus(receive);
        if (finding.isPresent()) {
            List<Integer> cpus = new ArrayList<>(plan.interrupts());
            cpus.sort(Comparator.comparingInt(cpu -> taken.getOrDefault(core(cpu), 0)));
            List<Change> changes = new ArrayList<>(pin(nic, receive, cpus));
            targets = changes.stream().map(change -> Integer.valueOf(change.value())).toList();
            changes.addAll(pin(nic, transmit, cpus));
            String reason =
                    "each queue needs a core of its own, near the NIC's memory and not isolated"
                            + (getsNewQueues ? ". Inspect again after changing the queues" : "");
            advice.add(Advice.change(host, Topic.IRQ, finding.get(), reason, changes));
        }
        targets.forEach(cpu -> taken.merge(core(cpu), 1, Integer::sum));
        managed(nic).ifPresent(advice::add);
        return advice;
    }

    private List<Interrupt> movable(List<Interrupt> interrupts) {
        List<Interrupt> movable =
                interrupts.stream()
                        .filter(irq -> !irq.managed() && !seen.contains(irq.number()))
                        .toList();
        movable.forEach(irq -> seen.add(irq.number()));
        return movable;
    }

    private Optional<String> fault(
            Nic nic,
            CpuPlan plan,
            List<Interrupt> receive,
            List<Interrupt> transmit,
            Set<Integer> taken) {
        List<Interrupt> all = Stream.concat(receive.stream(), transmit.stream()).toList();
        List<Integer> used = firstCpus(all).stream().distinct().sorted().toList();
        List<Integer> isolated = isolatedCpus(all);
        isolated.removeAll(plan.interrupts());
        Set<Integer> available = cores(plan.interrupts());
        Set<Integer> receiving = cores(firstCpus(receive));
        Set<Integer> idle = new HashSet<>(available);
        idle.removeAll(taken);
        idle.removeAll(receiving);
        String fault;
        if (available.isEmpty() || used.isEmpty()) {
            return Optional.empty();
        } else if (!isolated.isEmpty()) {
            return Optional.of(
                    nic.name() + " sends interrupts to isolated CPU " + CpuList.format(isolated));
        } else if (nic.localCpus().containsAll(plan.interrupts())
                && !nic.localCpus().containsAll(used)) {
            fault = "outside its NUMA node " + nic.numaNode();
        } else if (cores(used).stream().anyMatch(plan.dataplane()::contains)) {
            fault = "which the dataplane threads should have";
        } else if (isCrowded(receive, available) || isCrowded(transmit, available)) {
            fault = "although it has " + Math.max(receive.size(), transmit.size()) + " queues";
            used = firstCpus(isCrowded(receive, available) ? receive : transmit);
        } else if (!idle.isEmpty() && receiving.stream().anyMatch(taken::contains)) {
            fault = "as another NIC of the uplink does, while other cores have none";
        } else {
            return Optional.empty();
        }
        String cpus = CpuList.format(used.stream().distinct().sorted().toList());
        return Optional.of(nic.name() + " sends its interrupts to CPU " + cpus + ", " + fault);
    }

    private boolean isCrowded(List<Interrupt> interrupts, Set<Integer> available) {
        List<Integer> cpus = firstCpus(interrupts);
        return cores(cpus).size() < Math.min(cpus.size(), available.size());
    }

    /** Without remapping hardware, an interrupt goes to the first CPU of its set. */
    private static List<Integer> firstCpus(List<Interrupt> interrupts) {
        return interrupts.stream().flatMap(irq -> irq.cpus().stream().limit(1)).toList();
    }

    private List<Integer> isolatedCpus(List<Interrupt> interrupts) {
        return new ArrayList<>(
                interrupts.stream()
                        .flatMap(irq -> irq.cpus().stream())
                        .filter(machine::isReserved)
                        .distinct()
                        .sorted()
                        .toList());
    }

    private int core(int cpu) {
        return Machine.core(host, cpu);
    }

    private Set<Integer> cores(List<Integer> cpus) {
        return new HashSet<>(cpus.stream().map(this::core).toList());
    }

    /** A transmit queue gets the CPU of the receive queue with its index. */
    private static List<Change> pin(Nic nic, List<Interrupt> interrupts, List<Integer> cpus) {
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < interrupts.size(); i++) {
            Setting affinity = new Setting(Kind.IRQ, nic.name(), interrupts.get(i).name());
            changes.add(new Change(affinity, cpus.get(i % cpus.size()).toString()));
        }
        return changes;
    }

    /** Only a boot parameter moves the interrupts whose affinity the kernel manages. */
    private Optional<Advice> managed(Nic nic) {
        List<Integer> isolated =
                isolatedCpus(nic.allInterrupts().stream().filter(Interrupt::managed).toList());
        if (isolated.isEmpty() || host.read("/proc/cmdline").contains("managed_irq")) {
            return Optional.empty();
        }
        String flags = machine.isolated().isEmpty() ? "managed_irq," : "managed_irq,domain,";
        List<Integer> reserved = machine.cpus().stream().filter(machine::isReserved).toList();
        return Optional.of(
                Advice.manual(
                        Topic.IRQ,
                        "%s sends kernel-managed interrupts to isolated CPU %s"
                                .formatted(nic.name(), CpuList.format(isolated)),
                        "their affinity cannot be written. Boot with isolcpus=%s%s, which moves"
                                        .formatted(flags, CpuList.format(reserved))
                                + " each one whose queue also has a CPU that is not isolated"));
    }
}
