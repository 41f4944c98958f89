package weave.tools.tune;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.kernel.link.Link;
import weave.xdp.socket.ChunkSize;
import weave.xdp.socket.CopyMode;

/** The advice on MTUs and on AF_XDP, which depends on them. */
class MtuAdviceTest {
    private static final String PEER = "192.0.2.2";
    private static final String LOWER_LINK = "ip link set dev eth0 mtu 1500";
    private static final String JUMBO = "ip link set dev eth0 mtu 9000";

    private final Map<String, Integer> carried = new HashMap<>();
    private ConstructedHost host;
    private boolean hasMultiBuffer;

    @BeforeEach
    void construct(@TempDir Path root) {
        host = new ConstructedHost(root, 2);
        host.outputs.put("ip -d -j link show dev eth0", "[{\"max_mtu\": 9978}]");
    }

    private void linkMtu(int mtu, int routeMtu) {
        host.write("/sys/class/net/eth0/mtu", Integer.toString(mtu));
        host.route(new Link(2, "eth0", "", 1, mtu, 0, 0, -1, true, true, false, 0, ""), routeMtu);
    }

    /** The daemon's facts, with the attributes of a connection to each address in turn. */
    private DaemonFacts daemon(String datapath, String... connections) {
        List<String> all = new ArrayList<>();
        for (int i = 0; i < connections.length; i += 2) {
            all.add(
                    "{'State': 'established', 'Address': '%s:6783', 'Attrs': {%s}}"
                            .formatted(connections[i], connections[i + 1]));
        }
        String report =
                """
                {'Router': {'OverlayDiagnostics': {'fastdp': {'Datapath': '%s'}},
                  'Connections': [%s]}}
                """
                        .formatted(datapath, String.join(",", all));
        return DaemonFacts.of(report.replace('\'', '"'), host.access);
    }

    private Inspection inspect(DaemonFacts daemon, String... peers) {
        HostAccess access =
                new HostAccess(
                        host.access.root(),
                        host.access.programs(),
                        host,
                        host.access.zeroCopy(),
                        _ -> hasMultiBuffer,
                        host.access.bigTcp(),
                        route -> PathMtu.probed(route, carried.getOrDefault(route.peer(), 0)));
        return Inspection.of(access, daemon, List.of(peers), Optional.of("eth0"));
    }

    private List<String> advice(Topic topic, DaemonFacts daemon, String... peers) {
        return inspect(daemon, peers).only(Set.of(topic)).advice().stream()
                .flatMap(one -> Stream.concat(one.commands().stream(), one.flags().stream()))
                .toList();
    }

    @Test
    void shouldAdviseTheMeasuredMtuWhenTheSwitchCarriesLessThanTheHosts() {
        linkMtu(9000, 0);
        carried.put(PEER, 1500);
        assertEquals(List.of(LOWER_LINK, "--mtu=1450"), advice(Topic.MTU, daemon("vxlan"), PEER));

        carried.put(PEER, 9000);

        assertEquals(List.of("--mtu=8950"), advice(Topic.MTU, daemon("vxlan"), PEER));
    }

    @Test
    void shouldLowerOnlyItsRouteWhenOnePeerIsNarrow() {
        linkMtu(9000, 0);
        carried.putAll(Map.of(PEER, 9000, "192.0.2.3", 1400));

        assertEquals(
                List.of("ip route replace 192.0.2.3 dev eth0 mtu 1400", "--mtu=1350"),
                advice(Topic.MTU, daemon("vxlan"), PEER, "192.0.2.3"));
    }

    @Test
    void shouldSaySoAndRaiseNothingWhenAPathIsNotMeasured() {
        linkMtu(9000, 0);
        carried.put(PEER, 9000);

        assertEquals(List.of(), advice(Topic.MTU, DaemonFacts.ABSENT, PEER, "192.0.2.3"));
        assertEquals(List.of(), advice(Topic.MTU, DaemonFacts.ABSENT));
        String notes = inspect(DaemonFacts.ABSENT, PEER, "192.0.2.3").notes().toString();
        assertTrue(notes.contains("cannot measure the path MTU to 192.0.2.3,"), notes);
        assertTrue(inspect(DaemonFacts.ABSENT).notes().toString().contains("name a peer"));
    }

    @Test
    void shouldStillLowerTheMtuWhenOnlyTheRouteIsKnown() {
        linkMtu(1500, 1400);

        assertEquals(List.of("--mtu=1350"), advice(Topic.MTU, daemon("vxlan"), PEER));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    192.0.2.2 | 'name':'sleeve','mtu':1438,'limit':'host' | 1500 | true
                    192.0.2.2 | 'name':'sleeve','mtu':1414,'encrypted':true | 1500 | true
                    192.0.2.2 | 'name':'sleeve','mtu':1398,'encrypted':true,'cipher':'aegis-128l' \
                    | 1500 | true
                    192.0.2.2 | 'name':'sleeve','mtu':1300,'limit':'peer' | 0 | false
                    192.0.2.2 | 'name':'sleeve','mtu':8938,'limit':'host' | 0 | false
                    192.0.2.2 | 'name':'sleeve','mtu':65535 | 0 | false
                    192.0.2.2 | 'name':'fastdp','mtu':1450,'limit':'path' | 1500 | true
                    192.0.2.2 | 'name':'fastdp','mtu':1376,'limit':'host' | 1426 | false
                    [2001:db8::2] | 'name':'sleeve','mtu':1418 | 1500 | true
                    """)
    void shouldUseTheDaemonsMeasurementWhenProbesAreNotAnswered(
            String address, String attributes, int mtu, boolean isExact) {
        linkMtu(9000, 0);
        String peer = address.startsWith("[") ? "2001:db8:0:0:0:0:0:2" : address;

        PathMtu path = inspect(daemon("vxlan", address, attributes), peer).pathMtus().getFirst();

        assertEquals(mtu, path.mtu());
        assertEquals(isExact, path.exact());
    }

    @Test
    void shouldKeepToTheNarrowestNeighbourWhenAnotherIsInspected() {
        linkMtu(9000, 0);
        carried.put(PEER, 9000);
        DaemonFacts daemon = daemon("sleeve", "192.0.2.3", "'name': 'sleeve', 'mtu': 1438");

        assertEquals(List.of("--mtu=1438"), advice(Topic.MTU, daemon, PEER));
    }

    @Test
    void shouldAdviseNoJumboFramesWhenThePathIsKnownToBeNarrower() {
        linkMtu(4000, 0);
        carried.put(PEER, 4000);
        assertTrue(advice(Topic.MTU, DaemonFacts.ABSENT, PEER).contains(JUMBO));

        carried.put(PEER, 1500);
        assertFalse(advice(Topic.MTU, DaemonFacts.ABSENT, PEER).contains(JUMBO));

        linkMtu(4000, 1500);
        assertEquals(List.of(), advice(Topic.MTU, DaemonFacts.ABSENT, PEER));
    }

    @ParameterizedTest
    @CsvSource({
        "mlx5_core, 3050, false, true",
        "mlx5_core, 9000, false, false",
        "ixgbe, 3050, false, false",
        "gve, 3000, false, false",
        "ice, 9000, true, true"
    })
    void shouldAdviseXdpOnlyWhenTheDriverHasZeroCopyAtItsMtu(
            String driver, int mtu, boolean multiBuffer, boolean isAdvised) {
        host.outputs.put("ethtool -i eth0", "driver: " + driver);
        linkMtu(mtu, 0);
        hasMultiBuffer = multiBuffer;

        assertEquals(
                isAdvised, advice(Topic.FLAGS, daemon("sleeve"), PEER).contains("--datapath=xdp"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWarnWhenJumboFramesWouldEndZeroCopy(boolean multiBuffer) {
        hasMultiBuffer = multiBuffer;

        Advice jumbo =
                inspect(DaemonFacts.ABSENT, PEER).only(Set.of(Topic.MTU)).advice().getFirst();

        assertEquals(List.of(JUMBO), jumbo.commands());
        assertEquals(!multiBuffer, jumbo.reason().contains("only up to an MTU of 3050"));
        assertEquals(
                ChunkSize.mtuMax(CopyMode.ZERO_COPY, ChunkSize.LARGE), ZeroCopyLimit.ONE_BUFFER);
    }
}
