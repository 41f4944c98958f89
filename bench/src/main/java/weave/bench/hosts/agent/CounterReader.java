package weave.bench.hosts.agent;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.bench.hosts.agent.HostCounters.Counter;
import weave.bench.hosts.agent.HostCounters.OwnTicks;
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

    /** The counters of ena. Its link-local allowance does not concern traffic between hosts. */
    private static final Pattern ALLOWANCE =
            Pattern.compile(
                    "(?m)^\\s*(?:bw_in|bw_out|pps|conntrack)_allowance_exceeded: ([0-9]{1,18})$");

    /** Fields of proc_pid_stat(5), counted from the one after the name. */
    private static final int UTIME = 11;

    private static final int STIME = 12;

    private final String device;
    private final List<String> devices;
    private final List<String> nics;
    private final Namespace namespace;
    private final List<Long> watched;
    private final List<Long> own;

    /**
     * @param namespace of the traffic's end
     * @param watched the ids of the daemons whose threads it reads, besides this process's
     * @param own the ids of the daemons whose CPU time is the benchmark's
     */
    CounterReader(HostDescription host, Namespace namespace, List<Long> watched, List<Long> own) {
        device = host.device();
        devices = host.devices();
        nics = host.nics().stream().map(nic -> nic.path("name").asText()).toList();
        this.namespace = namespace;
        this.watched = withThisProcess(watched);
        this.own = withThisProcess(own);
    }

    private static List<Long> withThisProcess(List<Long> pids) {
        return Stream.concat(pids.stream(), Stream.of(ProcessHandle.current().pid())).toList();
    }

    /**
     * @param isEnd whether it ends an interval; tc and ethtool run outside of that
     */
    HostCounters read(boolean isEnd) {
        if (!isEnd) {
            return read(Statistics.read(device, nics));
        }
        HostCounters last = read(Statistics.NONE);
        Statistics statistics = Statistics.read(device, nics);
        Map<Counter, Long> counters = new EnumMap<>(last.counters());
        statistics.addTo(counters);
        return last.with(counters, statistics.queuePackets(), statistics.qdiscKind());
    }

    /** The output of tc for the root qdisc, and of ethtool for the NICs. */
    private record Statistics(JsonNode qdisc, String ofNics) {
        static final Statistics NONE = new Statistics(Json.parse(""), "");

        static Statistics read(String device, List<String> nics) {
            return new Statistics(
                    Json.parse(output("tc", "-s", "-j", "qdisc", "show", "dev", device, "root"))
                            .path(0),
                    nics.stream()
                            .map(nic -> output("ethtool", "-S", nic))
                            .collect(Collectors.joining("\n")));
        }

        void addTo(Map<Counter, Long> counters) {
            counters.put(Counter.QDISC_DROPS, qdisc.path("drops").asLong());
            counters.put(Counter.QDISC_THROTTLES, qdisc.path("overlimits").asLong());
            counters.put(Counter.ALLOWANCE_EXCEEDED, allowanceExceeded(ofNics));
        }

        String qdiscKind() {
            return qdisc.path("kind").asText();
        }

        Map<Integer, Long> queuePackets() {
            Map<Integer, Long> queues = new HashMap<>();
            addQueuePackets(ofNics, queues);
            return queues;
        }
    }

    private HostCounters read(Statistics statistics) {
        Map<Counter, Long> counters = new EnumMap<>(Counter.class);
        statistics.addTo(counters);
        String netDev = ProcFiles.read("/proc/net/dev");
        counters.put(Counter.NIC_DROPS, nicDrops(netDev, nics));
        counters.put(Counter.BYTES_RECEIVED, sum(netDev, devices, 1));
        counters.put(Counter.BYTES_SENT, sum(netDev, devices, 9));
        counters.put(Counter.BACKLOG_DROPS, backlogDrops());
        counters.put(Counter.SOCKET_DROPS, socketDrops());
        String snmp = namespace.call(() -> ProcFiles.read("/proc/thread-self/net/snmp"));
        counters.put(Counter.TCP_SENT, snmp(snmp, "Tcp:", "OutSegs"));
        counters.put(Counter.TCP_RETRANSMITTED, snmp(snmp, "Tcp:", "RetransSegs"));
        long buffer = namespace.call(() -> Math.min(limit("tcp_rmem"), limit("tcp_wmem")));
        Map<String, Path> threads = threads(watched);
        return new HostCounters(
                System.nanoTime(),
                cpus(ProcFiles.read("/proc/stat")),
                each(threads, CpuTime::threadNanos),
                each(threads, CpuTime::waitNanos),
                ownTicks(),
                statistics.queuePackets(),
                counters,
                statistics.qdiscKind(),
                buffer);
    }

    private OwnTicks ownTicks() {
        long user = 0;
        long system = 0;
        for (long pid : own) {
            String stat = ProcFiles.read("/proc/" + pid + "/stat");
            String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ");
            if (fields.length > STIME) {
                user += Long.parseLong(fields[UTIME]);
                system += Long.parseLong(fields[STIME]);
            }
        }
        return new OwnTicks(ProcFiles.read("/proc/sys/kernel/random/boot_id"), user + system, user);
    }

    private static String output(String... command) {
        return Commands.exists(command[0]) ? Commands.run(List.of(command)).stdout() : "";
    }

    static long allowanceExceeded(String statistics) {
        return ALLOWANCE
                .matcher(statistics)
                .results()
                .mapToLong(line -> Long.parseLong(line.group(1)))
                .sum();
    }

    static void addQueuePackets(String statistics, Map<Integer, Long> into) {
        Matcher line = QUEUE_PACKETS.matcher(statistics);
        while (line.find()) {
            into.merge(Integer.valueOf(line.group(1)), Long.valueOf(line.group(2)), Long::sum);
        }
    }

    /** The sum of the columns drop and fifo of both directions. */
    static long nicDrops(String netDev, List<String> nics) {
        return sum(netDev, nics, 4, 5, 12, 13);
    }

    private static long sum(String netDev, List<String> interfaces, int... columns) {
        long sum = 0;
        for (String line : netDev.lines().toList()) {
            String[] fields = line.strip().split("[: ]+");
            if (interfaces.contains(fields[0])) {
                for (int column : columns) {
                    sum += Long.parseLong(fields[column]);
                }
            }
        }
        return sum;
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
                    new Ticks(
                            CpuTime.busyTicks(line),
                            CpuTime.idleTicks(line),
                            CpuTime.userTicks(line),
                            CpuTime.interruptTicks(line)));
        }
        return cpus;
    }

    private static Map<String, Long> each(Map<String, Path> threads, Function<Path, Long> figure) {
        return threads.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, one -> figure.apply(one.getValue())));
    }

    private static Map<String, Path> threads(List<Long> processes) {
        Map<String, Path> threads = new HashMap<>();
        for (long pid : processes) {
            for (Path thread : ProcFiles.numbered("/proc/" + pid + "/task")) {
                String name = ProcFiles.read(thread + "/comm");
                if (name.startsWith("weave-") || name.startsWith("bench-")) {
                    threads.put(name + " " + thread.getFileName(), thread);
                }
            }
        }
        return threads;
    }
}
