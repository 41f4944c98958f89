package weave.bench.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import weave.bench.compare.Figure;
import weave.bench.hosts.Bottleneck.Kind;
import weave.bench.hosts.PathResult.Evidence;
import weave.bench.hosts.Usage.Share;
import weave.bench.hosts.agent.Connection;
import weave.bench.hosts.agent.DaemonState;
import weave.bench.hosts.agent.HostCounters.Counter;

class DiagnosisTest {
    private static final Connection VXLAN = new Connection("192.0.2.2", "fastdp", false, 1, "");
    private static final Connection SLEEVE = new Connection("192.0.2.2", "sleeve", false, 1, "");
    private static final Usage IDLE = usage(0.1, 0.3, Map.of());
    private static final Usage BUSY = usage(0.99, 0.3, Map.of());

    private PairFacts hosts = Samples.HOSTS;
    private double linkRate = 15;
    private Usage linkUsage = BUSY;
    private List<Bottleneck> found;

    private static Usage usage(double cpu, double queue, Map<Counter, Double> rates) {
        Map<Counter, Double> all = new HashMap<>(rates);
        all.put(Counter.TCP_SENT, 100_000.0);
        return new Usage(
                cpu,
                new Share("3", cpu),
                Share.NONE,
                new Share("0", queue),
                all,
                "mq",
                4 << 20,
                Usage.OtherLoad.NONE,
                false);
    }

    private List<Kind> diagnose(Connection connection, double one, double eight, Usage usage) {
        String datapath = connection == SLEEVE ? "sleeve" : "vxlan";
        DaemonState daemon =
                new DaemonState("", "", datapath, false, 6783, 1376, "", false, Map.of());
        List<Figure> figures = new ArrayList<>();
        figures.add(Samples.figure("link", "tcp", linkRate));
        figures.add(Samples.figure("link", "tcp-8", linkRate));
        figures.add(Samples.figure("overlay", "tcp", one));
        figures.add(Samples.figure("overlay", "tcp-8", eight));
        List<PathResult> paths =
                List.of(
                        path("link", List.of(), null, linkUsage),
                        path("overlay", List.of(daemon, daemon), connection, usage));
        found =
                Diagnosis.of(hosts, figures, paths).stream()
                        .filter(bottleneck -> bottleneck.path().equals("overlay"))
                        .toList();
        return found.stream().map(Bottleneck::kind).toList();
    }

    private static PathResult path(
            String name, List<DaemonState> daemons, Connection connection, Usage usage) {
        Evidence evidence = new Evidence(usage, usage);
        return new PathResult(
                name,
                List.of(),
                daemons,
                connection,
                Map.of("tcp", evidence, "tcp-8", evidence),
                Map.of());
    }

    private void assertRemedy(String part) {
        assertTrue(found.getFirst().remedy().contains(part), found::toString);
    }

    @Test
    void shouldNameTheLinkAndNotTheCpuWhenThroughputIsAtItsSpeed() {
        assertEquals(List.of(Kind.LINK), diagnose(VXLAN, 22.5, 22.6, BUSY));
    }

    @Test
    void shouldNameTheNetworkWhenTheOverlayKeepsUpWithAnIdleLink() {
        linkRate = 1;
        linkUsage = IDLE;
        assertEquals(List.of(Kind.LINK), diagnose(SLEEVE, 0.93, 0.93, BUSY));
    }

    @Test
    void shouldNameTheCpuAndNoFlowLimitWhenOneStreamNearlyFillsACore() {
        assertEquals(List.of(Kind.CPU), diagnose(VXLAN, 5, 14, BUSY));
        assertEquals(List.of(Kind.CPU), diagnose(VXLAN, 5, 14, usage(0.7, 0.3, Map.of())));
    }

    @Test
    void shouldNameALimitPerUdpFlowWhenCpusAreIdleAndTheLinkIsFaster() {
        assertEquals(List.of(Kind.FLOW_LIMIT), diagnose(VXLAN, 0.5, 3.5, IDLE));
        assertRemedy("--direct-routing");
        assertEquals(List.of(Kind.FLOW_LIMIT), diagnose(SLEEVE, 0.5, 0.5, IDLE));
        assertRemedy("--lanes=16");
    }

    @Test
    void shouldNameTheQueueWhenManyStreamsArriveOnOne() {
        assertEquals(
                List.of(Kind.QUEUE, Kind.CPU), diagnose(VXLAN, 5, 5, usage(1, 0.99, Map.of())));
        assertRemedy("on the server, run weave tune --apply --only=rss 192.0.2.1");
    }

    @Test
    void shouldNameDropsBeforeRetransmissionsWhenCountersRise() {
        Usage nic =
                usage(0.1, 0.3, Map.of(Counter.NIC_DROPS, 900.0, Counter.TCP_RETRANSMITTED, 900.0));
        assertEquals(List.of(Kind.DROPS, Kind.RETRANSMISSIONS), diagnose(VXLAN, 5, 6, nic));
        Usage sockets = usage(0.1, 0.3, Map.of(Counter.SOCKET_DROPS, 900.0));
        assertEquals(List.of(Kind.SOCKET_BUFFERS), diagnose(SLEEVE, 9, 10, sockets));
    }

    @Test
    void shouldNameEspWhenAnEncryptedConnectionFallsBack() {
        diagnose(
                new Connection("", "sleeve", true, 1, "fastdp is not established yet"), 3, 3, BUSY);
        assertRemedy("allow ESP");
        diagnose(new Connection("", "sleeve", true, 1, ""), 3, 3, BUSY);
        assertTrue(found.getFirst().evidence().contains("lacks ESP"), found::toString);
    }

    @Test
    void shouldNameTheAllowanceWhenTheNicCountsExcessPackets() {
        linkRate = 5;
        linkUsage = usage(0.7, 0.3, Map.of(Counter.ALLOWANCE_EXCEEDED, 900.0));
        assertEquals(List.of(Kind.LINK), diagnose(VXLAN, 4.8, 4.8, linkUsage));
        assertRemedy("larger instance");
    }

    @Test
    void shouldNameTheSwitchesWhenThePathIsNarrowerThanTheHostsMtu() {
        hosts = new PairFacts(Samples.HOSTS.client(), Samples.HOSTS.server(), 50, 1450);
        PathResult link = new PathResult("link", List.of(), List.of(), null, Map.of(), Map.of());

        found = Diagnosis.of(hosts, List.of(), List.of(link));

        assertEquals(Kind.MTU, found.getFirst().kind());
        assertRemedy("mtu 1450");
    }

    @Test
    void shouldNameTheHashOnlyWhenABondHasAnIdleActiveMember() {
        hosts = Samples.bonded("802.3ad");
        assertEquals(List.of(Kind.LINK), diagnose(VXLAN, 9, 9, IDLE));
        assertRemedy("--only=balance");
        assertEquals(List.of(Kind.LINK, Kind.FLOW_LIMIT), diagnose(VXLAN, 9, 17.5, IDLE));
        assertRemedy("only a faster link");
        hosts = Samples.bonded("active-backup");
        assertEquals(List.of(Kind.LINK), diagnose(VXLAN, 9, 9, IDLE));
        assertRemedy("only a faster link");
    }

    @Test
    void shouldNotGuessWhenThereIsNoEvidence() {
        assertEquals(List.of(Kind.UNKNOWN), diagnose(VXLAN, 5, 6, IDLE));
    }
}
