package weave.tools.tune;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import weave.kernel.link.Link;
import weave.tools.tune.Driver.Role;
import weave.tools.tune.Driver.Vector;

/** A NIC of a {@link ConstructedHost}: its files, and a driver that ethtool reads and changes. */
final class ConstructedNic {
    final String name;
    final Link link;

    /** The counters of {@code ethtool -S}. */
    final Map<String, Long> statistics = new LinkedHashMap<>();

    private final ConstructedHost host;
    private final Driver driver;
    private final String pci;
    private final int firstIrq;
    private int rx;
    private int tx;
    private int ring;
    private final Map<String, String> udpHash = new LinkedHashMap<>();

    ConstructedNic(ConstructedHost host, Link link, Driver driver, int node, int queues) {
        this.host = host;
        this.link = link;
        this.driver = driver;
        name = link.name();
        pci = "0000:81:00." + link.index() % 8;
        firstIrq = 200 * link.index();
        ring = driver.ring;
        List.of("udp4", "udp6").forEach(flow -> udpHash.put(flow, driver.udpHash));
        host.write(Nic.folder(name) + "mtu", "1500");
        host.write(Nic.folder(name) + "speed", "10000");
        host.write(bus() + "numa_node", Integer.toString(node));
        if (driver != Driver.NETVSC) {
            host.write(bus() + "local_cpulist", node == 0 ? "0-15,32-47" : "16-31,48-63");
        }
        String device = bus() + (driver == Driver.VIRTIO ? "virtio/" : "");
        host.write(device + "uevent", "DRIVER=" + driver.module);
        try {
            Files.createSymbolicLink(
                    host.access.path(Nic.folder(name) + "device"), host.access.path(device));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        restart(queues, queues);
    }

    private String bus() {
        return "/sys/devices/bus/" + pci + "/";
    }

    private List<Vector> vectors() {
        return driver.vectors(name, pci, rx, tx);
    }

    /** Requests the interrupts again, and spreads them over the CPUs without regard to NUMA. */
    void restart(int rxQueues, int txQueues) {
        rx = rxQueues;
        tx = txQueues;
        clear(bus() + "msi_irqs");
        for (int i = 0; i < vectors().size(); i++) {
            host.write(bus() + "msi_irqs/" + (firstIrq + i), "msix");
            pin(firstIrq + i, i % 64);
        }
        for (int i = 0; i < driver.queuesMax; i++) {
            queue("rx-" + i, "/rps_cpus", i < rx);
            queue("tx-" + i, "/xps_cpus", i < tx);
        }
    }

    private void queue(String queue, String file, boolean exists) {
        String folder = Nic.folder(name) + "queues/" + queue;
        if (exists) {
            host.write(folder + file, "00000000,00000000");
        } else {
            clear(folder);
        }
    }

    private void clear(String folder) {
        Path path = host.access.path(folder);
        try {
            for (String file : host.access.list(folder, ".*")) {
                Files.delete(path.resolve(file));
            }
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void pin(int irq, int cpu) {
        host.write("/proc/irq/" + irq + "/smp_affinity_list", Integer.toString(cpu));
        host.write("/proc/irq/" + irq + "/effective_affinity_list", Integer.toString(cpu));
    }

    /** The numbers of the interrupts with a role, in the order of the queues. */
    List<Integer> irqs(Role role) {
        List<Vector> vectors = vectors();
        return IntStream.range(0, vectors.size())
                .filter(i -> vectors.get(i).role() == role)
                .mapToObj(i -> firstIrq + i)
                .toList();
    }

    /** The CPU of each of these interrupts. */
    List<Integer> cpus(Role role) {
        return irqs(role).stream()
                .map(irq -> (int) host.access.number("/proc/irq/" + irq + "/smp_affinity_list"))
                .toList();
    }

    /** Its lines of /proc/interrupts. */
    List<String> interruptLines() {
        List<String> lines = new ArrayList<>();
        for (Vector vector : vectors()) {
            int i = lines.size();
            lines.add(
                    "%5d:  0  17  IR-PCI-MSIX-%s  %d-edge  %s"
                            .formatted(firstIrq + i, pci, i, vector.name()));
        }
        return lines;
    }

    /** Answers {@code ethtool <option> <name> <arguments>}. */
    String ethtool(String option, List<String> arguments) throws IOException {
        return switch (option) {
            case "-i" -> "driver: %s\nbus-info: %s\n".formatted(driver.module, pci);
            case "-l" -> channels();
            case "-g" -> rings();
            case "-n" -> hash(udpHash.get(arguments.get(1)));
            case "-S" ->
                    statistics.entrySet().stream()
                            .map(one -> "     " + one.getKey() + ": " + one.getValue())
                            .collect(Collectors.joining("\n", "NIC statistics:\n", "\n"));
            case "-L" -> setChannels(arguments.get(0), Integer.parseInt(arguments.get(1)));
            case "-G" -> {
                ring = Integer.parseInt(arguments.get(1));
                yield refuseIf(ring > driver.ringMax);
            }
            case "-N" -> {
                udpHash.put(arguments.get(1), arguments.get(2));
                yield refuseIf(driver.udpHash.isEmpty());
            }
            default -> refuseIf(true);
        };
    }

    private static String refuseIf(boolean isInvalid) throws IOException {
        if (isInvalid) {
            throw new IOException("Invalid argument");
        }
        return "";
    }

    private String setChannels(String row, int count) throws IOException {
        refuseIf(
                count > driver.queuesMax || row.equals("combined") == driver.hasSeparateChannels());
        restart(row.equals("tx") ? rx : count, row.equals("rx") ? tx : count);
        return "";
    }

    private String channels() {
        boolean isSplit = driver.hasSeparateChannels();
        String max = Integer.toString(driver.queuesMax);
        String unusedMax = driver.showsAllLimits() ? max : "n/a";
        String unused = driver.showsAllLimits() ? "0" : "n/a";
        String rows = "RX:\t\t%s\nTX:\t\t%s\nOther:\t\tn/a\nCombined:\t%s\n";
        return "Channel parameters for %s:\nPre-set maximums:\n".formatted(name)
                + (isSplit
                        ? rows.formatted(max, max, unusedMax)
                        : rows.formatted(unusedMax, unusedMax, max))
                + "Current hardware settings:\n"
                + (isSplit ? rows.formatted(rx, tx, unused) : rows.formatted(unused, unused, rx));
    }

    private String rings() {
        String rows = "RX:\t\t%d\nRX Mini:\tn/a\nRX Jumbo:\tn/a\nTX:\t\t%d\n";
        return "Ring parameters for %s:\nPre-set maximums:\n".formatted(name)
                + rows.formatted(driver.ringMax, driver.ringMax)
                + "Current hardware settings:\n"
                + rows.formatted(ring, driver.ring);
    }

    private static String hash(String letters) throws IOException {
        refuseIf(letters.isEmpty());
        String ports = "L4 bytes 0 & 1 [TCP/UDP src port]\nL4 bytes 2 & 3 [TCP/UDP dst port]\n";
        return "UDP flows use these fields for computing Hash flow key:\nIP SA\nIP DA\n"
                + (letters.contains("f") ? ports : "");
    }
}
