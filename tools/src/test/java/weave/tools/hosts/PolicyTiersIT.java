package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static weave.tools.hosts.PolicyIT.connect;
import static weave.tools.hosts.PolicyIT.connects;
import static weave.tools.hosts.PolicyIT.listen;

import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Privileged;

/** ClusterNetworkPolicies from a file, with connections between containers of two hosts. */
@Privileged
class PolicyTiersIT {
    private static final int ACCEPTED = 8080;
    private static final int PASSED = 8081;
    private static final int DENIED = 8082;

    private static final String NETWORK_POLICY =
            """
            ---
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: open}
            spec:
              podSelector: {}
              ingress: [{ports: [{port: 8081, endPort: 8082}]}]
            """;

    @RegisterExtension final Lab lab = new Lab();

    private static void replace(Path file, String policies) throws IOException {
        Path written = Files.writeString(file.resolveSibling("policy.new"), policies);
        Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    void shouldEvaluateTheTiersInOrderWhenAFileHasThem() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        Path file = Files.writeString(two.folder().resolve("policy.yaml"), "# None yet.\n");
        one.start("--datapath=vxlan");
        two.start("--datapath=vxlan", "--policy=" + file, "--peers=" + one.address());
        one.awaitConnectedTo(two);
        Container client = lab.attached(one);
        Container server = lab.attached(two);
        Container neighbour = lab.attached(two);
        String tiers =
                """
                apiVersion: policy.networking.k8s.io/v1beta1
                kind: ClusterNetworkPolicy
                metadata: {name: a-later}
                spec:
                  tier: Admin
                  priority: 20
                  subject: {namespaces: {matchLabels: {kubernetes.io/metadata.name: default}}}
                  ingress: [{action: Deny, from: [{namespaces: {}}]}]
                ---
                apiVersion: policy.networking.k8s.io/v1alpha2
                kind: ClusterNetworkPolicy
                metadata: {name: b-earlier}
                spec:
                  tier: Admin
                  priority: 10
                  subject: {pods: {podSelector: {subnets: [%s/32]}}}
                  ingress:
                  - action: Accept
                    from: [{pods: {podSelector: {subnets: [%s/32]}}}]
                    protocols: [{tcp: {destinationPort: {number: 8080}}}]
                  - action: Pass
                    from: [{namespaces: {}}]
                    protocols: [{tcp: {destinationPort: {number: 8081}}}]
                ---
                apiVersion: policy.networking.k8s.io/v1alpha2
                kind: ClusterNetworkPolicy
                metadata: {name: default}
                spec:
                  tier: Baseline
                  priority: 0
                  subject: {namespaces: {}}
                  ingress: [{action: Deny, from: [{namespaces: {}}]}]
                  egress: [{action: Deny, to: [{networks: [%2$s/32]}]}]
                """
                        .formatted(server.ip(), client.ip());
        try (ServerSocketChannel _ = listen(server, ACCEPTED);
                ServerSocketChannel _ = listen(server, PASSED);
                ServerSocketChannel _ = listen(server, DENIED);
                ServerSocketChannel _ = listen(client, ACCEPTED)) {
            Await.until("no policies", Host.SOON, () -> connects(client, server, DENIED));
            connect(server, client, ACCEPTED).close();

            replace(file, tiers);
            Await.until("the tiers", Host.SOON, () -> two.get("/policy").contains("b-earlier"));
            Await.until("Admin denies", Host.SOON, () -> !connects(client, server, DENIED));
            connect(client, server, ACCEPTED).close();
            assertFalse(connects(neighbour, server, ACCEPTED));
            assertFalse(connects(client, server, PASSED), "Baseline does not deny");
            assertFalse(connects(server, client, ACCEPTED), "networks do not match containers");

            replace(file, tiers + NETWORK_POLICY);
            Await.until(
                    "Baseline is overridden", Host.SOON, () -> connects(client, server, PASSED));
            connect(client, server, ACCEPTED).close();
            assertFalse(connects(client, server, DENIED), "a NetworkPolicy overrides Admin");

            String faulty = tiers.replace("from: [{namespaces: {}}]\n", "from: [{accounts: {}}]\n");
            replace(file, faulty + NETWORK_POLICY);
            Await.until("a faulty Pass denies", Host.SOON, () -> !connects(client, server, PASSED));
            Await.until("a finding", Host.SOON, () -> two.get("/report").contains("PolicyInvalid"));

            two.kill();
            connect(client, server, ACCEPTED).close();
            assertFalse(connects(client, server, DENIED));
        }
    }
}
