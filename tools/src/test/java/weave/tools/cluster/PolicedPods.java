package weave.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import weave.tools.cluster.ConnectionChurn.Route;
import weave.tools.hosts.SteadyStream;

/** A pod on each node, with services, and a policy by which "db" admits only "web". */
final class PolicedPods implements AutoCloseable {
    private static final int BLOCKS = 20;

    private final Workspace space;
    private final Endpoint db;
    private final Endpoint web;
    private final Endpoint stranger;
    private final List<Route> routes = new ArrayList<>();
    private final List<Family> families;

    PolicedPods(Cluster cluster, String hint) {
        this(cluster, hint, Family.ofCluster());
    }

    PolicedPods(Cluster cluster, String hint, List<Family> families) {
        this.families = families;
        space = new Workspace(cluster, hint);
        space.createPod("db", 1, "");
        space.createPod("web", 2, "");
        space.createPod("stranger", 3, "");
        space.createService("db", "db", "Cluster");
        space.createService("web", "web", "Cluster");
        db = space.pod("db");
        web = space.pod("web");
        stranger = space.pod("stranger");
        inEachFamily(() -> routes.addAll(currentRoutes()));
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

    private void inEachFamily(Runnable step) {
        for (Family family : families) {
            space.use(family);
            step.run();
        }
    }

    private List<Route> currentRoutes() {
        String dbService = space.clusterIp("db").get();
        String webService = space.clusterIp("web").get();
        return List.of(
                new Route(web, db.address(), db),
                new Route(web, dbService, db),
                new Route(db, web.address(), web),
                new Route(db, webService, web),
                new Route(db, stranger.address(), stranger),
                new Route(stranger, webService, web),
                new Route(web, stranger.address(), stranger));
    }

    /** New connections between the pods, direct and through services. */
    ConnectionChurn churn() {
        return new ConnectionChurn(routes);
    }

    /** Runs the disturbance while one connection per family from "web" to "db" carries data. */
    void underStream(Runnable disturbance) throws Exception {
        underStreams(families, disturbance);
        assertPolicyHolds();
    }

    private void underStreams(List<Family> remaining, Runnable disturbance) throws Exception {
        if (remaining.isEmpty()) {
            disturbance.run();
            return;
        }
        space.use(remaining.getFirst());
        try (SteadyStream stream =
                SteadyStream.between(web.namespace(), db.namespace(), db.address())) {
            underStreams(remaining.subList(1, remaining.size()), disturbance);
            stream.awaitMore(BLOCKS, Endpoint.SOON);
        }
    }

    void assertPolicyHolds() {
        inEachFamily(() -> {
            web.awaitTcp(db.address(), Endpoint.TCP_PORT, "db .*");
            assertEquals(Endpoint.NO_RESPONSE, stranger.tcp(db.address(), Endpoint.TCP_PORT));
        });
    }

    /** Starts a pod on db's node, and checks that it has a new address and a network. */
    void assertNewPodWorks(String name) {
        space.createPod(name, 1, "");
        Endpoint pod = space.pod(name);
        inEachFamily(() -> {
            assertNotEquals(db.address(), pod.address());
            pod.awaitTcp(web.address(), Endpoint.TCP_PORT, "web .*");
            assertEquals(Endpoint.NO_RESPONSE, pod.tcp(db.address(), Endpoint.TCP_PORT));
        });
    }

    @Override
    public void close() throws IOException {
        try (Workspace _ = space) {
            space.kubectl("delete services --all");
        }
    }
}
