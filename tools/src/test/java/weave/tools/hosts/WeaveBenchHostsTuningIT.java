package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.hosts.BenchHost.assertNamed;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Alone;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Faults that only measurements on a quiet machine reveal, and the search for their remedies. */
@Alone
@Soak
@Privileged
class WeaveBenchHostsTuningIT {
    private static final String TUNE = "--tune=throughput";

    @RegisterExtension final Lab lab = Lab.vxlan();

    private Host one;
    private Host two;
    private BenchHost client;
    private BenchHost server;

    @BeforeEach
    void connect() {
        one = lab.host("one");
        two = lab.host("two");
        lab.cable(one, two);
        client = new BenchHost(one);
        server = new BenchHost(two);
    }

    private JsonNode measure(String... options) {
        JsonNode results = client.measure(server, two.address(), options);
        System.out.println(client.output().replaceAll("(?m)^# (round|warm-up).*\n", ""));
        return results;
    }

    private static String lines(JsonNode results) {
        return results.at("/tuning/lines").toString();
    }

    @Test
    void shouldReportNoGainWhenTheCandidatesEqualTheBaseline() {
        JsonNode results =
                measure(TUNE, "--measure=tcp", "--variant=same=", "--variant=also=--mtu=1376");

        assertEquals("[]", lines(results));
        assertTrue(client.output().contains("Nothing helps here"));
    }

    @Test
    void shouldNameTheLimitAndFindDirectRoutingWhenUdpFlowsAreLimited() {
        FlowLimits.add(one.namespace(), "eth0", 200, FlowLimits.UDP, one.folder());

        JsonNode results = measure(TUNE, "--rounds=6", "--measure=tcp");

        assertNamed(results, "baseline", "flow-limit", "a limit per UDP flow");
        assertTrue(lines(results).contains("--direct-routing"), lines(results));
    }

    @Test
    void shouldFindFlagsThatSaveCpuWhenTheLinkIsFull() {
        one.namespace()
                .run(
                        "tc qdisc add dev eth0 root tbf rate 500mbit burst 256k latency 20ms"
                                .split(" "))
                .orFail();

        JsonNode results =
                measure(
                        "--tune=cpu",
                        "--rounds=6",
                        "--measure=tcp",
                        "--baseline=--datapath=sleeve --offloads=off",
                        "--variant=kernel=--datapath=auto");

        assertEquals("[\"--datapath=auto\"]", lines(results));
    }

    /**
     * The candidates keep the datapath, which would otherwise win by itself. With nine rounds, the
     * interval leaves out one disturbed round, which would hide the smaller gain of the MTU.
     */
    @Test
    @Timeout(1200)
    void shouldFindTheRemediesAndKeepEncryptionWhenTheInstallationIsMistuned() {
        String[] flags = {
            "--password=wh4tever",
            "--datapath=sleeve",
            "--offloads=off",
            "--mtu=576",
            "--peers=" + one.address() + "," + two.address()
        };
        one.start(flags);
        two.start(flags);
        one.awaitConnectedTo(two);

        JsonNode results =
                measure(
                        TUNE,
                        "--rounds=9",
                        "--measure=tcp",
                        "--variant=offloads=--offloads=on",
                        "--variant=mtu=--mtu=1398");

        assertNamed(results, "baseline", "offloads", "--offloads=on");
        assertNamed(results, "baseline", "mtu", "--mtu=1398");
        assertTrue(
                lines(results).matches(".*offloads=on.*mtu=1398.*|.*mtu.*offloads.*"),
                lines(results));
        assertTrue(results.at("/paths/2/connection/encrypted").asBoolean());
    }

    @Test
    void shouldNameTheSocketBuffersWhenTheDaemonsOverflow() {
        JsonNode results =
                measure(
                        "--rounds=3",
                        "--measure=tcp,tcp-8",
                        "--variant=small=--datapath=sleeve --socket-buffers=65536");

        assertNamed(results, "small", "socket-buffers", "--socket-buffers=8388608");
    }

    @Test
    void shouldWarnAndRestoreTheNicWhenVariantsDisturbIt() {
        String before = client.traces() + server.traces();

        JsonNode results =
                measure(
                        "--small",
                        "--rounds=2",
                        "--measure=tcp",
                        "--allow-disruption",
                        "--variant=xdp=--datapath=xdp",
                        "--variant=big=--big-tcp=on");

        assertTrue(server.output().contains("warning: --datapath=xdp attaches"), server::output);
        assertNamed(results, "xdp", "fallback", "AF_XDP runs without zero copy");
        String bigTcp = results.at("/paths/2/daemons/0/settings/BIG TCP").asText();
        assertTrue(bigTcp.startsWith("on"), bigTcp);
        results.get("figures")
                .forEach(figure -> assertEquals(2, figure.at("/spread/count").asInt()));
        assertEquals(before, client.traces() + server.traces());
    }
}
