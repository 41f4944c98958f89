package weave.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import weave.testkit.Await;
import weave.testkit.Soak;
import weave.tools.cluster.ConnectionChurn.Route;
import weave.tools.hosts.SteadyStream;

/** Pods keep their connections and their policies while daemons are absent or replaced. */
@InCluster
@Tag("policy")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DaemonAbsenceIT {
    private static final String SYSTEM = "-n kube-system ";
    private static final int PER_SECOND = 50;
    private static final int BLOCKS = 20;

    /** The DaemonSet tolerates every taint, so only its affinity can keep it off a node. */
    private static final String AVOID_NODE_1 =
            """
            {"spec":{"updateStrategy":{"type":"OnDelete"},"template":{"spec":{"affinity":\
            {"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":\
            [{"matchFields":[{"key":"metadata.name","operator":"NotIn","values":["node1"]}]}]\
            }}}}}}}\
            """;

    private Cluster cluster;
    private Daemons daemons;
    private Workspace space;
    private Endpoint db;
    private Endpoint web;
    private Endpoint stranger;
    private List<Route> routes;

    @BeforeAll
    void deploy(Cluster shared) {
        cluster = shared;
        daemons = new Daemons(cluster);
        space = new Workspace(cluster, "absence");
        space.createPod("db", 1, "");
        space.createPod("web", 2, "");
        space.createPod("stranger", 3, "");
        String dbService = space.createService("db", "db", "Cluster").address();
        String webService = space.createService("web", "web", "Cluster").address();
        db = space.pod("db");
        web = space.pod("web");
        stranger = space.pod("stranger");
        routes =
                List.of(
                        new Route(web, db.address(), db),
                        new Route(web, dbService, db),
                        new Route(db, web.address(), web),
                        new Route(db, webService, web),
                        new Route(db, stranger.address(), stranger),
                        new Route(stranger, webService, web),
                        new Route(web, stranger.address(), stranger));
        space.apply(
                """
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: db}
                spec:
                  podSelector: {matchLabels: {app: db}}
                  ingress: [{from: [{podSelector: {matchLabels: {app: web}}}]}]
                """);
        stranger.awaitTcp(db.address(), Endpoint.TCP_PORT, Endpoint.NO_RESPONSE);
        for (Route route : routes) {
            route.client()
                    .awaitTcp(route.address(), Endpoint.TCP_PORT, route.server().name() + " .*");
        }
    }

    @AfterAll
    void remove() throws IOException {
        try (Daemons _ = daemons;
                Workspace _ = space) {
            space.kubectl("delete services --all");
        }
    }

    @Test
    void shouldFailNoConnectionWhenADaemonIsAbsent() throws Exception {
        underTraffic(churn -> removeDaemonFor(Duration.ofSeconds(5), churn));
    }

    @Soak
    @Test
    @Timeout(1800)
    void shouldFailNoConnectionWhenADaemonIsAbsentForTenMinutes() throws Exception {
        underTraffic(churn -> removeDaemonFor(Duration.ofMinutes(10), churn));
    }

    @Soak
    @Test
    void shouldFailNoConnectionWhenTheDaemonSetIsRolled() throws Exception {
        underTraffic(_ -> {
            cluster.kubectl(SYSTEM + "rollout restart daemonset/weave-net");
            cluster.kubectl(SYSTEM + "rollout status daemonset/weave-net --timeout=240s");
        });
    }

    private void underTraffic(Consumer<ConnectionChurn> disturbance) throws Exception {
        awaitFastDatapath();
        try (SteadyStream stream =
                        SteadyStream.between(web.namespace(), db.namespace(), db.address());
                ConnectionChurn churn = new ConnectionChurn(routes)) {
            disturbance.accept(churn);
            awaitFastDatapath();
            churn.awaitMore(PER_SECOND);
            stream.awaitMore(BLOCKS, Endpoint.SOON);
        }
        assertEquals(Endpoint.NO_RESPONSE, stranger.tcp(db.address(), Endpoint.TCP_PORT));
    }

    private void removeDaemonFor(Duration absence, ConnectionChurn churn) {
        String strategy =
                cluster.kubectl(
                        SYSTEM + "get daemonset weave-net -o jsonpath={.spec.updateStrategy}");
        cluster.kubectl(SYSTEM + "patch daemonset weave-net -p " + AVOID_NODE_1);
        try {
            Await.until(
                    () -> "node1 is unattended:\n" + daemons.get("node2", "/status"),
                    Endpoint.SOON,
                    () -> daemons.get("node2", "/status").contains("its kernel still forwards"));
            churn.awaitMore(Math.toIntExact(absence.toSeconds() * PER_SECOND));
            assertEquals(Endpoint.NO_RESPONSE, stranger.tcp(db.address(), Endpoint.TCP_PORT));
        } finally {
            String restore =
                    """
                    {"spec":{"updateStrategy":%s,"template":{"spec":{"affinity":null}}}}\
                    """
                            .formatted(strategy);
            cluster.kubectl(SYSTEM + "patch daemonset weave-net -p " + restore);
        }
    }

    private void awaitFastDatapath() {
        daemons.awaitReports(
                "the kernel forwards to both other nodes",
                report ->
                        report.path("Ready").asBoolean()
                                && report.at("/Router/Connections")
                                                .valueStream()
                                                .filter(one ->
                                                        one.path("Info")
                                                                .asText()
                                                                .contains("fastdp"))
                                                .count()
                                        == Cluster.NODES.size() - 1);
    }
}
