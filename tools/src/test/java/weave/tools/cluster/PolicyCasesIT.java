package weave.tools.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.cluster.Endpoint.NO_RESPONSE;
import static weave.tools.cluster.Endpoint.TCP_PORT;
import static weave.tools.cluster.PolicyModel.IpBlock.range;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import weave.testkit.Await;
import weave.tools.cluster.Scenario.Transport;

/** Network policy where it meets services, nodes, forged sources and the life cycle of pods. */
@InCluster
@ParameterizedClass
@MethodSource("weave.tools.cluster.Family#ofCluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PolicyCasesIT {
    private static final String DB = "db .*";
    private static final int OTHER_PORT = 5000;
    private static final int TIMEOUT_MILLIS = (int) Endpoint.SOON.toMillis();

    @Parameter Family family;

    private Daemons daemons;
    private Workspace space;
    private Endpoint db;
    private Endpoint web;
    private Endpoint other;
    private Endpoint node2;
    private Endpoint node3;
    private Endpoint outside;
    private String dbService;

    @BeforeAll
    void deploy(Cluster cluster) {
        daemons = new Daemons(cluster);
        space = new Workspace(cluster, "cases");
        space.createPod("db", 1, "");
        space.createPod("web", 2, "");
        space.createPod("other", 3, "");
        space.createService("db", "db", "Cluster");
        db = space.pod("db");
        web = space.pod("web");
        other = space.pod("other");
        node2 = space.node(2);
        node3 = space.node(3);
        outside = space.outside();
        List.of(node2, node3, outside).forEach(Endpoint::serve);
    }

    @BeforeParameterizedClassInvocation
    void useFamily() {
        space.use(family);
        dbService = space.clusterIp("db").get();
        for (Endpoint client : List.of(db, web, other)) {
            client.awaitTcp(dbService, TCP_PORT, DB);
        }
    }

    @AfterParameterizedClassInvocation
    void removeObjects() {
        space.kubectl(
                "delete --ignore-not-found pod/draining pod/hooked svc/balanced svc/plain"
                        + " svc/sticky svc/mixed svc/unserved");
    }

    @AfterEach
    void removePolicy() {
        space.kubectl("delete networkpolicies --all");
        daemons.awaitReports(
                "no pod of this test is isolated",
                report ->
                        !report.at("/Policy/Containers")
                                .toString()
                                .contains(space.name() + "/case"));
    }

    @AfterAll
    void remove() throws IOException {
        try (Daemons _ = daemons;
                Workspace _ = space) {
            space.kubectl("delete services --all");
        }
    }

    private void applyPolicy(String spec) {
        space.apply(
                "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: case}\n"
                        + "spec:\n"
                        + spec.indent(2));
    }

    private void awaitExplanation(Endpoint client, int node, String to, int port, boolean passes) {
        Await.until(
                () -> "passes is " + passes + ": " + explain(client, node, to, port),
                Endpoint.SOON,
                () ->
                        explain(client, node, to, port)
                                .hasVerdict(passes ? "passes" : "does not pass"));
    }

    private Explanation explain(Endpoint client, int node, String to, int port) {
        return daemons.explain("node" + node, client.address(), to, Transport.TCP, port);
    }

    @Test
    void shouldDropADatagramWhenAPodSendsItFromAnotherPodsAddress() throws Exception {
        applyPolicy(
                """
                podSelector: {matchLabels: {app: db}}
                ingress:
                - from: [{podSelector: {matchLabels: {app: web}}}]
                - ports: [{protocol: UDP, port: 53}]
                """);
        awaitExplanation(other, 1, db.address(), TCP_PORT, false);
        try (DatagramSocket server = db.namespace().call(() -> new DatagramSocket(OTHER_PORT))) {
            // The first exchange resolves db's MAC; the second follows the forged datagram.
            other.awaitUdp(db.address(), 1, DB);
            other.namespace()
                    .ip("address add " + web.address() + " dev lo" + family.choose("", " nodad"));
            try {
                sendToDb(other, web.address(), "forged");
            } finally {
                other.namespace().ip("address del " + range(web.address(), 32) + " dev lo");
            }
            other.awaitUdp(db.address(), 1, DB);

            web.awaitUdp(db.address(), 1, DB);
            sendToDb(web, web.address(), "honest");
            DatagramPacket first = new DatagramPacket(new byte[16], 16);
            server.setSoTimeout(TIMEOUT_MILLIS);
            server.receive(first);
            assertEquals("honest", new String(first.getData(), 0, first.getLength(), US_ASCII));
        }
    }

    private void sendToDb(Endpoint sender, String source, String text) throws Exception {
        InetSocketAddress from = new InetSocketAddress(source, 0);
        InetSocketAddress to = new InetSocketAddress(db.address(), OTHER_PORT);
        try (DatagramSocket socket = sender.namespace().call(() -> new DatagramSocket(from))) {
            socket.send(new DatagramPacket(text.getBytes(US_ASCII), text.length(), to));
        }
    }

    @Test
    void shouldAllowAPodsOwnServiceWhenOnlyItsNamespaceIsAllowed() {
        applyPolicy("podSelector: {}\ningress: [{from: [{podSelector: {}}]}]");
        awaitExplanation(node2, 1, db.address(), TCP_PORT, false);

        db.awaitTcp(dbService, TCP_PORT, DB);
        db.awaitUdp(dbService, 1, DB);
        node2.assertNoResponse(dbService, TCP_PORT);
    }

    @Test
    void shouldAllowAnotherNodeWhenAnIpBlockNamesItsAddress() {
        applyPolicy(
                "podSelector: {}\ningress: [{from: [{ipBlock: {cidr: '%s'}}]}]"
                        .formatted(range(node2.address(), 32)));
        awaitExplanation(node3, 1, db.address(), TCP_PORT, false);

        node2.awaitTcp(db.address(), TCP_PORT, DB);
        node2.awaitTcp(dbService, TCP_PORT, DB);
        node3.assertNoResponse(db.address(), TCP_PORT);
    }

    @Test
    void shouldAllowOtherPortsOfAnAddressWhenALoadBalancerSharesIt() {
        space.apply(
                """
                apiVersion: v1
                kind: Service
                metadata: {name: balanced}
                spec:
                  type: LoadBalancer
                  ipFamilyPolicy: PreferDualStack
                  selector: {app: db}
                  ports: [{port: %d, targetPort: 80}]
                """
                        .formatted(OTHER_PORT));
        space.kubectl(
                "patch service balanced --subresource=status -p "
                        + Manifests.loadBalancerStatus(List.of(node3.address())));
        web.awaitTcp(node3.address(), OTHER_PORT, DB);
        applyPolicy(
                """
                podSelector: {matchLabels: {app: web}}
                policyTypes: [Egress]
                egress: [{to: [{ipBlock: {cidr: "%s", except: ["%s"]}}]}]
                """
                        .formatted(family.everything(), family.podRange()));
        awaitExplanation(web, 2, node3.address(), OTHER_PORT, false);

        web.awaitTcp(node3.address(), TCP_PORT, "node3 .*");
        web.assertNoResponse(node3.address(), OTHER_PORT);
    }

    private void allowWebOnly(String peer) {
        applyPolicy(
                """
                podSelector: {matchLabels: {app: web}}
                policyTypes: [Egress]
                egress: [{to: [%s]}]
                """
                        .formatted(peer));
    }

    private String block(String address) {
        return "{ipBlock: {cidr: '%s'}}".formatted(range(address, 32));
    }

    @Test
    void shouldBlockABackendOutsideTheOverlayWhenOnlyAnotherIsAllowed() {
        space.apply(
                """
                apiVersion: v1
                kind: Service
                metadata: {name: mixed}
                spec: {ipFamilies: [%1$s], ports: [{port: 80}]}
                ---
                apiVersion: discovery.k8s.io/v1
                kind: EndpointSlice
                metadata: {name: mixed-%4$s, labels: {kubernetes.io/service-name: mixed}}
                addressType: %1$s
                ports: [{name: "", port: 80}]
                endpoints: [{addresses: ["%2$s"]}, {addresses: ["%3$s"]}]
                """
                        .formatted(
                                family.choose("IPv4", "IPv6"),
                                node3.address(),
                                outside.address(),
                                family.choose("4", "6")));
        String mixed = space.clusterIp("mixed").get();
        web.awaitTcp(mixed, TCP_PORT, "outside .*");
        allowWebOnly(block(node3.address()));
        awaitExplanation(web, 2, outside.address(), TCP_PORT, false);

        Set<String> responses = new HashSet<>();
        Await.until(
                () -> "one backend responds, and one is blocked: " + responses,
                Endpoint.SOON,
                () -> {
                    responses.add(
                            web.tcp(mixed, TCP_PORT).replaceFirst("^(node3|outside) .*", "$1"));
                    return responses.containsAll(Set.of("node3", NO_RESPONSE));
                });
        assertEquals(Set.of("node3", NO_RESPONSE), responses);
    }

    @Test
    void shouldBlockAnExternalIpWhenKubeProxyIgnoresItsService() {
        space.apply(
                """
                apiVersion: v1
                kind: Service
                metadata: {name: unserved, labels: {service.kubernetes.io/service-proxy-name: none}}
                spec:
                  ipFamilyPolicy: PreferDualStack
                  selector: {app: db}
                  externalIPs: ["%s"]
                  ports: [{port: 80}]
                """
                        .formatted(outside.address()));
        web.awaitTcp(outside.address(), TCP_PORT, "outside .*");
        allowWebOnly("{podSelector: {matchLabels: {app: db}}}");
        awaitExplanation(web, 2, node3.address(), TCP_PORT, false);

        web.awaitTcp(dbService, TCP_PORT, DB);
        web.assertNoResponse(outside.address(), TCP_PORT);
    }

    /** As with NodeLocal DNSCache. */
    @Test
    void shouldEvaluateTheClusterIpWhenTheNodeServesIt(Cluster cluster) {
        String rules =
                "%1$s -t raw %2$s PREROUTING -d %3$s -j NOTRACK; %1$s -t raw %2$s OUTPUT -s %3$s -j"
                        + " NOTRACK";
        String tool = family.choose("iptables", "ip6tables");
        cluster.onNode(2, rules.formatted(tool, "-A", dbService));
        node2.namespace().ip("address add " + range(dbService, 32) + " dev lo");
        try {
            web.awaitTcp(dbService, TCP_PORT, "node2 .*");
            allowWebOnly("{podSelector: {matchLabels: {app: db}}}");
            awaitExplanation(web, 2, dbService, TCP_PORT, false);
            web.assertNoResponse(dbService, TCP_PORT);
            assertTrue(daemons.get("node2", "/status").contains("ServiceAddressOnNode"));

            allowWebOnly(block(dbService));
            awaitExplanation(web, 2, dbService, TCP_PORT, true);
            web.awaitTcp(dbService, TCP_PORT, "node2 .*");
        } finally {
            node2.namespace().ip("address del " + range(dbService, 32) + " dev lo");
            cluster.onNode(2, rules.formatted(tool, "-D", dbService));
        }
    }

    /** weaved translates the first service; session affinity leaves the second to kube-proxy. */
    @Test
    void shouldKeepConnectionsWhenTheirBackendTurnsUnready() throws Exception {
        space.apply(
                """
                apiVersion: v1
                kind: Pod
                metadata: {name: draining, labels: {app: draining}}
                spec:
                  nodeName: node1
                  terminationGracePeriodSeconds: 1
                  readinessGates: [{conditionType: weaved.org/serving}]
                  containers: [{name: main, image: "%s"}]
                """
                        .formatted(Cluster.IMAGE));
        String plain = createDrainingService("plain", "None");
        String sticky = createDrainingService("sticky", "ClientIP");
        setServing("True");
        Endpoint backend = space.pod("draining");
        applyPolicy(
                """
                podSelector: {matchLabels: {app: web}}
                policyTypes: [Egress]
                egress: [{to: [{podSelector: {matchLabels: {app: draining}}}]}]
                """);
        awaitExplanation(web, 2, db.address(), TCP_PORT, false);
        web.awaitTcp(plain, TCP_PORT, "draining .*");
        web.awaitTcp(sticky, TCP_PORT, "draining .*");

        try (ServerSocket server = backend.namespace().call(() -> new ServerSocket(OTHER_PORT));
                Socket plainClient = web.namespace().call(() -> new Socket(plain, OTHER_PORT));
                Socket plainServer = server.accept();
                Socket stickyClient = web.namespace().call(() -> new Socket(sticky, OTHER_PORT));
                Socket stickyServer = server.accept()) {
            setServing("False");
            awaitExplanation(web, 2, plain, OTHER_PORT, false);
            awaitExplanation(web, 2, sticky, OTHER_PORT, false);
            web.awaitTcp(sticky, TCP_PORT, NO_RESPONSE);

            assertCarries(plainClient, plainServer);
            assertCarries(plainServer, plainClient);
            assertCarries(stickyClient, stickyServer);
            assertCarries(stickyServer, stickyClient);
        }
    }

    private String createDrainingService(String name, String affinity) {
        space.apply(
                """
                apiVersion: v1
                kind: Service
                metadata: {name: %s}
                spec:
                  sessionAffinity: %s
                  ipFamilyPolicy: PreferDualStack
                  selector: {app: draining}
                  ports: [{name: short, port: %d}, {name: long, port: %d}]
                """
                        .formatted(name, affinity, TCP_PORT, OTHER_PORT));
        return space.clusterIp(name).get();
    }

    private void setServing(String status) {
        String condition = "{\"type\":\"weaved.org/serving\",\"status\":\"" + status + "\"}";
        space.kubectl(
                "patch pod draining --subresource=status -p {\"status\":{\"conditions\":[%s]}}"
                        .formatted(condition));
    }

    private static void assertCarries(Socket from, Socket to) throws IOException {
        from.getOutputStream().write('x');
        to.setSoTimeout(TIMEOUT_MILLIS);
        assertEquals('x', to.getInputStream().read());
    }

    /** kubelet reports a pod's address only after the hook, and a failed hook ends this pod. */
    @Test
    void shouldAllowAPostStartHookWhenItCallsAPodOnAnotherNode() {
        applyPolicy(
                """
                podSelector: {matchLabels: {app: db}}
                ingress: [{from: [{podSelector: {matchLabels: {app: hooked}}}]}]
                """);
        awaitExplanation(other, 1, db.address(), TCP_PORT, false);

        space.apply(
                """
                apiVersion: v1
                kind: Pod
                metadata: {name: hooked, labels: {app: hooked}}
                spec:
                  nodeName: node2
                  restartPolicy: Never
                  terminationGracePeriodSeconds: 1
                  containers:
                  - name: main
                    image: "%s"
                    lifecycle:
                      postStart:
                        exec:
                          command:
                          - sh
                          - -c
                          - for i in $(seq 30); do nc -w 2 %s 80 | grep db && exit; done; exit 1
                """
                        .formatted(Cluster.IMAGE, db.address()));
        space.kubectl("wait --for=condition=Ready --timeout=120s pod/hooked");
    }
}
