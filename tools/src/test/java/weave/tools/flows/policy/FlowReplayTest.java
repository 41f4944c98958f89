package weave.tools.flows.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.tools.flows.policy.ReportFixture.HOSTS;
import static weave.tools.flows.policy.ReportFixture.ONE;
import static weave.tools.flows.policy.ReportFixture.TWO;
import static weave.tools.flows.policy.ReportFixture.service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowEnd;
import weave.tools.mesh.hosts.KnownHosts;

/** Handwritten policies for one pod; each flow is known by its port. */
class FlowReplayTest {
    private final ReportFixture mesh = new ReportFixture();
    private final FlowEnd web = mesh.pod("shop/web", "app=web");
    private KnownHosts hosts = HOSTS;
    @TempDir private Path folder;

    private List<Integer> blocked(String rules) throws IOException {
        String head =
                """
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: web, namespace: shop}
                spec:
                  podSelector: {}
                  policyTypes: [Ingress, Egress]
                """;
        return mesh.blockedBy(head + "  " + rules, hosts, folder).stream().map(Flow::port).toList();
    }

    @Test
    void shouldExemptTheOwnHostOnlyWhenItIsTheClient() throws IOException {
        mesh.call(ONE, web, 1);
        mesh.call(TWO, web, 2);
        mesh.masquerade(ONE, ONE, web, 3);
        assertEquals(List.of(2, 3), blocked(""));
    }

    @Test
    void shouldUseTheGroupsOfTheRecordedHostWhenARuleNamesOne() throws IOException {
        FlowEnd client = mesh.pod("shop/client", "app=client");
        mesh.call(client, web, 1);
        String rules = "egress: [{}]\n  ingress: [{from: [{podSelector: {hostGroups: [a]}}]}]";
        assertEquals(List.of(1), blocked(rules));
        mesh.putInGroup(client.host(), "a");
        assertEquals(List.of(), blocked(rules));
    }

    @Test
    void shouldMatchABridgeAddressWhenTheBlockHasItsNode() throws IOException {
        FlowEnd client = mesh.pod("front/client", "app=client");
        mesh.call(TWO, web, 1);
        mesh.masquerade(client, TWO, web, 2);
        mesh.call(client, web, 3);
        assertEquals(List.of(3), blocked("ingress: [{from: [{ipBlock: {cidr: 192.0.2.2/32}}]}]"));
    }

    @Test
    void shouldAllowEgressToTheOwnNodeWhenTheDaemonDoes() throws IOException {
        mesh.call(web, ONE, 1);
        mesh.call(web, TWO, 2);
        mesh.call(web, service("192.0.2.1", "192.0.2.2"), 3);
        assertEquals(List.of(1, 2, 3), blocked(""));
        hosts = new KnownHosts(HOSTS.hosts(), true);
        assertEquals(List.of(2), blocked(""));
    }

    @Test
    void shouldResolveNamesWhenRulesUseNamedPortsAndNamespaceLabels() throws IOException {
        mesh.namespaces.put("back", Map.of("team", "x"));
        FlowEnd api = mesh.pod("back/api", "app=api");
        mesh.call(web, api, 80);
        mesh.call(web, api, 81);
        mesh.call(web, mesh.pod("other/api", "app=api"), 80);
        String team = "{namespaceSelector: {matchLabels: {team: x}}}";
        assertEquals(
                List.of(81, 80), blocked("egress: [{to: [" + team + "], ports: [{port: http}]}]"));
    }

    @Test
    void shouldRequireBothFamiliesWhenBothEndsAreDualStack() throws IOException {
        mesh.isDualStack = true;
        FlowEnd client = mesh.pod("front/client", "app=client");
        mesh.call(client, web, 1);
        mesh.call(client, mesh.pod("shop/db", "app=db"), 2);
        String ipv4 = "ingress: [{from: [{ipBlock: {cidr: 10.32.0.0/12}}";

        assertEquals(List.of(2), blocked(ipv4 + "]}]"));
        assertEquals(List.of(), blocked(ipv4 + ", {ipBlock: {cidr: 'fd00::/64'}}]}]"));
    }
}
