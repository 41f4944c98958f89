package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.hosts.BulkStreams.ON_LANES;
import static weave.tools.hosts.DirectHosts.awaitStatus;
import static weave.tools.hosts.DirectHosts.shell;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Sleeve's lanes between real daemons, observed and disturbed on their switch. */
@Privileged
class LanesIT {

    private static final String PASSWORD = "--password=wfvAwt7sj-and-some-more";
    private static final String SECRET = "NEVERINCLEAR";
    private static final int STREAMS = 16;
    private static final String MAIN_FLOW = "-p udp --sport 6783 --dport 6783";
    private static final String CONTROL = "-p tcp";

    @RegisterExtension final Lab lab = Lab.sleeve();

    private Host one;
    private Host two;
    private NetworkNamespace hub;
    private Container left;
    private Container right;

    private void start(Lab.Stack stack, List<String> first, List<String> second) {
        plug(stack);
        start(first, second);
    }

    private void plug(Lab.Stack stack) {
        one = lab.host("one", stack);
        two = lab.host("two", stack);
        hub = lab.network(Lab.ETHERNET_MTU, one, two);
        shell(hub, "sysctl -qw net.bridge.bridge-nf-call-iptables=1");
    }

    private void start(List<String> first, List<String> second) {
        one.start(first.toArray(String[]::new));
        two.start(Stream.concat(second.stream(), Stream.of(one.address())).toArray(String[]::new));
        left = lab.container(one);
        right = lab.container(two);
        left.awaitReaches(right, Host.SOON);
    }

    @Test
    void shouldSpreadEncryptedFlowsOverSourcePortsWhenThereAreThreeQueues() throws Exception {
        requireSpreadFlows("aes-256-gcm", Lab.Stack.IPV6, 3);
    }

    @Soak
    @ParameterizedTest
    @CsvSource({"auto, IPV4, 1", "secretbox, IPV4, 2"})
    void shouldSpreadEncryptedFlowsOverSourcePortsWhenTrafficIsBulk(
            String cipher, Lab.Stack stack, int queues) throws Exception {
        requireSpreadFlows(cipher, stack, queues);
    }

    private void requireSpreadFlows(String cipher, Lab.Stack stack, int queues) throws Exception {
        Path keys = lab.folder().resolve("keys.log");
        start(
                stack,
                List.of(PASSWORD, "--frame-cipher=" + cipher, "--key-log=" + keys),
                List.of(PASSWORD, "--queues=" + queues));
        assertFalse(one.get("/status/connections").contains("lanes"));
        try (BulkStreams streams = new BulkStreams(left, right, STREAMS)) {
            awaitStatus(one, "lanes=16/16");
            awaitStatus(two, "lanes=16/16");
            streams.awaitAll();
        }

        Path capture = Tshark.capture(two, "port2");
        Await.until(
                "the capture shows flows on several lanes",
                Host.SOON,
                () -> {
                    sendSecrets();
                    return lanesAndPorts(capture, keys).size() > 3;
                });

        Map<String, String> ports = lanesAndPorts(capture, keys);
        assertEquals(ports.size(), Set.copyOf(ports.values()).size(), ports::toString);
        assertFalse(Files.readString(capture, StandardCharsets.ISO_8859_1).contains(SECRET));
        for (Host host : List.of(one, two)) {
            assertTrue(host.metric(ON_LANES) > 0);
            assertEquals(0, drops(host, "receive_forged") + drops(host, "receive_replayed"));
            assertFalse(String.join("\n", host.log()).contains("peer UDP address changed"));
        }
    }

    /** One short connection for each of several flows. */
    private void sendSecrets() {
        try (var listener = TcpPair.listen(right.namespace(), 0)) {
            for (int i = 0; i < STREAMS; i++) {
                int port = listener.getLocalPort();
                try (TcpPair pair = TcpPair.open(left.namespace(), right.ip(), port, listener)) {
                    pair.client().getOutputStream().write(SECRET.getBytes(StandardCharsets.UTF_8));
                    assertEquals(
                            SECRET.length(),
                            pair.server().getInputStream().readNBytes(SECRET.length()).length);
                }
            }
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** The source port of each lane on which the dissector has decrypted the secret. */
    private static Map<String, String> lanesAndPorts(Path capture, Path keys) {
        Map<String, String> ports = new HashMap<>();
        Tshark.read(
                        capture,
                        "-o",
                        "weave.key_log:" + keys,
                        "-Y",
                        "weave_sleeve.lane && tcp contains \"" + SECRET + "\"",
                        "-Tfields",
                        "-eweave_sleeve.lane",
                        "-eudp.srcport")
                .lines()
                .map(line -> line.split("\t", -1))
                .forEach(fields -> ports.put(fields[0], fields[1]));
        return ports;
    }

    private static double drops(Host host, String reason) {
        return host.metric("weave_dataplane_drops_total{reason=\"" + reason + "\"}");
    }

    @Soak
    @Test
    void shouldKeepEveryFlowGoingWhenLanesFail() throws Exception {
        start(Lab.Stack.IPV4, List.of(), List.of());
        String ofLanes = "iptables -A FORWARD -p udp ! --sport 6783 ";
        try (BulkStreams streams = new BulkStreams(left, right, STREAMS)) {
            for (String fault : List.of("-j DROP", "-m length --length 1300: -j DROP")) {
                awaitStatus(one, "lanes=16/16");

                shell(hub, ofLanes + fault);

                awaitStatus(one, "lanes=1/16");
                streams.awaitAll();
                assertTrue(one.connectedTo(two));
                shell(hub, "iptables -F FORWARD");
            }
            awaitStatus(one, "lanes=16/16");

            // As one of two ECMP paths: the source ports above the median fail.
            shell(hub, "iptables -A FORWARD -p udp --sport 47000: -j DROP");

            streams.awaitAll();
            streams.awaitAll();
        }
    }

    @Soak
    @Test
    void shouldReportTheConnectionWhenOnlyTheMainPortFails() throws Exception {
        start(Lab.Stack.IPV4, List.of(), List.of());
        try (BulkStreams streams = new BulkStreams(left, right, STREAMS)) {
            awaitStatus(one, "lanes=16/16");

            shell(hub, "iptables -A FORWARD -p udp --sport 6783 -j DROP");

            awaitStatus(one, "frames use TCP");
            left.awaitReaches(right, Host.SOON);
            streams.awaitAll();
        }
    }

    @Test
    void shouldKeepTrafficFlowingOnOneLaneWhenLanesTakeAllOfAFirewallsStates() throws Exception {
        requireOneLane(4, List.of(PASSWORD), "the main flow failed", MAIN_FLOW, CONTROL);
    }

    @Soak
    @Test
    void shouldKeepTrafficFlowingOnOneLaneWhenOnlyTheMainFlowGetsNoState() throws Exception {
        requireOneLane(8, List.of("--queues=2"), "the main flow failed", MAIN_FLOW);
    }

    @Soak
    @Test
    void shouldKeepTrafficFlowingOnOneLaneWhenOnlyTheControlConnectionGetsNoState()
            throws Exception {
        requireOneLane(8, List.of(), "the control connection stalled", CONTROL);
    }

    /** The second host is behind a firewall whose states do not expire during the test. */
    private void requireOneLane(int limit, List<String> flags, String reason, String... starved)
            throws Exception {
        plug(Lab.Stack.IPV4);
        shell(hub, "iptables -A FORWARD -m conntrack --ctstate ESTABLISHED -j ACCEPT");
        shell(hub, "iptables -A FORWARD -s " + one.address() + " -j DROP");
        shell(hub, "sysctl -qw net.netfilter.nf_conntrack_udp_timeout=3600");
        start(flags, flags);
        String reduced = "lanes=1/16 (reduced: " + reason;
        try (BulkStreams streams = new BulkStreams(right, left, STREAMS)) {
            awaitStatus(two, "lanes=16/16");

            limitAndLoseStates(limit, List.of(starved));

            awaitStatus(two, reduced);
            streams.awaitAll();
            for (Host host : List.of(one, two)) {
                Await.until(
                        "no finding blames UDP",
                        Host.SOON,
                        () -> !host.get("/report").contains("UdpBlocked"));
            }

            // The limit is gone, and so is the connection.
            shell(hub, "iptables -F FORWARD");
            one.terminate();
            one.start(flags.toArray(String[]::new));
            one.awaitConnectedTo(two);
            double onLanes = two.metric(ON_LANES);
            streams.awaitAll();
            awaitStatus(two, reduced);
            assertEquals(onLanes, two.metric(ON_LANES));
        }
        try (BulkStreams streams = new BulkStreams(left, right, STREAMS)) {
            awaitStatus(one, "lanes=1/16 (reduced: the peer");
            streams.awaitAll();
        }
    }

    /** Decides the race for the states: the starved flows lose it, and the others win. */
    private void limitAndLoseStates(int limit, List<String> starved) {
        for (String flow : List.of(MAIN_FLOW, CONTROL)) {
            String verdict = starved.contains(flow) ? " -j DROP" : " -j ACCEPT";
            shell(hub, "iptables -A FORWARD " + flow + verdict);
        }
        String overLimit = "-m connlimit --connlimit-above " + limit;
        shell(hub, "iptables -A FORWARD " + overLimit + " -j DROP && conntrack -F");
    }

    @Soak
    @Test
    void shouldKeepOneLaneWhenThePathHasNat() throws Exception {
        plug(Lab.Stack.IPV4);
        shell(
                two.namespace(),
                "iptables -t nat -A POSTROUTING -p udp -j MASQUERADE --to-ports 40000-40100");
        start(List.of(), List.of());
        try (BulkStreams streams = new BulkStreams(left, right, STREAMS)) {
            awaitStatus(one, "lanes=1/16 (NAT)");
            streams.awaitAll();
        }

        assertEquals(0, one.metric(ON_LANES) + two.metric(ON_LANES));
    }

    @Soak
    @Test
    void shouldUseTheLowerNumberWhenTheFlagsDiffer() throws Exception {
        start(Lab.Stack.IPV4, List.of(), List.of("--lanes=4"));
        try (BulkStreams streams = new BulkStreams(left, right, STREAMS)) {
            awaitStatus(one, "lanes=4/4");

            two.terminate();
            two.start("--lanes=off", one.address());

            one.awaitConnectedTo(two);
            streams.awaitAll();
            double before = one.metric(ON_LANES);
            streams.awaitAll();
            assertEquals(before, one.metric(ON_LANES));
            assertFalse(one.get("/status/connections").contains("lanes"));
        }
    }
}
