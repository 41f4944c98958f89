package weave.tools.tune;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.tune.ConstructedUplink.KERNEL;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import weave.kernel.link.Link;
import weave.tools.tune.Driver.Role;

/** The advice for each driver on a host with two sockets. NETVSC stands for Azure, with a VF. */
class DriverAdviceTest {
    private ConstructedUplink uplink;

    @BeforeEach
    void construct(@TempDir Path root) {
        uplink = new ConstructedUplink(root);
    }

    /** Returns the NIC that has the queues, and routes by the one above it. */
    private ConstructedNic plug(String name, Driver driver, int node, int queues, Link bond) {
        Link master = bond;
        if (driver == Driver.NETVSC) {
            master = uplink.nic(name + "syn", driver, node, 2, bond).link;
        }
        Driver own = driver == Driver.NETVSC ? Driver.MLX5 : driver;
        ConstructedNic nic = uplink.nic(name, own, node, queues, master);
        uplink.host.route(bond != null ? bond : master != null ? master : nic.link, 0);
        return nic;
    }

    private static List<Integer> spread(int firstCpu, int cores, int queues) {
        return IntStream.range(0, queues).mapToObj(queue -> firstCpu + queue % cores).toList();
    }

    private static void assertSpread(ConstructedNic nic, int firstCpu, int cores, int queues) {
        assertEquals(spread(firstCpu, cores, queues), nic.cpus(Role.RECEIVE));
        assertEquals(
                spread(firstCpu, cores, nic.irqs(Role.TRANSMIT).size()), nic.cpus(Role.TRANSMIT));
    }

    @ParameterizedTest
    @CsvSource({
        "MLX5, -L ens1 combined 16",
        "MLX4, -L ens1 rx 16; -L ens1 tx 16",
        "ICE, -L ens1 combined 16",
        "I40E, -L ens1 combined 16; -G ens1 rx 1024",
        "IXGBE, -L ens1 combined 16; -N ens1 rx-flow-hash udp4 sdfn;"
                + " -N ens1 rx-flow-hash udp6 sdfn; -G ens1 rx 1024",
        "BNXT, -L ens1 combined 16; -G ens1 rx 1024",
        "BNXT_SPLIT, -L ens1 rx 16; -L ens1 tx 16; -G ens1 rx 1024",
        "ENA, -L ens1 combined 16",
        "GVE, -L ens1 rx 16; -L ens1 tx 16",
        "GVE_OLD, -L ens1 rx 16; -L ens1 tx 16",
        "VIRTIO, -L ens1 combined 16",
        "NETVSC, -L ens1 combined 16"
    })
    void shouldAdviseOnlyWhatTheDriverTakesWhenTheNicIsAlone(Driver driver, String expected) {
        ConstructedNic nic = plug("ens1", driver, 1, 4, null);
        List<String> pins = new ArrayList<>();
        for (Role role : List.of(Role.RECEIVE, Role.TRANSMIT)) {
            List<Integer> irqs = nic.irqs(role);
            for (int i = 0; i < irqs.size(); i++) {
                pins.add("echo %d > /proc/irq/%d/smp_affinity_list".formatted(16 + i, irqs.get(i)));
            }
        }

        assertEquals(
                Stream.of(expected.split("; ")).map(words -> "ethtool " + words).toList(),
                Stream.of(Topic.BALANCE, Topic.OFFLOADS, Topic.QUEUES, Topic.RSS, Topic.RINGS)
                        .flatMap(topic -> uplink.commands(KERNEL, topic).stream())
                        .toList());
        assertEquals(pins, uplink.commands(KERNEL, Topic.IRQ));

        uplink.followAdvice(KERNEL);

        assertEquals(List.of(), uplink.findings(KERNEL));
        assertSpread(nic, 16, 16, 16);
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepEachMemberOnItsNodeWhenABondSpansBothSockets(Driver driver) {
        Link bond = uplink.bond("802.3ad", "layer2", null);
        ConstructedNic near = plug("ens1", driver, 1, 4, bond);
        ConstructedNic far = plug("ens2", driver, 0, driver.queuesMax, bond);
        List<Integer> others = far.cpus(Role.OTHER);
        assertEquals(1, uplink.commands(KERNEL, Topic.BALANCE).size());

        uplink.followAdvice(KERNEL);

        assertEquals(List.of(), uplink.findings(KERNEL));
        assertSpread(near, 16, 16, 16);
        assertSpread(far, 0, 16, driver.queuesMax);
        assertEquals(others, far.cpus(Role.OTHER));
    }

    @ParameterizedTest
    @EnumSource
    void shouldAvoidIsolatedAndDataplaneCoresWhenABondIsOnOneSocket(Driver driver) {
        uplink.host.write(ConstructedHost.CPU + "isolated", "16-19,48-51");
        uplink.host.write(ConstructedHost.CPU + "nohz_full", "16-21,48-53");
        Link bond = uplink.bond("balance-xor", "layer2+3", null);
        List<ConstructedNic> members =
                List.of(plug("ens1", driver, 1, 4, bond), plug("ens2", driver, 1, 4, bond));
        DaemonFacts sleeve = ConstructedUplink.daemon("sleeve");

        uplink.followAdvice(sleeve);

        assertEquals(List.of(), uplink.findings(sleeve));
        members.forEach(nic -> assertSpread(nic, 22, 10, 10));
    }

    @Test
    void shouldAdviseOnlyTheTransmitQueuesWhenGveHasAllReceiveQueues() {
        plug("ens1", Driver.GVE, 1, 16, null).restart(16, 2);

        assertEquals(List.of("ethtool -L ens1 tx 16"), uplink.commands(KERNEL, Topic.QUEUES));
        assertTrue(
                InspectionText.lines(uplink.inspect(KERNEL))
                        .toString()
                        .contains("queues RX 16 of 16 and TX 2 of 16"));
    }

    @ParameterizedTest
    @CsvSource({"ice-0000:81:00.0:ctrl-TxRx-0", "i40e-0000:81:00.0:fdir-TxRx-0"})
    void shouldSkipTheFlowDirectorWhenItsInterruptPrecedesTheQueues(String director) {
        Interrupt queue = new Interrupt(2, "ice-ens1-TxRx-0", List.of(0), false);
        List<Interrupt> all = List.of(new Interrupt(1, director, List.of(0), false), queue);

        assertEquals(List.of(queue), QueueInterrupts.of(all, "ens1", 1, 1).receive());
    }

    @Test
    void shouldLeaveHalfOfTheQueuesToXdpWhenTheDriverNeedsThem() {
        plug("ens1", Driver.GVE, 1, 8, null);

        assertEquals(List.of(), uplink.commands(ConstructedUplink.daemon("xdp"), Topic.QUEUES));
    }

    @Test
    void shouldNameEachExceededAllowanceWhenEnaCountsSome() {
        ConstructedNic nic = plug("ens1", Driver.ENA, 1, 16, null);
        Set<Topic> topic = Set.of(Topic.ALLOWANCES);
        List<String> limits = List.of("bw_in", "bw_out", "pps", "conntrack", "linklocal");
        limits.forEach(limit -> nic.statistics.put(limit + "_allowance_exceeded", 0L));
        nic.statistics.put("conntrack_allowance_available", 136_812L);
        assertEquals(List.of(), uplink.inspect(KERNEL).only(topic).advice());

        for (String limit : limits) {
            String counter = limit + "_allowance_exceeded";
            nic.statistics.put(counter, 5_000_000_000L);
            Inspection inspection = uplink.inspect(KERNEL).only(topic);

            assertEquals(
                    List.of("ethtool -S ens1 | grep " + counter),
                    uplink.commands(KERNEL, Topic.ALLOWANCES));
            assertTrue(inspection.advice().getFirst().finding().contains("5000000000 packets"));
            assertEquals(List.of(), inspection.changes());
            nic.statistics.put(counter, 0L);
        }
    }
}
