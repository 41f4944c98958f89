package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.InKernelLab;
import weave.testkit.Soak;

/** Temporary daemons beside an installation whose traffic the kernel encrypts. */
@Soak
@InKernelLab
class WeaveBenchHostsEspIT {
    private static final String PASSWORD = "--password=unbreakable";
    private static final String ESP = "--variant=esp=--encrypted";

    @RegisterExtension final Lab lab = Lab.vxlan();

    @Test
    void shouldKeepTheInstallationsKeysWhenNoDisruptionIsAllowed() {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.launch("--name=" + one.peerName(), PASSWORD);
        two.start(PASSWORD, one.address());
        one.awaitAnswers();
        EspHosts.awaitEncrypted("fastdp", List.of(one, two));
        Container left = lab.container(one);
        Container right = lab.container(two);
        left.awaitReaches(right, Host.SOON);
        BenchHost client = new BenchHost(one);
        BenchHost server = new BenchHost(two);
        String before = client.traces();

        client.hosts(server.serve(), two.address(), ESP);
        assertEquals(1, client.awaitExit());
        assertTrue(client.output().contains("IPsec policy"), client::output);
        server.awaitExit();
        client.measure(server, two.address(), "--small", "--measure=latency", "--variant=plain=");
        assertEquals(before, client.traces());

        JsonNode results =
                client.measure(
                        server,
                        two.address(),
                        "--small",
                        "--measure=tcp",
                        "--allow-disruption",
                        ESP,
                        "--variant=auto=--encrypted --encrypted-datapath=auto:1M");
        assertTrue(BenchRun.median(results.get("figures"), "auto", "tcp") > 0);
        JsonNode connection = results.at("/paths/1/connection");
        assertEquals("fastdp", connection.get("overlay").asText(), connection::toString);
        assertTrue(connection.get("encrypted").asBoolean());
        assertTrue(BenchRun.median(results.get("figures"), "esp", "tcp") > 0);
        assertTrue(results.at("/hosts/server/usesEsp").asBoolean());
        EspHosts.awaitEncrypted("fastdp", List.of(one, two));
        left.awaitReaches(right, Host.SOON);
    }
}
