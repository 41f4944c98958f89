package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.hosts.BenchHost.assertNamed;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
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
    private static final int CLASSES = 256;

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
    void shouldNameTheLimitAndFindDirectRoutingWhenUdpFlowsAreLimited() throws IOException {
        limitUdpFlows(one);

        JsonNode results = measure(TUNE, "--rounds=6", "--measure=tcp");

        assertNamed(results, "baseline", "flow-limit", "a limit per UDP flow");
        assertTrue(lines(results).contains("--direct-routing"), lines(results));
    }

    /** Source ports with the same low byte share 200 Mbit/s. */
    private static void limitUdpFlows(Host host) throws IOException {
        String on = " add dev eth0 parent 1: ";
        String filter = "filter" + on + "prio 1 protocol ip ";
        List<String> lines = new ArrayList<>(List.of("qdisc add dev eth0 root handle 1: htb"));
        lines.add(filter + "handle 2: u32 divisor " + CLASSES);
        for (int i = 0; i < CLASSES; i++) {
            String id = "1:%x".formatted(i + 1);
            lines.add(
                    "class" + on + "classid " + id + " htb rate 200mbit burst 256k quantum 65536");
            lines.add(filter + "u32 ht 2:%x: match u32 0 0 flowid %s".formatted(i, id));
        }
        lines.add(filter + "u32 match ip protocol 17 0xff hashkey mask 0x00ff0000 at 20 link 2:");
        String batch = Files.write(host.folder().resolve("htb"), lines).toString();
        host.namespace().run("tc", "-batch", batch).orFail();
    }

    /** The candidates keep the datapath, which would otherwise win by itself. */
    @Test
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
                        "--rounds=6",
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
