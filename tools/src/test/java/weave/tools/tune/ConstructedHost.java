package weave.tools.tune;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import weave.kernel.link.Link;
import weave.kernel.uplink.DeviceGraph;
import weave.kernel.uplink.UplinkPath;

/**
 * The sysfs and procfs of a server with two NUMA nodes, each with 16 cores of two hardware threads.
 * Its NIC {@code eth0} is on node 1, whose CPUs are 16-31 and 48-63.
 */
final class ConstructedHost implements HostAccess.Uplinks {
    static final String DEVICE = "/sys/class/net/eth0/device/";
    static final String CPU = "/sys/devices/system/cpu/";
    static final int FIRST_IRQ = 100;

    /** The output of programs, by command line. */
    final Map<String, String> outputs = new HashMap<>();

    final HostAccess access;

    /** The first is {@code eth0}. */
    final List<Link> links = new ArrayList<>(List.of(link(2, "eth0", "", 0, 0)));

    BigTcpScope bigTcp = BigTcpScope.ROUTED;

    /** Runs the commands that have no entry in {@link #outputs}. */
    HostAccess.Programs programs =
            _ -> {
                throw new IOException("Operation not supported");
            };

    private final List<UplinkPath> paths = new ArrayList<>();

    ConstructedHost(Path root, int queues) {
        access =
                new HostAccess(
                        root,
                        this::run,
                        this,
                        _ -> Optional.of(true),
                        _ -> false,
                        () -> bigTcp,
                        route -> PathMtu.probed(route, route.mtu()));
        write(CPU + "online", "0-63");
        for (int cpu = 0; cpu < 64; cpu++) {
            write(
                    CPU + "cpu" + cpu + "/topology/thread_siblings_list",
                    cpu % 32 + "," + (cpu % 32 + 32));
        }
        write("/sys/devices/system/node/node0/cpulist", "0-15,32-47");
        write("/sys/devices/system/node/node1/cpulist", "16-31,48-63");
        write("/proc/sys/kernel/osrelease", "6.12.1-amd64");
        write("/proc/sys/net/ipv4/tcp_rmem", "4096\t131072\t6291456");
        write(DEVICE + "numa_node", "1");
        write(DEVICE + "local_cpulist", "16-31,48-63");
        write("/sys/class/net/eth0/mtu", "1500");
        write("/sys/class/net/eth0/speed", "10000");
        write("/sys/class/net/eth0/carrier", "1");
        for (int queue = 0; queue < queues; queue++) {
            write("/sys/class/net/eth0/queues/rx-" + queue + "/rps_cpus", "00000000,00000000");
            write(DEVICE + "msi_irqs/" + (FIRST_IRQ + queue), "msix");
            write("/proc/irq/" + (FIRST_IRQ + queue) + "/smp_affinity_list", "0-63");
        }
        write(
                "/proc/interrupts",
                IntStream.range(0, queues)
                        .mapToObj(queue ->
                                " %d:  0  0  IR-PCI-MSI 1-edge  mlx5_comp%d@pci:0000:81:00.0"
                                        .formatted(FIRST_IRQ + queue, queue))
                        .collect(Collectors.joining("\n")));
        outputs.put("ethtool --version", "ethtool version 6.1");
        route(links.getFirst(), 0);
        channels(queues, queues);
    }

    static Link link(int index, String name, String kind, int master, int parent) {
        return new Link(index, name, kind, 1, 1500, master, parent, -1, true, true, false, 0, "");
    }

    /** Routes every peer by a link; an MTU of 0 is the link's. */
    void route(Link link, int mtu) {
        paths.clear();
        paths.add(path(link, mtu));
    }

    void addNextHop(Link link) {
        paths.add(path(link, 0));
    }

    private static UplinkPath path(Link link, int mtu) {
        return new UplinkPath(link, Optional.empty(), Optional.empty(), mtu, /* isPlain= */ true);
    }

    @Override
    public List<UplinkPath> paths(InetAddress peer) {
        return List.copyOf(paths);
    }

    @Override
    public List<UplinkPath> defaultPaths() {
        return List.of();
    }

    @Override
    public List<Link> nics(String device, Predicate<Link> isNic) {
        return links.stream()
                .filter(link -> link.name().equals(device))
                .flatMap(top -> DeviceGraph.of(links).nics(top, isNic).stream())
                .toList();
    }

    void channels(int current, int max) {
        outputs.put(
                "ethtool -l eth0",
                "Pre-set maximums:\nCombined:\t%d\nCurrent hardware settings:\nCombined:\t%d\n"
                        .formatted(max, current));
    }

    private String run(List<String> command) throws IOException {
        String output = outputs.get(String.join(" ", command));
        return output == null ? programs.run(command) : output;
    }

    void write(String file, String text) {
        try {
            Files.createDirectories(access.path(file).getParent());
            Files.writeString(access.path(file), text + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void governor(String name) {
        for (String policy : List.of("policy0", "policy1")) {
            write(
                    CPU + "cpufreq/" + policy + "/scaling_available_governors",
                    "performance powersave");
            write(Machine.governorFile(policy), name);
        }
    }

    Inspection inspect(DaemonFacts daemon) {
        return Inspection.of(access, daemon, List.of("192.0.2.2"), Optional.empty());
    }
}
