package weave.tools.tune;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A host's CPUs, memory and network sysctls.
 *
 * @param cores the first hardware thread of each online core
 * @param isolated by {@code isolcpus} or an isolated cpuset partition
 * @param nohzFull the CPUs that run without the scheduler's tick
 * @param governors by cpufreq policy, of those that offer the governor {@code performance}
 * @param backlogDrops packets that the kernel has dropped from a full per-CPU input queue
 */
public record Machine(
        String kernel,
        List<Integer> cpus,
        List<Integer> cores,
        List<Integer> isolated,
        List<Integer> nohzFull,
        int numaNodes,
        Map<String, String> governors,
        Map<String, String> sysctls,
        long freeHugePages,
        long backlogDrops) {
    static final String TCP_RMEM = "net.ipv4.tcp_rmem";
    static final String TCP_WMEM = "net.ipv4.tcp_wmem";
    static final String RMEM_MAX = "net.core.rmem_max";
    static final String WMEM_MAX = "net.core.wmem_max";
    static final String BACKLOG = "net.core.netdev_max_backlog";
    static final String HUGE_PAGES = "/sys/kernel/mm/hugepages/hugepages-2048kB/";

    private static final String CPU = "/sys/devices/system/cpu/";

    static Machine read(HostAccess host) {
        List<Integer> cpus = CpuList.parse(host.read(CPU + "online"));
        Map<String, String> sysctls = new LinkedHashMap<>();
        for (String name : List.of(TCP_RMEM, TCP_WMEM, RMEM_MAX, WMEM_MAX, BACKLOG)) {
            Setting.sysctl(name).read(host).ifPresent(value -> sysctls.put(name, value));
        }
        return new Machine(
                host.read("/proc/sys/kernel/osrelease"),
                cpus,
                cores(host, cpus),
                isolated(host),
                CpuList.parse(host.read(CPU + "nohz_full")),
                Math.max(1, host.list("/sys/devices/system/node", "node[0-9]+").size()),
                governors(host),
                sysctls,
                host.number(HUGE_PAGES + "free_hugepages"),
                backlogDrops(host.read("/proc/net/softnet_stat")));
    }

    private static List<Integer> cores(HostAccess host, List<Integer> cpus) {
        List<Integer> cores = new ArrayList<>();
        for (int cpu : cpus) {
            if (siblings(host, cpu).stream().noneMatch(cores::contains)) {
                cores.add(cpu);
            }
        }
        return List.copyOf(cores);
    }

    private static List<Integer> siblings(HostAccess host, int cpu) {
        return CpuList.parse(host.read(CPU + "cpu" + cpu + "/topology/thread_siblings_list"));
    }

    /** The first hardware thread of a CPU's core. */
    static int core(HostAccess host, int cpu) {
        return siblings(host, cpu).stream().findFirst().orElse(cpu);
    }

    private static List<Integer> isolated(HostAccess host) {
        return Stream.of(CPU + "isolated", "/sys/fs/cgroup/cpuset.cpus.isolated")
                .flatMap(file -> CpuList.parse(host.read(file)).stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Whether the operator keeps the kernel's work off this CPU. */
    boolean isReserved(int cpu) {
        return isolated.contains(cpu) || nohzFull.contains(cpu);
    }

    private static Map<String, String> governors(HostAccess host) {
        Map<String, String> governors = new LinkedHashMap<>();
        for (String policy : host.list(CPU + "cpufreq", "policy[0-9]+")) {
            String offered = host.read(CPU + "cpufreq/" + policy + "/scaling_available_governors");
            if (offered.contains("performance")) {
                governors.put(policy, host.read(governorFile(policy)));
            }
        }
        return governors;
    }

    static String governorFile(String policy) {
        return CPU + "cpufreq/" + policy + "/scaling_governor";
    }

    private static long backlogDrops(String softnetStat) {
        return softnetStat
                .lines()
                .filter(line -> line.matches("\\p{XDigit}{8} \\p{XDigit}{8} .*"))
                .mapToLong(line -> Long.parseLong(line.split(" ")[1], 16))
                .sum();
    }
}
