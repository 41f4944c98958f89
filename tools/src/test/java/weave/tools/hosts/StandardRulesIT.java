package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import weave.testkit.Await;
import weave.testkit.Privileged;

/** A daemon on a host that gets the rules of Docker and kube-proxy, and then an operator's. */
@Privileged
class StandardRulesIT extends FilteredHosts {
    private static final String PER_CONNECTION =
            "past the bridge per connection: only standard rules apply";
    private static final String DIRECT = "Sending: past this host's IP stack";
    private static final int SIZE = 100;
    private static final int ATTEMPTS = 2;

    @Test
    void shouldBypassPerConnectionWhenOnlyStandardRulesApply() throws Exception {
        start();
        onTwo("ip link add docker0 type bridge");
        onTwo("ip addr add 192.0.2.11/32 dev docker0");
        onTwo("iptables-restore -w --noflush " + resource("docker-28.rules"));
        onTwo("nft -f " + resource("kube-1.34.nft"));
        awaitStatus(PER_CONNECTION);
        awaitStatus(DIRECT);
        Traffic.udpEcho(left, right, SIZE, ATTEMPTS);

        onTwo("iptables -w -A DOCKER-USER -p udp --dport 7000 -j DROP");
        awaitStatus("has rules, in chain DOCKER-USER");
        Await.until(
                "the daemon's rules are at the top of FORWARD",
                Host.SOON,
                () ->
                        two.namespace()
                                .run("iptables", "-w", "-S", "FORWARD")
                                .orFail()
                                .contains("-i weave -o weave -j DOCKER-USER"));
        assertThrows(LostFrames.class, () -> Traffic.udpEcho(left, right, SIZE, ATTEMPTS));

        onTwo("iptables -w -F DOCKER-USER");
        awaitStatus(PER_CONNECTION);
        // Only --ipalloc-range tells this from a ClusterIP.
        onTwo("nft add element ip kube-proxy cluster-ips { 10.47.0.1 }");
        awaitStatus("has rules, in chain cluster-ips-check: rule 1");
    }

    private static Path resource(String name) throws Exception {
        return Path.of(StandardRulesIT.class.getResource("/netfilter/" + name).toURI());
    }

    private void awaitStatus(String text) {
        Await.until(
                () -> text + " in " + two.get("/status/dataplane"),
                Host.SOON,
                () -> two.get("/status/dataplane").contains(text));
    }
}
