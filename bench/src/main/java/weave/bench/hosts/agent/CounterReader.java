package weave.bench.hosts.agent;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.bench.hosts.agent.HostCounters.Counter;
import weave.bench.hosts.agent.HostCounters.Ticks;
import weave.bench.lab.Commands;
import weave.bench.lab.CpuTime;
import weave.bench.lab.Json;
import weave.bench.lab.Namespace;

/** Reads {@link HostCounters} from procfs, tc and ethtool. */
final class CounterReader {
    /** Matches rx_queue_0_packets, rx0_packets, rx-0.packets, queue_0_rx_cnt and the like. */
    private static final Pattern QUEUE_PACKETS =
            Pattern.compile(
                    "(?m)^\\s*(?:rx[_-]?(?:queue_)?|queue_|\\[)([0-9]{1,4})[\\]_.: ]+"
                            + "(?:packets|rx_cnt|rx_ucast_packets): ([0-9]{1,18})$");

    private final String device;
    private final List<String> nics;

    CounterReader(HostDescription host) {
        device = host.device();
        nics = host.nics().stream().map(nic -> nic.path("name").asText()).toList();
    }

    /**
     * @param namespace of the traffic's end
     * @param daemons the process ids of the path's daemon
     */
    HostCounters read(Namespace namespace, List<Long> daemons) {
        Map<Counter, Long> counters = new EnumMap<>(Counter.class);
        JsonNode qdisc = rootQdisc();
        counters.put(Counter.QDISC_DROPS, qdisc.path("drops").asLong());
        counters.put(Counter.QDISC_THROTTLES, qdisc.path("overlimits").asLong());
        Map<Integer, Long> queues = new HashMap<>();
        nics.forEach(nic -> addQueuePackets(output("ethtool", "-S", nic), queues));
        counters.put(Counter.NIC_DROPS, nicDrops(ProcFiles.read("/proc/net/dev"), nics));
        counters.put(Counter.BACKLOG_DROPS, backlogDrops());
        counters.put(Counter.SOCKET_DROPS, socketDrops());
        String snmp = namespace.call(() -> ProcFiles.read("/proc/thread-self/net/snmp"));
        counters.put(Counter.TCP_SENT, snmp(snmp, "Tcp:", "OutSegs"));
        counters.put(Counter.TCP_RETRANSMITTED, snmp(snmp, "Tcp:", "RetransSegs"));
        long buffer = namespace.call(() -> Math.min(limit("tcp_rmem"), limit("tcp_wmem")));
        List<Long> processes = new ArrayList<>(daemons);
        processes.add(ProcessHandle.current().pid());
        return new HostCounters(
                System.nanoTime(),
                cpus(ProcFiles.read("/proc/stat")),
                threads(processes),
                queues,
                counters,
                qdisc.path("kind").asText(),
                buffer);
    }

    private static String output(String... command) {
        return Commands.exists(command[0]) ? Commands.run(List.of(command)).stdout() : "";
    }

    private JsonNode rootQdisc() {
        return Json.parse(output("tc", "-s", "-j", "qdisc", "show", "dev", device, "root")).path(0);
    }

    static void addQueuePackets(String statistics, Map<Integer, Long> into) {
        Matcher line = QUEUE_PACKETS.matcher(statistics);
        while (line.find()) {
            into.merge(Integer.valueOf(line.group(1)), Long.valueOf(line.group(2)), Long::sum);
        }
    }

    /** The sum of the columns drop and fifo of both directions. */
    static long nicDrops(String netDev, List<String> nics) {
        long drops = 0;
        for (String line : netDev.lines().toList()) {
            String[] fields = line.strip().split("[: ]+");
            if (nics.contains(fields[0])) {
                for (int column : new int[] {4, 5, 12, 13}) {
                    drops += Long.parseLong(fields[column]);
                }
            }
        }
        return drops;
    }

    private static long backlogDrops() {
        return ProcFiles.read("/proc/net/softnet_stat")
                .lines()
                .mapToLong(line -> Long.parseLong(line.split(" ")[1], 16))
                .sum();
    }

    private static long socketDrops() {
        long ipv6 =
                ProcFiles.read("/proc/net/snmp6")
                        .lines()
                        .filter(line -> line.matches("Udp6(Rcv|Snd)bufErrors\\s.*"))
                        .mapToLong(line -> Long.parseLong(line.split("\\s+")[1]))
                        .sum();
        String snmp = ProcFiles.read("/proc/net/snmp");
        return ipv6 + snmp(snmp, "Udp:", "RcvbufErrors") + snmp(snmp, "Udp:", "SndbufErrors");
    }

    /** Each protocol has a line of names and a line of values. */
    static long snmp(String text, String protocol, String name) {
        List<String> lines = text.lines().filter(line -> line.startsWith(protocol)).toList();
        int column = lines.size() < 2 ? -1 : List.of(lines.getFirst().split(" ")).indexOf(name);
        return column < 0 ? 0 : Long.parseLong(lines.get(1).split(" ")[column]);
    }

    private static long limit(String sysctl) {
        String[] sizes = ProcFiles.read("/proc/sys/net/ipv4/" + sysctl).split("\\s+");
        return sizes.length == 3 ? Long.parseLong(sizes[2]) : Integer.MAX_VALUE;
    }

    static Map<Integer, Ticks> cpus(String stat) {
        Map<Integer, Ticks> cpus = new HashMap<>();
        for (String line : stat.lines().filter(one -> one.matches("cpu[0-9].*")).toList()) {
            cpus.put(
                    Integer.valueOf(line.substring("cpu".length(), line.indexOf(' '))),
                    new Ticks(CpuTime.busyTicks(line), CpuTime.idleTicks(line)));
        }
        return cpus;
    }

    private static Map<String, Long> threads(List<Long> processes) {
        Map<String, Long> threads = new HashMap<>();
        for (long pid : processes) {
            for (Path thread : ProcFiles.numbered("/proc/" + pid + "/task")) {
                String name = ProcFiles.read(thread + "/comm");
                if (name.startsWith("weave-") || name.startsWith("bench-")) {
                    threads.put(name + " " + thread.getFileName(), CpuTime.threadNanos(thread));
                }
            }
        }
        return threads;
    }
}
