package weave.tools.tune;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Divides the cores of a NIC's NUMA node between its interrupts and the dataplane threads.
 *
 * @param dataplane empty unless pinning is advisable: on shared cores it costs throughput
 */
record CpuPlan(List<Integer> interrupts, List<Integer> dataplane) {
    private static final int THREADS_MAX = 16;

    /** A smaller node has no cores to spare. */
    private static final int NODE_CORES_MIN = 8;

    /** The plan for the uplink's first NIC, near which the dataplane runs. */
    static CpuPlan of(Machine machine, Nic nic, DaemonFacts daemon) {
        return around(machine, nic, daemon.userSpace() ? dataplane(machine, nic) : List.of());
    }

    /** The plan for any NIC, once the dataplane has its cores. */
    static CpuPlan around(Machine machine, Nic nic, List<Integer> dataplane) {
        Predicate<Integer> isFree = cpu -> !machine.isReserved(cpu) && !dataplane.contains(cpu);
        // If the node's cores are isolated: their other threads, or else the other nodes.
        List<Integer> interrupts =
                Stream.of(nic.localCores(machine), nic.localCpus(), machine.cores(), machine.cpus())
                        .map(cpus ->
                                cpus.stream()
                                        .filter(machine.cpus()::contains)
                                        .filter(isFree)
                                        .toList())
                        .filter(cpus -> !cpus.isEmpty())
                        .findFirst()
                        .orElse(nic.localCores(machine));
        return new CpuPlan(interrupts, dataplane);
    }

    private static List<Integer> dataplane(Machine machine, Nic nic) {
        List<Integer> local = nic.localCores(machine);
        List<Integer> isolated = local.stream().filter(machine::isReserved).toList();
        List<Integer> shared = local.stream().filter(cpu -> !isolated.contains(cpu)).toList();
        if (shared.isEmpty()) {
            return List.of();
        }
        if (isolated.size() >= 2) {
            return isolated.subList(0, threads(isolated.size()));
        }
        if (machine.numaNodes() == 1 || shared.size() < NODE_CORES_MIN) {
            return List.of();
        }
        return shared.subList(shared.size() - threads(shared.size() / 2), shared.size());
    }

    /** Each dataplane queue has two threads. */
    private static int threads(int cores) {
        return Math.min(THREADS_MAX, cores - cores % 2);
    }
}
