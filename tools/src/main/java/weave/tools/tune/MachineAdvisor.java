package weave.tools.tune;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import weave.tools.support.Plural;

/** Derives advice on the whole host: CPU governor, socket buffers and huge pages. */
final class MachineAdvisor {
    private static final String GOVERNOR = "performance";

    /** The kernel's defaults on hosts with 1 GB of memory or more are at least these. */
    private static final long TCP_BUFFER = 4 << 20;

    private static final long SOCKET_BUFFER = 212_992;

    /** Fills a link of 25 Gbit/s at a round-trip time of 5 ms. */
    private static final long TCP_BUFFER_FAST = 32 << 20;

    private static final long FAST_MEGABITS = 25_000;
    private static final long BACKLOG = 10_000;
    private static final int PAGES_PER_QUEUE = 7;

    private final HostAccess host;
    private final Machine machine;
    private final List<Advice> advice = new ArrayList<>();

    private MachineAdvisor(HostAccess host, Machine machine) {
        this.host = host;
        this.machine = machine;
    }

    static List<Advice> advise(
            HostAccess host, Machine machine, List<Nic> nics, DaemonFacts daemon) {
        MachineAdvisor advisor = new MachineAdvisor(host, machine);
        advisor.governor();
        boolean isFast = nics.stream().anyMatch(nic -> nic.megabits() >= FAST_MEGABITS);
        advisor.tcpBuffer(Machine.TCP_RMEM, "4096 131072", isFast);
        advisor.tcpBuffer(Machine.TCP_WMEM, "4096 16384", isFast);
        for (String name : List.of(Machine.RMEM_MAX, Machine.WMEM_MAX)) {
            advisor.raise(name, SOCKET_BUFFER, "it caps the buffers that programs request");
        }
        if (machine.backlogDrops() > 0) {
            advisor.raise(
                    Machine.BACKLOG,
                    BACKLOG,
                    "the kernel has dropped %s from full input queues"
                            .formatted(Plural.count(machine.backlogDrops(), "packet")));
        }
        advisor.hugePages(daemon);
        return advisor.advice;
    }

    private void governor() {
        List<Map.Entry<String, String>> others =
                machine.governors().entrySet().stream()
                        .filter(policy -> !policy.getValue().equals(GOVERNOR))
                        .toList();
        if (!others.isEmpty()) {
            advice.add(
                    Advice.change(
                            host,
                            Topic.GOVERNOR,
                            "the CPU governor is " + others.getFirst().getValue(),
                            "packet rates scale with the clock; performance uses more power",
                            others.stream()
                                    .map(policy ->
                                            Setting.file("", Machine.governorFile(policy.getKey())))
                                    .map(setting -> new Change(setting, GOVERNOR))
                                    .toList()));
        }
    }

    private void tcpBuffer(String name, String defaults, boolean isFast) {
        String value = machine.sysctls().getOrDefault(name, "");
        if (!value.matches("[0-9]{1,10} [0-9]{1,10} [0-9]{1,10}")) {
            return;
        }
        String[] sizes = value.split(" ");
        String[] least = defaults.split(" ");
        long wanted = isFast ? TCP_BUFFER_FAST : TCP_BUFFER;
        if (Long.parseLong(sizes[2]) < wanted) {
            long initial = Math.max(Long.parseLong(sizes[1]), Long.parseLong(least[1]));
            advice.add(
                    Advice.change(
                            host,
                            Topic.BUFFERS,
                            name + " limits a TCP socket's buffer to " + sizes[2] + " bytes",
                            "a stream carries at most one buffer per round trip. New containers"
                                    + " inherit the limit, and running ones keep theirs",
                            List.of(
                                    new Change(
                                            Setting.sysctl(name),
                                            sizes[0] + " " + initial + " " + wanted))));
        }
    }

    private void raise(String name, long wanted, String reason) {
        String value = machine.sysctls().getOrDefault(name, "");
        if (value.matches("[0-9]{1,10}") && Long.parseLong(value) < wanted) {
            Change change = new Change(Setting.sysctl(name), Long.toString(wanted));
            advice.add(
                    Advice.change(
                            host, Topic.BUFFERS, name + " is " + value, reason, List.of(change)));
        }
    }

    /** Reserved pages are lost to other programs, so only a daemon that requests them gets any. */
    private void hugePages(DaemonFacts daemon) {
        long needed = PAGES_PER_QUEUE * daemon.number("Queues", 1);
        long reserved = host.number(Machine.HUGE_PAGES + "nr_hugepages");
        if (daemon.setting("Pages").equals("transparent")
                && reserved >= 0
                && machine.freeHugePages() < needed) {
            advice.add(
                    Advice.change(
                            host,
                            Topic.HUGE_PAGES,
                            "weaved requests %d huge pages, and %d are free"
                                    .formatted(needed, machine.freeHugePages()),
                            "it uses transparent ones, which the kernel may split. Restart weaved"
                                    + " afterwards",
                            List.of(
                                    new Change(
                                            Setting.file("", Machine.HUGE_PAGES + "nr_hugepages"),
                                            Long.toString(
                                                    reserved
                                                            + needed
                                                            - machine.freeHugePages())))));
        }
    }
}
