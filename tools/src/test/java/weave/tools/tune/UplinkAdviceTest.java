package weave.tools.tune;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.tune.ConstructedUplink.KERNEL;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.kernel.link.Link;
import weave.tools.tune.Driver.Role;

/** The advice for uplinks of several devices, and for hosts with isolated CPUs. */
class UplinkAdviceTest {
    private static final String TSO = "tx-tcp-segmentation";
    private static final String TUNNEL_TSO = "tx-udp_tnl-segmentation";

    private ConstructedUplink uplink;
    private ConstructedHost host;

    @BeforeEach
    void construct(@TempDir Path root) {
        uplink = new ConstructedUplink(root);
        host = uplink.host;
    }

    private ConstructedNic nic(String name, int queues, Link master) {
        ConstructedNic nic = uplink.nic(name, Driver.ICE, 1, queues, master);
        host.route(master == null ? nic.link : master, 0);
        return nic;
    }

    private static void pin(ConstructedNic nic, Role role, int... cpus) {
        List<Integer> irqs = nic.irqs(role);
        for (int i = 0; i < irqs.size(); i++) {
            nic.pin(irqs.get(i), cpus[i % cpus.length]);
        }
    }

    private List<String> irqFindings(DaemonFacts daemon) {
        return uplink.inspect(daemon).only(Set.of(Topic.IRQ)).advice().stream()
                .map(Advice::finding)
                .toList();
    }

    @Test
    void shouldRaiseEachMtuFromTheBottomWhenAVlanIsOnABond() {
        Link bond = uplink.bond("802.3ad", "layer3+4", null);
        nic("ens0", 2, bond);
        nic("ens1", 2, bond);
        host.route(uplink.device("bond0.7", "vlan", null, bond), 0);

        assertEquals(
                Stream.of("ens0", "ens1", "bond0", "bond0.7")
                        .map(name -> "ip link set dev " + name + " mtu 9000")
                        .toList(),
                uplink.commands(KERNEL, Topic.MTU));
    }

    @ParameterizedTest
    @CsvSource({
        "802.3ad, layer2, 2, true",
        "802.3ad, layer2+3, 2, true",
        "802.3ad, encap2+3, 2, true",
        "balance-xor, vlan+srcmac, 3, true",
        "balance-tlb, layer2, 2, true",
        "802.3ad, layer3+4, 2, false",
        "802.3ad, encap3+4, 2, false",
        "802.3ad, layer2, 1, false",
        "active-backup, layer2, 2, false",
        "balance-rr, layer2, 2, false"
    })
    void shouldLeaveTheHashPolicyToTheOperatorWhenItKeepsAPeerOnOneMember(
            String mode, String policy, int members, boolean isAdvised) {
        Link bond = uplink.bond(mode, policy, null);
        for (int i = 0; i < members; i++) {
            nic("ens" + i, 2, bond);
        }
        host.route(uplink.device("bond0.7", "vlan", null, bond), 0);

        assertEquals(
                isAdvised
                        ? List.of("ip link set dev bond0 type bond xmit_hash_policy layer3+4")
                        : List.of(),
                uplink.commands(KERNEL, Topic.BALANCE));
        assertEquals(List.of(), uplink.inspect(KERNEL).only(Set.of(Topic.BALANCE)).changes());
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.2, ipv4, 0, 7, policy=1",
        "192.0.2.2, ipv4, 2, 7, policy=1",
        "192.0.2.2, ipv4, 3, 7, fields=55",
        "2001:db8::2, ipv6, 0, 7, policy=1",
        "192.0.2.2, ipv4, 1, 7,",
        "192.0.2.2, ipv4, 3, 55,"
    })
    void shouldAdviseAHashWithPortsWhenTheRouteHasSeveralNextHops(
            String peer, String family, String policy, String fields, String expected) {
        host.write("/proc/sys/net/" + family + "/fib_multipath_hash_policy", policy);
        host.write("/proc/sys/net/" + family + "/fib_multipath_hash_fields", fields);
        Link second = nic("ens2", 2, null).link;
        nic("ens1", 2, null);
        assertEquals(List.of(), balance(peer));

        host.addNextHop(second);

        assertEquals(
                Optional.ofNullable(expected).stream()
                        .map(value -> "sysctl -w net." + family + ".fib_multipath_hash_" + value)
                        .toList(),
                balance(peer));
    }

    private List<String> balance(String peer) {
        return Inspection.of(host.access, KERNEL, List.of(peer), Optional.empty())
                .only(Set.of(Topic.BALANCE))
                .advice()
                .stream()
                .flatMap(advice -> advice.commands().stream())
                .toList();
    }

    @Test
    void shouldTuneEachUplinkWhenTheRouteHasSeveralNextHops() {
        host.write("/proc/sys/net/ipv4/fib_multipath_hash_policy", "0");
        Link second = nic("ens2", 2, null).link;
        nic("ens1", 2, null);
        host.addNextHop(second);
        uplink.feature("ens2", TSO, "off");
        Inspection named =
                Inspection.of(host.access, KERNEL, List.of("192.0.2.2"), Optional.of("ens2"));

        assertEquals(
                List.of("ethtool -K ens2 " + TSO + " on"), uplink.commands(KERNEL, Topic.OFFLOADS));
        assertEquals(List.of("ens2"), named.nics().stream().map(Nic::name).toList());
        uplink.followAdvice(KERNEL);
        assertEquals(List.of(), uplink.findings(KERNEL));
    }

    @Test
    void shouldSwitchOnOffloadsFromTheBottomWhenEachDeviceOfTheStackHasThemOff() {
        Link bridge = uplink.device("br0", "bridge", null, null);
        Link bond = uplink.bond("active-backup", "layer2", null);
        nic("ens1", 16, bond);
        uplink.device("bond0.7", "vlan", bridge, bond);
        uplink.device("veth9", "veth", bridge, null);
        // A tunnel that is a port of the bridge on which it lies.
        uplink.device("gre0", "gretap", bridge, bridge);
        host.route(bridge, 0);
        for (String name : List.of("br0", "bond0", "bond0.7", "ens1", "veth9", "gre0")) {
            uplink.feature(name, TSO, "off");
            uplink.feature(name, TUNNEL_TSO, "off [requested on]");
        }
        uplink.feature("bond0", "rx-gro", "off");

        assertEquals(
                List.of("ens1", "bond0", "bond0.7", "br0").stream()
                        .map(name -> "ethtool -K " + name + " " + TSO + " on")
                        .toList(),
                uplink.commands(KERNEL, Topic.OFFLOADS));
        uplink.followAdvice(KERNEL);
        assertEquals(List.of(), uplink.findings(KERNEL));
    }

    @Test
    void shouldInspectThePortsWhenABridgeHasNoHardware() {
        Link bridge = uplink.device("br0", "bridge", null, null);
        uplink.device("veth9", "veth", bridge, null);
        uplink.device("tap0", "tun", bridge, null);
        host.write(Nic.folder("tap0") + "tun_flags", "0x5002");
        host.route(bridge, 0);
        List.of("br0", "veth9", "tap0").forEach(name -> uplink.feature(name, TSO, "off"));

        assertEquals(
                List.of("ethtool -K veth9 " + TSO + " on", "ethtool -K br0 " + TSO + " on"),
                uplink.commands(KERNEL, Topic.OFFLOADS));
    }

    @Test
    void shouldSkipTheOffloadsOfTheVirtualFunctionWhenNetvscLacksThem() {
        Link synthetic = uplink.nic("eth1", Driver.NETVSC, 1, 2, null).link;
        host.route(synthetic, 0);
        assertEquals(List.of("ethtool -L eth1 combined 16"), uplink.commands(KERNEL, Topic.QUEUES));

        uplink.nic("enP1s1", Driver.MLX5, 1, 16, synthetic);
        uplink.feature("eth1", TUNNEL_TSO, "off [fixed]");
        uplink.feature("enP1s1", TUNNEL_TSO, "off");
        List.of("eth1", "enP1s1").forEach(name -> uplink.feature(name, TSO, "off"));

        assertEquals(List.of(), uplink.commands(KERNEL, Topic.QUEUES));
        assertEquals(
                List.of("ethtool -K eth1 " + TSO + " on", "ethtool -K enP1s1 " + TSO + " on"),
                uplink.commands(KERNEL, Topic.OFFLOADS));
    }

    @ParameterizedTest
    @CsvSource({"802.3ad, 18", "active-backup, 16"})
    void shouldGiveMembersCoresOfTheirOwnWhenTheyWorkAtTheSameTime(String mode, int firstCpu) {
        Link bond = uplink.bond(mode, "layer3+4", null);
        pin(nic("ens1", 2, bond), Role.RECEIVE, 16, 17);
        ConstructedNic second = nic("ens2", 2, bond);
        pin(second, Role.RECEIVE, 16, 17);

        uplink.follow(KERNEL, Topic.IRQ);

        assertEquals(List.of(firstCpu, firstCpu + 1), second.cpus(Role.RECEIVE));
        assertEquals(List.of(), irqFindings(KERNEL));
    }

    @Test
    void shouldSpreadInterruptsWhenTwoShareTheThreadsOfOneCore() {
        pin(nic("ens1", 2, null), Role.RECEIVE, 16, 48);

        assertEquals(
                List.of("ens1 sends its interrupts to CPU 16,48, although it has 2 queues"),
                irqFindings(KERNEL));
    }

    @Test
    void shouldReserveDataplaneCoresOnOneNodeWhenABondSpansTwo() {
        Link bond = uplink.bond("802.3ad", "layer3+4", null);
        pin(nic("ens1", 2, bond), Role.RECEIVE, 16, 17);
        pin(uplink.nic("ens2", Driver.ICE, 0, 2, bond), Role.RECEIVE, 14, 15);

        assertEquals(List.of(), irqFindings(ConstructedUplink.daemon("sleeve")));
    }

    @ParameterizedTest
    @CsvSource({
        "/sys/devices/system/cpu/isolated, 16-23, 24",
        "/sys/devices/system/cpu/nohz_full, 16-23, 24",
        "/sys/fs/cgroup/cpuset.cpus.isolated, 16-23, 24",
        "/sys/devices/system/cpu/isolated, 16-31, 48",
        "/sys/devices/system/cpu/isolated, '16-31,48-63', 0"
    })
    void shouldMoveInterruptsWhenTheirCpusAreIsolated(String file, String cpus, int firstCpu) {
        ConstructedNic nic = nic("ens1", 2, null);
        pin(nic, Role.RECEIVE, 16, 17);
        host.write(ConstructedHost.CPU + "nohz_full", "(null)");
        assertEquals(List.of(), irqFindings(KERNEL));

        host.write(file, cpus);

        assertEquals(List.of("ens1 sends interrupts to isolated CPU 16-17"), irqFindings(KERNEL));
        uplink.follow(KERNEL, Topic.IRQ);
        assertEquals(List.of(firstCpu, firstCpu + 1), nic.cpus(Role.RECEIVE));
        assertEquals(List.of(), irqFindings(KERNEL));
    }

    @Test
    void shouldMoveInterruptsWhenOnlyATransmitQueueIsOnAnIsolatedCpu() {
        ConstructedNic nic = uplink.nic("ens1", Driver.VIRTIO, 1, 2, null);
        host.route(nic.link, 0);
        pin(nic, Role.RECEIVE, 16, 17);
        pin(nic, Role.TRANSMIT, 16, 31);
        host.write(ConstructedHost.CPU + "isolated", "31");

        assertEquals(List.of("ens1 sends interrupts to isolated CPU 31"), irqFindings(KERNEL));
    }

    @Test
    void shouldNameTheBootParameterWhenTheKernelManagesTheAffinity() throws IOException {
        ConstructedNic nic = nic("ens1", 2, null);
        pin(nic, Role.RECEIVE, 2, 3);
        for (int irq : nic.irqs(Role.RECEIVE)) {
            Files.setPosixFilePermissions(
                    host.access.path("/proc/irq/" + irq + "/smp_affinity_list"),
                    PosixFilePermissions.fromString("r--r--r--"));
        }
        assertEquals(List.of(), irqFindings(KERNEL));

        host.write(ConstructedHost.CPU + "isolated", "3-5");
        Inspection inspection = uplink.inspect(KERNEL).only(Set.of(Topic.IRQ));

        assertEquals(List.of(), inspection.changes());
        String text = InspectionText.lines(inspection).toString();
        assertTrue(text.contains("isolcpus=managed_irq,domain,3-5"), text);
        host.write("/proc/cmdline", "ro isolcpus=managed_irq,domain,3-5");
        assertEquals(List.of(), irqFindings(KERNEL));
    }

    @Test
    void shouldAddTheUplinksKeysWhenItPrintsJson() {
        Link bond = uplink.bond("802.3ad", "layer2", null);
        uplink.nic("ens1", Driver.GVE, 1, 2, bond);
        host.route(bond, 0);
        var json = IpOutput.all(TuneJson.pretty(uplink.inspect(KERNEL)));

        assertEquals("layer2", json.at("/devices/0/bondHash").asText());
        assertEquals("ens1", json.at("/devices/0/lower/0").asText());
        assertEquals("{\"current\":2,\"max\":16}", json.at("/nics/0/queues").toString());
        assertEquals(2, json.at("/nics/0/channels/tx/current").asInt());
        assertTrue(json.at("/nics/0/interrupts/0/name").asText().startsWith("gve-ntfy-blk16@"));
        assertTrue(json.at("/nics/0/txInterrupts/0/name").asText().startsWith("gve-ntfy-blk0@"));
    }
}
