package weave.tools.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.cluster.Endpoint.NO_RESPONSE;
import static weave.tools.cluster.Endpoint.TCP_PORT;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Await;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.FlowJson;
import weave.tools.observe.page.ServiceMapProbe;

/** The flows, the map and the suggested policies of a {@link ThreeTierShop}. */
@InCluster
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterFlowsIT {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int DENIED_TIMEOUT_MILLIS = 300;

    private Cluster cluster;
    private Daemons daemons;
    private SyncMarker marker;
    private ThreeTierShop shop;
    private Endpoint outside;
    private int connections;

    @BeforeAll
    void deploy(Cluster shared) throws Exception {
        cluster = shared;
        daemons = new Daemons(cluster);
        marker = new SyncMarker(cluster, daemons, "shop");
        shop = new ThreeTierShop(cluster);
        outside = shop.space.outside();
        daemons.useTranslation(true);
        // Retried connections would make the counts inexact.
        marker.await();
        useTheShop();
        assertBlocked(shop.web, shop.db);
        assertBlocked(shop.web, shop.db);
    }

    @AfterAll
    void remove() throws IOException {
        try (Daemons _ = daemons;
                SyncMarker _ = marker) {
            if (shop != null) {
                shop.close();
            }
        }
    }

    /** Each pair's connections alternate between the cluster's families. */
    private void useTheShop() {
        int nodePort = shop.webService.nodePort();
        connect(3, outside, () -> shop.space.nodeAddress(3), nodePort, "web");
        connect(7, shop.client, () -> shop.space.nodeAddress(1), nodePort, "web");
        connect(200, shop.web, shop.apiService::address, TCP_PORT, "api");
        for (Endpoint api : shop.apis) {
            connect(11, api, shop.dbService::address, TCP_PORT, "db");
            connect(5, api, shop.db::address, TCP_PORT, "db");
        }
        String response =
                shop.space.kubectl("exec " + shop.web.name() + " -- nc -w 60 rest " + TCP_PORT);
        assertTrue(response.startsWith("api"), response);
    }

    private void useNextFamily() {
        List<Family> families = Family.ofCluster();
        shop.space.use(families.get(connections++ % families.size()));
    }

    private void connect(
            int times, Endpoint client, Supplier<String> address, int port, String tier) {
        for (int i = 0; i < times; i++) {
            useNextFamily();
            String response = client.tcp(address.get(), port, TIMEOUT_MILLIS);
            assertTrue(response.startsWith(tier), client.name() + " to " + tier + ": " + response);
        }
    }

    private void assertBlocked(Endpoint client, Endpoint server) {
        useNextFamily();
        assertEquals(
                NO_RESPONSE,
                client.tcp(server.address(), TCP_PORT, DENIED_TIMEOUT_MILLIS),
                client.name() + " to " + server.name());
    }

    private String inShop(String text) {
        return text.replace("shop/", shop.space.name() + "/");
    }

    @Test
    @Order(1)
    void shouldCountEachConnectionOnceWhenAnyNodeIsQueried() {
        String flows =
                """
                DaemonSet shop/api -> StatefulSet shop/db via shop/sql: 33 ALLOWED [shop/only-api]
                DaemonSet shop/api -> StatefulSet shop/db: 15 ALLOWED [shop/only-api]
                Deployment shop/web -> DaemonSet shop/api via shop/rest: 201 ALLOWED []
                Deployment shop/web -> StatefulSet shop/db: 2 DENIED_AT_INGRESS [shop/only-api]
                HOST node3 -> Deployment shop/web: 3 ALLOWED []
                Pod shop/client as node1 -> Deployment shop/web via shop/front: 7 ALLOWED []
                """;
        String expected = inShop(flows);
        for (int node : Cluster.NODES) {
            Await.until(
                    () -> "node" + node + " reports\n" + expected + "and not\n" + flowsOn(node),
                    Endpoint.SOON,
                    () -> flowsOn(node).equals(expected));
        }
    }

    /** The shop's connections other than DNS, or the error. */
    private String flowsOn(int node) {
        String response =
                daemons.get(
                        "node" + node,
                        "/flows?since=3600&by=workload&namespace=" + shop.space.name());
        try {
            return FlowJson.read(response.getBytes(UTF_8)).flows().stream()
                    .filter(flow -> flow.port() != Endpoint.UDP_PORT)
                    .filter(flow -> flow.counts().connections() > 0)
                    .map(flow -> describe(flow) + "\n")
                    .sorted()
                    .collect(Collectors.joining());
        } catch (IOException _) {
            return response;
        }
    }

    private static String describe(Flow flow) {
        return "%s%s -> %s%s: %d %s %s"
                .formatted(
                        describe(flow.source()),
                        flow.masqueradedAs().map(host -> " as " + host.workload()).orElse(""),
                        describe(flow.destination()),
                        flow.service().isEmpty() ? "" : " via " + flow.service(),
                        flow.counts().connections(),
                        flow.verdict(),
                        flow.policies());
    }

    private static String describe(FlowEnd end) {
        return (end.ownerKind().isEmpty() ? end.kind().name() : end.ownerKind())
                + " "
                + end.workloadName();
    }

    @Test
    @Order(2)
    void shouldDrawExactlyTheTrueEdgesWhenTheMapIsOpened(@TempDir Path profile) throws Exception {
        String edges =
                """
                node3 -> shop/web TCP 80
                shop/client -> shop/web TCP 80
                shop/web -> kube-system/coredns UDP 53
                shop/web -> shop/api TCP 80
                shop/web -> shop/db TCP 80 denied
                shop/api -> shop/db TCP 80
                """;
        String url = "http://127.0.0.1:6784/#since=3600&namespace=" + shop.space.name();
        try (var map = new ServiceMapProbe(shop.space.node(1).namespace(), url, profile)) {
            Set<String> expected = inShop(edges).lines().collect(Collectors.toSet());
            // A host may still retransmit to an earlier test's pod, whose address is reused.
            map.awaitEdges(
                    edge -> edge.matches(".*/.* -> .*/.*") || expected.contains(edge), expected);
            String explanation = map.explain(inShop("shop/web"), inShop("shop/db"));
            assertTrue(explanation.contains(inShop("shop/only-api")), explanation);
        }
    }

    /** Last, because it adds flows. */
    @Test
    @Order(3)
    void shouldAllowOnlyTheObservedPairsWhenTheSuggestedPoliciesAreApplied() throws Exception {
        String policies =
                cluster.kubectl(
                        "-n kube-system exec daemonset/weave-net -- weave policy suggest"
                                + " --namespace "
                                + shop.space.name());
        shop.space.kubectl("delete networkpolicy only-api");
        shop.space.apply(policies);
        marker.await();

        useTheShop();
        List<Endpoint> tiers = List.of(shop.client, shop.web, shop.apis.getFirst(), shop.db);
        for (int from = 0; from < tiers.size(); from++) {
            for (int to = 0; to < tiers.size(); to++) {
                if (to != from && to != from + 1) {
                    assertBlocked(tiers.get(from), tiers.get(to));
                }
            }
        }
        assertBlocked(shop.apis.getFirst(), shop.apis.getLast());
    }
}
