package weave.tools.tune;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import weave.tools.support.Plural;

/** Formats an inspection for the terminal. */
public final class InspectionText {
    private static final String INDENT = " ".repeat(12);

    private InspectionText() {}

    public static List<String> lines(Inspection inspection) {
        List<String> lines = new ArrayList<>();
        lines.add(row("host", machine(inspection.machine())));
        inspection.nics().forEach(nic -> addNic(nic, lines));
        inspection.devices().forEach(device -> lines.add(device(device)));
        DaemonFacts daemon = inspection.daemon();
        lines.add(
                row(
                        "weaved",
                        daemon.runs()
                                ? "datapath %s, %s, MTU %d, neighbours: %d"
                                        .formatted(
                                                daemon.datapath(),
                                                daemon.encrypted() ? "encrypted" : "unencrypted",
                                                daemon.mtu(),
                                                daemon.peers().size())
                                : "not running; the advice assumes its defaults"));
        inspection.notes().forEach(note -> lines.add(row("note", note)));
        for (Advice advice : inspection.advice()) {
            lines.add("");
            addAdvice(advice, lines);
        }
        return lines;
    }

    private static String row(String label, String text) {
        return "%-11s %s".formatted(label, text);
    }

    private static String machine(Machine machine) {
        String governors =
                machine.governors().values().stream().distinct().collect(Collectors.joining("/"));
        List<Integer> isolated = machine.cpus().stream().filter(machine::isReserved).toList();
        return "Linux %s, %d CPUs on %d cores%s, NUMA nodes %d, governor %s, free huge pages %d"
                .formatted(
                        machine.kernel(),
                        machine.cpus().size(),
                        machine.cores().size(),
                        isolated.isEmpty() ? "" : ", isolated " + CpuList.format(isolated),
                        machine.numaNodes(),
                        governors.isEmpty() ? "not adjustable" : governors,
                        Math.max(0, machine.freeHugePages()));
    }

    private static void addNic(Nic nic, List<String> lines) {
        lines.add(
                row(
                        nic.name(),
                        "driver %s%s, MTU %d%s, AF_XDP zero copy: %s"
                                .formatted(
                                        nic.driver().isEmpty() ? "unknown" : nic.driver(),
                                        nic.megabits() > 0 ? ", " + nic.megabits() + " Mbit/s" : "",
                                        nic.mtu(),
                                        nic.numaNode() >= 0 ? ", NUMA node " + nic.numaNode() : "",
                                        nic.zeroCopy())));
        lines.add(
                INDENT
                        + "queues %s, UDP hash %s, RX ring %s, TX ring %s, GSO limit %s"
                                .formatted(
                                        queues(nic),
                                        nic.rssFields().getOrDefault("udp4", "unknown"),
                                        size(nic.rxRing()),
                                        size(nic.txRing()),
                                        size(new Nic.Size(nic.gsoMax(), nic.tsoMax()))));
        if (!nic.lower().isEmpty()) {
            lines.add(INDENT + "its traffic passes through " + String.join(", ", nic.lower()));
        } else if (!nic.allInterrupts().isEmpty()) {
            lines.add(INDENT + interrupts(nic.allInterrupts()));
        }
    }

    private static String queues(Nic nic) {
        return nic.channels().areSeparate()
                ? "RX %s and TX %s".formatted(size(nic.queues()), size(nic.channels().tx()))
                : size(nic.queues());
    }

    private static String interrupts(List<Interrupt> interrupts) {
        List<Integer> cpus =
                interrupts.stream()
                        .flatMap(irq -> irq.cpus().stream())
                        .distinct()
                        .sorted()
                        .toList();
        long managed = interrupts.stream().filter(Interrupt::managed).count();
        return "%s on CPU %s%s"
                .formatted(
                        Plural.count(interrupts.size(), "queue interrupt"),
                        cpus.isEmpty() ? "unknown" : CpuList.format(cpus),
                        managed == 0 ? "" : ", " + managed + " managed by the kernel");
    }

    private static String device(SoftwareDevice device) {
        String kind = device.bondMode().isEmpty() ? "software device" : device.bondMode() + " bond";
        return row(
                device.name(),
                kind
                        + (device.lower().isEmpty()
                                ? ""
                                : " on " + String.join(", ", device.lower()))
                        + (device.bondHash().isEmpty() ? "" : ", hash " + device.bondHash()));
    }

    private static String size(Nic.Size size) {
        if (size.current() == 0) {
            return "unknown";
        }
        return size.current() + (size.max() > 0 ? " of " + size.max() : "");
    }

    private static void addAdvice(Advice advice, List<String> lines) {
        lines.add(row(advice.topic().toString(), advice.finding()));
        lines.add(INDENT + "Why: " + advice.reason() + ".");
        if (!advice.obstacle().isEmpty()) {
            lines.add(INDENT + "Not with --apply, because " + advice.obstacle() + ".");
        } else if (!advice.changes().isEmpty()) {
            lines.add(
                    INDENT
                            + "With --apply"
                            + (advice.resetsLink() ? "; may reset the link:" : ":"));
        } else if (!advice.flags().isEmpty()) {
            lines.add(INDENT + "In weaved.conf:");
        } else if (!advice.commands().isEmpty()) {
            lines.add(INDENT + "Run yourself:");
        }
        advice.commands().forEach(command -> lines.add(INDENT + "    " + command));
        advice.flags().forEach(flag -> lines.add(INDENT + "    " + flag));
    }
}
