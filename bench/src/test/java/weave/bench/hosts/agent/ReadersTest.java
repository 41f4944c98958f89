package weave.bench.hosts.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import weave.bench.traffic.Ports;

class ReadersTest {
    private static final String PEER = "02:00:00:00:00:02";

    @Test
    void shouldFindThePeersConnectionWhenStatusHasSeveral() {
        String page =
                """
                -> 192.0.2.9:6783        failed      cannot connect to 02:00:00:00:00:02(x)
                <- 192.0.2.3:40900       established fastdp 02:00:00:00:00:03(three) mtu=1376
                -> [fd00::2]:6783        established encrypted   sleeve 02:00:00:00:00:02(a (b)) \
                encrypted=truemtu=1398 lanes=16/16 (fastdp is on hold: no heartbeat (0.7 s))
                """;

        assertEquals(
                Optional.of(
                        new Connection(
                                "fd00::2",
                                "sleeve",
                                true,
                                16,
                                "fastdp is on hold: no heartbeat (0.7 s)")),
                Connection.find(page, PEER));
        assertEquals(
                Optional.of(new Connection("192.0.2.2", "sleeve", false, 1, "")),
                Connection.find(
                        "<- 192.0.2.2:1 established unencrypted sleeve %s(two) lanes=1/16 (NAT)"
                                .formatted(PEER),
                        PEER));
        String reduced =
                "<- 192.0.2.2:1 established sleeve " + PEER + "(two) lanes=1/16 (reduced: a limit)";
        assertEquals("", Connection.find(reduced, PEER).orElseThrow().reason());
    }

    @Test
    void shouldCountQueuesWhenDriversNameThemDifferently() {
        for (String format :
                List.of(
                        "rx_queue_%d_packets",
                        "rx%d_packets",
                        "rx-%d.packets",
                        "queue_%d_rx_cnt",
                        "[%d]: rx_ucast_packets")) {
            Map<Integer, Long> queues = new HashMap<>();
            String statistics =
                    " rx0_xdp_packets: 9\n tx_queue_1_packets: 9\n %s: 5\n %s: 7\n"
                            .formatted(format.formatted(0), format.formatted(1));
            CounterReader.addQueuePackets(statistics, queues);
            assertEquals(Map.of(0, 5L, 1, 7L), queues, format);
        }
    }

    @Test
    void shouldSumTheAllowancesBetweenHostsWhenEnaCountsThem() {
        String statistics =
                """
                     bw_in_allowance_exceeded: 1
                     bw_out_allowance_exceeded: 2
                     pps_allowance_exceeded: 4
                     linklocal_allowance_exceeded: 8
                     conntrack_allowance_available: 16
                """;
        assertEquals(7, CounterReader.allowanceExceeded(statistics));
    }

    @Test
    void shouldGiveContainersDistinctAddressesOutsideTheRangeWhenAnyIsConfigured() {
        byte[] secret = new byte[32];
        Arrays.fill(secret, (byte) -1);
        SessionNames names = new SessionNames(secret);
        Set<String> seen = new HashSet<>();
        for (int slot = HostAgent.INSTALLED; slot < Ports.DAEMONS; slot++) {
            for (boolean isServer : List.of(true, false)) {
                String ip = names.containerIp(slot, isServer, "10.32.0.0/12");
                assertTrue(ip.startsWith("198.19.255.") && seen.add(ip), ip);
            }
        }
        for (String range : List.of("198.18.0.0/15", "198.19.4.0/24", "198.0.0.0/8")) {
            assertTrue(names.containerIp(0, true, range).startsWith("100.127."), range);
        }
    }
}
