package weave.tools.host.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** The order of our rules and kube-proxy's in FORWARD, in a real kernel. */
@Privileged
@Timeout(120)
class RefusedServicesTest {
    private static final String NEW = "-m conntrack --ctstate NEW -m comment --comment ";
    private static final List<String> JUMPS =
            List.of(
                    NEW + "\"kubernetes load balancer firewall\" -j KUBE-PROXY-FIREWALL",
                    NEW + "\"kubernetes service portals\" -j KUBE-SERVICES",
                    NEW
                            + "\"kubernetes externally-visible service portals\""
                            + " -j KUBE-EXTERNAL-SERVICES");

    private final RulesHost host = new RulesHost();

    @AfterEach
    void close() {
        host.close();
    }

    private void startKubeProxy(String program) throws Exception {
        host.namespace.call(() ->
                Commands.run(
                        List.of(program + "-restore", "-w", "--noflush"),
                        """
                        *filter
                        :KUBE-PROXY-FIREWALL -
                        :KUBE-SERVICES -
                        :KUBE-EXTERNAL-SERVICES -
                        :KUBE-FORWARD -
                        -I FORWARD %3$s
                        -I FORWARD %2$s
                        -I FORWARD -j KUBE-FORWARD
                        -I FORWARD %1$s
                        COMMIT
                        """
                                .formatted(JUMPS.get(0), JUMPS.get(1), JUMPS.get(2))));
    }

    private static WantedTable filter(String bridge, IpFamily family) {
        return new HostRules(bridge, 0, null, 6783, List.of(), List.of(), family)
                .tables()
                .getFirst();
    }

    private SavedRules saved(String program) throws Exception {
        return host.namespace.call(() -> Iptables.saved(program, "filter"));
    }

    private void establish(String program, WantedTable table) throws Exception {
        String script = table.restoration(saved(program)).orElse("");
        host.namespace.call(
                () -> Commands.run(List.of(program + "-restore", "-w", "--noflush"), script));
    }

    @ParameterizedTest
    @CsvSource({"iptables-nft, IPV4", "iptables-legacy, IPV4", "ip6tables-nft, IPV6"})
    void shouldKeepKubeProxysRefusalsFirstWhenDaemonsStartBeforeAndAfterIt(
            String program, IpFamily family) throws Exception {
        WantedTable early = filter("weave", family);
        WantedTable late = filter("weave2", family);
        establish(program, early);
        startKubeProxy(program);
        establish(program, late);
        establish(program, early);

        SavedRules saved = saved(program);
        List<String> forward = saved.rules("FORWARD");
        assertEquals(JUMPS, forward.subList(0, JUMPS.size()));
        assertEquals("-j KUBE-FORWARD", forward.getLast());
        assertEquals(forward.stream().distinct().toList(), forward);
        assertTrue(early.restoration(saved).isEmpty() && late.restoration(saved).isEmpty());
        assertEquals(-1, early.removal(saved).orElseThrow().indexOf("KUBE"));
    }

    @Test
    void shouldRefuseAContainerWhenAServiceHasNoEndpoints() throws Exception {
        startKubeProxy("iptables");
        establish("iptables", filter("weave", IpFamily.IPV4));
        host.run(
                """
                iptables -A KUBE-SERVICES -d 10.96.0.9 -p tcp --dport 80 -j REJECT
                sysctl -qw net.ipv4.ip_forward=1
                ip addr add 10.32.0.1/12 dev weave
                ip link set weave up
                ip link set docker0 up
                ip route add 10.96.0.0/12 dev docker0
                """);
        try (NetworkNamespace pod = host.container("pod", "10.32.0.2/12")) {
            pod.ip("route add default via 10.32.0.1");
            String call = "timeout 10 bash -c '</dev/tcp/10.96.0.9/80' 2>&1; true";
            String answer = pod.run("env", "LC_ALL=C", "sh", "-c", call).orFail();
            assertTrue(answer.contains("refused"), answer);
        }
    }
}
