package weave.tools.tune;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A NIC and its settings. A size that the driver does not report is 0.
 *
 * @param hardware false for veth and other devices without a bus
 * @param megabits the link's speed; 0 if unknown
 * @param numaNode -1 if unknown; a paravirtual NIC has that of its virtual function
 * @param zeroCopy whether the driver has AF_XDP zero copy: yes, no or unknown
 * @param queues the receive queues, with or without a transmit queue
 * @param customRss whether an operator has changed the RSS indirection table
 * @param rssFields the letters of {@code ethtool -N} by flow type
 * @param offloads the states of those that matter to the overlay and that the driver has
 * @param interrupts those of the receive queues
 * @param drops received packets that found no buffer since the driver was loaded
 * @param lower the NICs that carry its traffic, as the virtual function of hv_netvsc does
 * @param txInterrupts those that serve only a transmit queue
 * @param allowances ena's counters of the packets that exceeded a limit of the instance
 */
public record Nic(
        String name,
        String driver,
        boolean hardware,
        long megabits,
        int mtu,
        int mtuMax,
        int gsoMax,
        int tsoMax,
        int numaNode,
        List<Integer> localCpus,
        String zeroCopy,
        Size queues,
        Size rxRing,
        Size txRing,
        boolean customRss,
        Map<String, String> rssFields,
        Map<String, String> offloads,
        List<Interrupt> interrupts,
        String rpsCpus,
        long drops,
        List<String> lower,
        Channels channels,
        List<Interrupt> txInterrupts,
        Map<String, Long> allowances) {
    /** A setting and its limit. */
    public record Size(int current, int max) {}

    /** The rows of {@code ethtool -l}. A combined channel has a queue for each direction. */
    public record Channels(Size combined, Size rx, Size tx) {
        static Channels of(String output) {
            return new Channels(
                    EthtoolOutput.size(output, "Combined"),
                    EthtoolOutput.size(output, "RX"),
                    EthtoolOutput.size(output, "TX"));
        }

        boolean areSeparate() {
            return combined.current == 0 && rx.current > 0;
        }

        /** The queues of one direction, given its row. */
        Size queues(Size own) {
            return combined.current == 0
                    ? own
                    : new Size(combined.current + own.current, combined.max);
        }
    }

    static final String YES = "yes";

    /** In the order in which they depend on each other. */
    private static final List<String> OFFLOADS =
            List.of(
                    "rx-checksum",
                    "tx-checksum-ipv4",
                    "tx-checksum-ipv6",
                    "tx-checksum-ip-generic",
                    "tx-scatter-gather",
                    "tx-generic-segmentation",
                    "tx-tcp-segmentation",
                    "tx-tcp6-segmentation",
                    "tx-udp-segmentation",
                    "tx-udp_tnl-segmentation",
                    "tx-udp_tnl-csum-segmentation",
                    "rx-gro");

    static String folder(String name) {
        return "/sys/class/net/" + name + "/";
    }

    static String rpsFile(String name) {
        return folder(name) + "queues/rx-0/rps_cpus";
    }

    static boolean isHardware(HostAccess host, String name) {
        return host.exists(folder(name) + "device");
    }

    /** A virtio device is a child of the PCI device. */
    private static String busDevice(HostAccess host, String name) {
        String device = folder(name) + "device/";
        return host.exists(device + "local_cpulist") ? device : device + "../";
    }

    static Nic read(HostAccess host, String name, List<String> lower) {
        String folder = folder(name);
        boolean isHardware = isHardware(host, name);
        String device = busDevice(host, lower.isEmpty() ? name : lower.getFirst());
        var link = IpOutput.first(host.query("ip", "-d", "-j", "link", "show", "dev", name));
        String driver = EthtoolOutput.field(host.query("ethtool", "-i", name), "driver");
        String rings = host.query("ethtool", "-g", name);
        Channels channels = Channels.of(host.query("ethtool", "-l", name));
        Size queues = queues(host, name, "rx", channels.queues(channels.rx()));
        QueueInterrupts interrupts =
                QueueInterrupts.of(
                        Interrupt.of(host, name),
                        name,
                        queues.current(),
                        queues(host, name, "tx", channels.queues(channels.tx())).current());
        return new Nic(
                name,
                driver,
                isHardware,
                isHardware ? Math.max(0, host.number(folder + "speed")) : 0,
                (int) host.number(folder + "mtu"),
                link.path("max_mtu").asInt(),
                link.path("gso_max_size").asInt(),
                link.path("tso_max_size").asInt(),
                (int) host.number(device + "numa_node"),
                CpuList.parse(host.read(device + "local_cpulist")),
                host.zeroCopy()
                        .apply((int) host.number(folder + "ifindex"))
                        .map(has -> has ? YES : "no")
                        .orElse("unknown"),
                queues,
                EthtoolOutput.size(rings, "RX"),
                EthtoolOutput.size(rings, "TX"),
                EthtoolOutput.hasCustomTable(host.query("ethtool", "-x", name), queues.current()),
                rssFields(host, name),
                offloads(host, name),
                interrupts.receive(),
                host.read(rpsFile(name)),
                Math.max(0, host.number(folder + "statistics/rx_missed_errors"))
                        + Math.max(0, host.number(folder + "statistics/rx_fifo_errors")),
                lower,
                channels,
                interrupts.transmit(),
                Allowance.counters(driver.equals("ena") ? host.query("ethtool", "-S", name) : ""));
    }

    /** Those that ethtool reports, or else those in sysfs. */
    private static Size queues(HostAccess host, String name, String direction, Size reported) {
        return reported.current() > 0
                ? reported
                : new Size(host.list(folder(name) + "queues", direction + "-[0-9]+").size(), 0);
    }

    private static Map<String, String> rssFields(HostAccess host, String name) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (String flow : List.of("udp4", "udp6")) {
            new Setting(Setting.Kind.RSS, name, flow)
                    .read(host)
                    .ifPresent(letters -> fields.put(flow, letters));
        }
        return fields;
    }

    static Map<String, String> offloads(HostAccess host, String name) {
        Map<String, String> all = EthtoolOutput.features(host.query("ethtool", "-k", name));
        Map<String, String> offloads = new LinkedHashMap<>();
        for (String feature : OFFLOADS) {
            Optional.ofNullable(all.get(feature))
                    .filter(state -> !state.equals("off [fixed]"))
                    .ifPresent(state -> offloads.put(feature, state));
        }
        return offloads;
    }

    List<Interrupt> allInterrupts() {
        return Stream.concat(interrupts.stream(), txInterrupts.stream()).toList();
    }

    /** The cores that are attached to this NIC's NUMA node. */
    List<Integer> localCores(Machine machine) {
        List<Integer> local = machine.cores().stream().filter(localCpus::contains).toList();
        return local.isEmpty() ? machine.cores() : local;
    }
}
