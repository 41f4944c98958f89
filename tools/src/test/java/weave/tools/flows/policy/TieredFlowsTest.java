package weave.tools.flows.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.flows.policy.ReportFixture.HOSTS;
import static weave.tools.flows.policy.ReportFixture.ONE;
import static weave.tools.flows.policy.ReportFixture.TWO;
import static weave.tools.flows.policy.ReportFixture.external;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowEnd;
import weave.tools.mesh.hosts.KnownHosts;

/** Tiered policies against observed flows, each of which is known by its port. */
class TieredFlowsTest {
    private static final String DENY_ALL = "{action: Deny, to: [{networks: [0.0.0.0/0]}]}";

    private final ReportFixture mesh = new ReportFixture();
    private KnownHosts hosts = HOSTS;
    @TempDir private Path folder;

    private FlowReplay replay(String... rules) throws IOException {
        return mesh.replay(
                """
                apiVersion: policy.networking.k8s.io/v1alpha2
                kind: ClusterNetworkPolicy
                metadata: {name: guard}
                spec:
                  tier: Admin
                  priority: 1
                  subject: {namespaces: {}}
                  egress: [%s]
                """
                        .formatted(String.join(", ", rules)),
                hosts,
                folder);
    }

    private static List<Integer> ports(List<Flow> flows) {
        return flows.stream().map(Flow::port).toList();
    }

    private void callByName(FlowEnd from, String name, String address, int port) {
        mesh.call(from, external(address), port);
        mesh.flows.add(mesh.flows.removeLast().withDomain(name));
    }

    @Test
    void shouldBlockEgressToTheOwnNodeWhenATierDeniesIt() throws IOException {
        mesh.call(mesh.container("shop/web"), ONE, 1);
        hosts = new KnownHosts(HOSTS.hosts(), true);

        List<Flow> blocked = replay(DENY_ALL).blocked();

        assertEquals(List.of(1), ports(blocked));
        assertEquals(List.of("guard"), blocked.getFirst().policies());
    }

    @Test
    void shouldDecideByNameOnlyWhenTheFlowHasOne() throws IOException {
        FlowEnd web = mesh.container("shop/web");
        callByName(web, "a.example.com", "203.0.113.1", 1);
        callByName(web, "example.org", "203.0.113.2", 2);
        mesh.call(web, external("203.0.113.3"), 3);
        mesh.call(web, external("169.254.0.1"), 4);
        mesh.call(web, mesh.container("shop/db"), 5);
        mesh.call(web, TWO, 6);

        FlowReplay replay =
                replay(
                        "{action: Accept, to: [{domainNames: ['*.example.com']}]}",
                        "{action: Accept, to: [{nodes: {}}]}",
                        DENY_ALL);

        assertEquals(List.of(2, 4, 5), ports(replay.blocked()));
        assertEquals(List.of(3), ports(replay.undecided()));
    }

    @Test
    void shouldDecideByNodeLabelsOnlyWhenThereIsNoCluster() throws IOException {
        FlowEnd web = mesh.container("shop/web");
        mesh.call(web, ONE, 1);
        mesh.call(web, TWO, 2);
        String deny = "{action: Deny, to: [{nodes: {matchLabels: {kubernetes.io/hostname: two}}}]}";
        assertEquals(List.of(2), ports(replay(deny).blocked()));

        mesh.pod("shop/db", "app=db");
        assertEquals(List.of(), ports(replay(deny).blocked()));
        assertEquals(List.of(1, 2), ports(replay(deny).undecided()));
        assertEquals(List.of(1, 2), ports(replay("{action: Deny, to: [{nodes: {}}]}").blocked()));
    }

    @Test
    void shouldSuggestNamesInsteadOfAddressesWhenFlowsHaveThem() throws IOException {
        FlowEnd web = mesh.pod("shop/web", "app=web");
        for (int i = 1; i <= 60; i++) {
            callByName(web, i + ".example.com", "203.0.113." + i, 443);
        }
        for (int i = 1; i <= 30; i++) {
            callByName(web, i + ".example.org", "198.51.100." + i, 2 * i);
        }
        callByName(web, "*.example.net", "198.51.100.99", 1);

        String yaml = mesh.suggest("");

        assertTrue(yaml.contains("\"60.example.com\"") && yaml.contains("198.51.100.99/32"), yaml);
        assertFalse(yaml.contains("203.0.113.") || yaml.contains("example.net"), yaml);
        FlowReplay replay = mesh.replay(yaml, hosts, folder);
        assertEquals(List.of(), replay.blocked());
        assertEquals(List.of(), replay.undecided());
    }
}
