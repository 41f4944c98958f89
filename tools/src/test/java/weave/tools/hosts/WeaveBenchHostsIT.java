package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.hosts.BenchHost.assertNamed;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** {@code weave-bench serve} and {@code hosts}, for function only. */
@Privileged
class WeaveBenchHostsIT {
    private static final String SMALL = "--small";
    private static final String[] ENDLESS = {
        SMALL, "--rounds=1000", "--measure=latency", "--variant=one="
    };

    private static final List<String> METRICS =
            List.of(
                    "tcp",
                    "tcp-reverse",
                    "tcp-8",
                    "tcp-8-reverse",
                    "tcp-max",
                    "tcp-cpu-client",
                    "tcp-cpu-server",
                    "udp-64",
                    "latency-p99",
                    "loaded-p99",
                    "connections");

    @RegisterExtension final Lab lab = Lab.vxlan();

    private Host one;
    private Host two;
    private BenchHost client;
    private BenchHost server;

    @BeforeEach
    void connect() {
        one = lab.host("one", Lab.Stack.DUAL);
        two = lab.host("two", Lab.Stack.DUAL);
        lab.cable(one, two);
        client = new BenchHost(one);
        server = new BenchHost(two);
    }

    private String traces() {
        return client.traces() + server.traces();
    }

    @Soak
    @Test
    void shouldMeasureTheInstallationAndAVariantAndChangeNothingWhenVxlanIsBlocked() {
        run(two, "iptables -I INPUT -p udp --dport 6784 -j DROP");
        one.launch("--name=" + one.peerName());
        two.start("--peers=" + one.address());
        one.awaitAnswers();
        one.awaitConnectedTo(two);
        String before = traces();

        JsonNode results =
                client.measure(
                        server, two.address(), SMALL, "--installed", "--variant=other=--mtu=1400");

        for (String path : List.of("link", "installed", "other")) {
            for (String metric : METRICS) {
                assertMeasured(results, path, metric);
            }
        }
        assertNamed(results, "installed", "fallback", "allow VXLAN, UDP port 6784");
        assertEquals(1400, results.at("/paths/1/daemons/1/mtu").asInt(), results::toPrettyString);
        assertTrue(results.at("/hosts/roundTripMicros").asDouble() > 0);
        assertTrue(client.file("report.html").contains("<polyline"));
        Await.until(() -> before + "is now\n" + traces(), Host.SOON, () -> traces().equals(before));
        for (Host host : List.of(one, two)) {
            assertTrue(host.get("/status").contains("Status: idle"), "IPAM has a ring");
            assertEquals("", host.weave("ps").orFail().replaceAll("(?m)^weave:expose.*\n", ""));
        }
        assertTrue(one.connectedTo(two));
    }

    @Soak
    @Test
    void shouldNameOffloadsMtuAndBuffersWhenTheyArePlantedOnIpv6() {
        run(one, "ethtool -K eth0 tso off");
        two.namespace().run("sysctl", "-w", "net.ipv4.tcp_rmem=4096 65536 65536").orFail();

        JsonNode results =
                client.measure(
                        server,
                        two.ipv6Address(),
                        SMALL,
                        "--measure=tcp,tcp-reverse,udp,latency,connections",
                        "--variant=slow=--datapath=sleeve --mtu=576 --encrypted");

        assertNamed(results, "link", "offloads", "on the client, eth0 has offloads switched off");
        assertNamed(results, "link", "socket-buffers", "weave tune --apply --only=buffers");
        assertNamed(results, "slow", "mtu", "set --mtu=1378");
        assertTrue(results.at("/hosts/roundTripMicros").asDouble() > 0);
        assertTrue(results.at("/paths/1/connection/encrypted").asBoolean());
        for (String metric : List.of("tcp", "udp-64", "latency-p99", "connections")) {
            assertMeasured(results, "link", metric);
            assertMeasured(results, "slow", metric);
        }
    }

    @Soak
    @Test
    void shouldCleanUpBothHostsWhenTheClientIsInterrupted() {
        String before = traces();
        String token = server.serve();
        client.hosts(token, two.address(), ENDLESS);
        client.awaitOutput("round 1 of");
        assertNotEquals(before, traces());
        assertFalse(client.output().contains(token));

        // A third daemon at the client's address is not the other end.
        one.start("--peers=" + two.address() + ":6750", "--no-discovery");
        one.awaitConnection("failed|retrying", "password", Host.SOON);
        one.weave("reset").orFail();
        client.signal("INT");

        assertNotEquals(0, client.awaitExit());
        assertEquals(1, server.awaitExit(), server::output);
        assertTrue(server.output().contains("lost the connection"), server::output);
        Await.until(() -> before + "is now\n" + traces(), Host.SOON, () -> traces().equals(before));
    }

    @Soak
    @Test
    void shouldCleanUpBothHostsWhenTheServerIsKilled() {
        String before = traces();
        client.hosts(server.serve(), two.address(), ENDLESS);
        client.awaitOutput("round 2 of");

        server.signal("KILL");

        assertEquals(1, client.awaitExit(), client::output);
        assertTrue(client.output().contains("weave-bench: lost the connection"), client::output);
        assertMeasured(client.savedResults(), "one", "latency-typical");
        Await.until(() -> before + "is now\n" + traces(), Host.SOON, () -> traces().equals(before));
    }

    @Test
    void shouldKeepTheFinishedRoundsWhenInterrupted() {
        client.hosts(
                server.serve("--cpus=0"),
                two.address(),
                SMALL,
                "--rounds=1000",
                "--measure=latency",
                "--streams=3",
                "--udp-flows=2",
                "--variant=one=");
        client.awaitOutput("the remaining rounds take about");

        client.signal("INT");

        assertNotEquals(0, client.awaitExit());
        server.awaitExit();
        JsonNode results = client.savedResults();
        for (String metric : List.of("tcp-3", "udp-64x2", "latency-typical")) {
            assertMeasured(results, "one", metric);
        }
        assertEquals("interrupted", results.get("incomplete").asText());
        assertEquals("[0]", results.at("/hosts/server/trafficCpus").toString());
        assertEquals(
                BenchRun.median(results.get("figures"), "link", "latency-typical"),
                results.at("/paths/0/latency/latency/2/micros").asDouble(),
                0.001);
        assertTrue(client.output().contains("Verdict\nIncomplete"), client::output);
        assertTrue(client.file("report.html").contains("<dt>Incomplete</dt>"));
    }

    @Test
    void shouldRefuseWhenTheTokenIsWrongOrTheServerAllowsNoDisruption() {
        String token = server.serve();
        client.hosts("0".repeat(32), two.address(), SMALL);
        assertEquals(1, client.awaitExit());
        assertTrue(client.output().contains("the token was refused"), client::output);

        client.hosts(token, two.address(), "--allow-disruption", "--variant=x=--datapath=xdp");

        assertEquals(1, client.awaitExit());
        assertTrue(client.output().contains("--allow-disruption at both ends"), client::output);
        server.awaitExit();
        assertFalse(server.output().contains("temporary daemon"), server::output);
    }

    private void assertMeasured(JsonNode results, String path, String metric) {
        double median =
                assertDoesNotThrow(
                        () -> BenchRun.median(results.get("figures"), path, metric),
                        client::output);
        assertTrue(median > 0, path + " " + metric);
    }

    private static void run(Host host, String command) {
        host.namespace().run(command.split(" ")).orFail();
    }
}
