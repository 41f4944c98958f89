package weave.tools.tune;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.tools.support.HostException;

class InspectionTest {
    private static final DaemonFacts KERNEL = daemon("vxlan", false, Map.of());
    private static final DaemonFacts SLEEVE =
            daemon("sleeve", true, Map.of("Queues", "8", "CPUs", "weave-dataplane: any"));

    @TempDir private Path root;

    private static DaemonFacts daemon(
            String datapath, boolean isEncrypted, Map<String, String> set) {
        return new DaemonFacts(
                datapath, !datapath.equals("vxlan"), isEncrypted, 1376, set, List.of(), false);
    }

    /** The commands and flags on a topic. */
    private static List<String> advice(Inspection inspection, Topic topic) {
        return inspection.only(Set.of(topic)).advice().stream()
                .flatMap(one -> Stream.concat(one.commands().stream(), one.flags().stream()))
                .toList();
    }

    private static List<String> pinned(int firstCpu, int queues, int cores) {
        return IntStream.range(0, queues)
                .mapToObj(queue ->
                        "echo %d > /proc/irq/%d/smp_affinity_list"
                                .formatted(
                                        firstCpu + queue % cores,
                                        ConstructedHost.FIRST_IRQ + queue))
                .toList();
    }

    @Test
    void shouldGiveEachQueueACoreOfTheNicsNodeWhenInterruptsGoElsewhere() {
        Inspection inspection = new ConstructedHost(root, 20).inspect(KERNEL);

        assertEquals(pinned(16, 20, 16), advice(inspection, Topic.IRQ));
        assertEquals(List.of(), advice(inspection, Topic.FLAGS));
    }

    @Test
    void shouldAdviseNothingOnInterruptsWhenTheyAreSpreadOverTheNode() {
        ConstructedHost host = new ConstructedHost(root, 4);
        for (int queue = 0; queue < 4; queue++) {
            host.write("/proc/irq/" + (100 + queue) + "/effective_affinity_list", "5" + queue);
        }

        assertEquals(List.of(), advice(host.inspect(KERNEL), Topic.IRQ));
    }

    @Test
    void shouldNotRepeatTheAdviceWhenAnIdleQueuesInterruptHasYetToMove() {
        ConstructedHost host = new ConstructedHost(root, 1);
        host.write("/proc/irq/100/smp_affinity_list", "16");
        host.write("/proc/irq/100/effective_affinity_list", "0");
        assertEquals(pinned(16, 1, 16), advice(host.inspect(KERNEL), Topic.IRQ));

        host.write("/proc/interrupts", " 100:  0  0  PCI-MSI 1-edge  virtio0-input.0");

        assertEquals(List.of(), advice(host.inspect(KERNEL), Topic.IRQ));
    }

    @Test
    void shouldCountReceiveOnlyChannelsWhenTheyLieBesideCombinedOnes() {
        ConstructedHost host = new ConstructedHost(root, 6);
        host.outputs.put(
                "ethtool -l eth0",
                "RX:\t64\nCombined:\t64\nCurrent hardware settings:\nRX:\t2\nCombined:\t4\n");
        Inspection inspection = host.inspect(KERNEL);

        assertEquals(List.of("ethtool -L eth0 combined 14"), advice(inspection, Topic.QUEUES));
        assertEquals(pinned(16, 6, 16), advice(inspection, Topic.IRQ));
    }

    @Test
    void shouldKeepInterruptsOffTheDataplanesCoresWhenTrafficIsInUserSpace() {
        ConstructedHost host = new ConstructedHost(root, 4);
        host.channels(4, 63);
        Inspection inspection = host.inspect(SLEEVE);

        assertEquals(List.of("ethtool -L eth0 combined 8"), advice(inspection, Topic.QUEUES));
        assertEquals(pinned(16, 4, 8), advice(inspection, Topic.IRQ));
        assertEquals(
                List.of(
                        "--datapath=xdp",
                        "--uplink=eth0",
                        "--queues=4",
                        "--threads=dedicated",
                        "--cpus=24-31"),
                advice(inspection, Topic.FLAGS));
    }

    @Test
    void shouldPinTheDataplaneToIsolatedCoresWhenTheNodeHasSome() {
        ConstructedHost host = new ConstructedHost(root, 2);
        host.write(ConstructedHost.CPU + "isolated", "2-3,16-18");
        Inspection inspection = host.inspect(SLEEVE);

        assertTrue(
                advice(inspection, Topic.FLAGS).containsAll(List.of("--queues=1", "--cpus=16-17")));
        assertEquals(pinned(19, 2, 13), advice(inspection, Topic.IRQ));
    }

    @Test
    void shouldAdviseBigTcpByTheProbeWhenTheVersionSuggestsOtherwise() {
        ConstructedHost host = new ConstructedHost(root, 2);
        host.outputs.put(
                "ip -d -j link show dev eth0",
                "[{\"gso_max_size\": 65536, \"tso_max_size\": 524280}]");
        host.bigTcp = BigTcpScope.NONE;
        assertEquals(List.of(), advice(host.inspect(KERNEL), Topic.FLAGS));

        host.write("/proc/sys/kernel/osrelease", "5.14.0-570.el9.x86_64");
        host.bigTcp = BigTcpScope.ROUTED;
        assertEquals(List.of("--big-tcp=on"), advice(host.inspect(KERNEL), Topic.FLAGS));
    }

    @Test
    void shouldAdviseRpsWhenTheNicHasOneQueue() {
        assertEquals(
                List.of("echo ffff0000 > /sys/class/net/eth0/queues/rx-0/rps_cpus"),
                advice(new ConstructedHost(root, 1).inspect(KERNEL), Topic.QUEUES));
        assertEquals("1,00000003", CpuList.mask(List.of(0, 1, 32)));
    }

    @Test
    void shouldLeaveInterruptsAloneAndSaySoWhenIrqbalanceRuns() {
        ConstructedHost host = new ConstructedHost(root, 4);
        host.write("/proc/812/comm", "irqbalance");
        Inspection inspection = host.inspect(KERNEL).only(Set.of(Topic.IRQ));

        assertEquals(List.of(), inspection.changes());
        assertTrue(
                InspectionText.lines(inspection).toString().contains("irqbalance would undo it"));
    }

    @Test
    void shouldLeaveOnlyItsOwnSettingsToTunedWhenItRuns() {
        ConstructedHost host = new ConstructedHost(root, 4);
        host.governor("powersave");
        host.write("/proc/sys/net/ipv4/tcp_rmem", "4096 65536 65536");
        host.write("/etc/tuned/active_profile", "mine");
        host.write("/etc/tuned/mine/tuned.conf", "[main]\ninclude = balanced\n#[sysctl]\n");
        host.write("/usr/lib/tuned/balanced/tuned.conf", "[main]\ninclude=mine\n[cpu]\ngovernor=x");
        assertEquals(2, host.inspect(KERNEL).only(Set.of(Topic.GOVERNOR)).changes().size());

        host.write("/proc/700/comm", "tuned");
        Inspection inspection = host.inspect(KERNEL);

        assertEquals(List.of(), inspection.only(Set.of(Topic.GOVERNOR)).changes());
        assertTrue(InspectionText.lines(inspection).toString().contains("the profile mine"));
        assertEquals(
                List.of("sysctl -w net.ipv4.tcp_rmem='4096 131072 4194304'"),
                advice(inspection, Topic.BUFFERS));
    }

    @Test
    void shouldOnlyAdviseTheMtuWhenThePathIsNarrowOrWide() {
        ConstructedHost host = new ConstructedHost(root, 4);
        assertEquals(List.of("--mtu=1450"), advice(host.inspect(KERNEL), Topic.MTU));

        host.route(host.links.getFirst(), 1400);

        assertEquals(List.of("--mtu=1350"), advice(host.inspect(KERNEL), Topic.MTU));
        assertEquals(List.of("--mtu=1298"), advice(host.inspect(SLEEVE), Topic.MTU));
        assertEquals(
                List.of(), host.inspect(KERNEL).only(Set.of(Topic.MTU, Topic.FLAGS)).changes());
    }

    @Test
    void shouldReserveHugePagesOnlyWhenTheDaemonRequestsThem() {
        ConstructedHost host = new ConstructedHost(root, 4);
        host.write(Machine.HUGE_PAGES + "nr_hugepages", "10");
        host.write(Machine.HUGE_PAGES + "free_hugepages", "4");
        DaemonFacts requesting =
                daemon("sleeve", false, Map.of("Queues", "2", "Pages", "transparent"));

        assertEquals(List.of(), advice(host.inspect(SLEEVE), Topic.HUGE_PAGES));
        assertEquals(
                List.of("echo 20 > " + Machine.HUGE_PAGES + "nr_hugepages"),
                advice(host.inspect(requesting), Topic.HUGE_PAGES));
    }

    @Test
    void shouldInspectTheMembersWhenTheRouteUsesAVlanOnABond() {
        ConstructedHost host = new ConstructedHost(root, 4);
        host.links.set(0, ConstructedHost.link(2, "eth0", "", 3, 0));
        host.links.add(ConstructedHost.link(3, "bond0", "bond", 0, 0));
        host.links.add(ConstructedHost.link(4, "bond0.7", "vlan", 0, 3));
        host.route(host.links.getLast(), 0);

        assertEquals("eth0", host.inspect(KERNEL).nics().getFirst().name());
    }

    @Test
    void shouldNotChangeQueuesWhenTheRssTableIsCustomOrXdpRuns() {
        ConstructedHost host = new ConstructedHost(root, 4);
        host.channels(4, 63);
        Set<Topic> queues = Set.of(Topic.QUEUES);
        host.outputs.put("ethtool -x eth0", "table:\n    0:      0     1     2     3\n");
        assertFalse(host.inspect(KERNEL).only(queues).changes().isEmpty());
        assertEquals(
                List.of(), host.inspect(daemon("xdp", false, Map.of())).only(queues).changes());

        host.outputs.put("ethtool -x eth0", "table:\n    0:      1     2     3     1\n");

        assertEquals(List.of(), host.inspect(KERNEL).only(queues).changes());
    }

    @Test
    void shouldListTheInterfacesWhenTheNamedOneIsMissing() {
        HostAccess host = new ConstructedHost(root, 1).access;
        HostException refusal =
                assertThrows(
                        HostException.class,
                        () -> Inspection.of(host, KERNEL, List.of(), Optional.of("../eth0")));
        assertEquals("there is no interface ../eth0; this host has eth0", refusal.getMessage());
    }

    @Test
    void shouldStillInspectWhenProgramsPrintAnything() {
        ConstructedHost host = new ConstructedHost(root, 2);
        List<String> parts =
                List.of(
                        "RX:",
                        "Combined:",
                        "Current hardware settings:",
                        "\n",
                        "\t",
                        " ",
                        ":",
                        "n/a",
                        "4096",
                        "99999999999999",
                        "IP SA",
                        "rx-gro: off",
                        "[",
                        "]",
                        "{",
                        "0:",
                        "-1");
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            for (String option : List.of("-l", "-g", "-k", "-x", "-i")) {
                StringBuilder output = new StringBuilder();
                random.ints(30, 0, parts.size()).forEach(at -> output.append(parts.get(at)));
                host.outputs.put("ethtool " + option + " eth0", output.toString());
                host.outputs.put("ethtool -n eth0 rx-flow-hash udp4", output.toString());
                host.outputs.put("ip -d -j link show dev eth0", output.toString());
            }
            assertTrue(InspectionText.lines(host.inspect(SLEEVE)).get(1).startsWith("eth0"));
        }
    }
}
