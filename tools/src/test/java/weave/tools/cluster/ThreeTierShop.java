package weave.tools.cluster;

import java.io.IOException;
import java.util.List;
import weave.testkit.Await;

/**
 * An application with a different kind of owner and of service in each tier. A policy admits only
 * "api" to "db". It has no traffic but the test's.
 *
 * <pre>
 *   client ─ NodePort ─▶ web ─ ClusterIP ─▶ api ─ ClusterIP with affinity ─▶ db
 *   bare pod, node1      Deployment, node2  DaemonSet                        StatefulSet, node3
 * </pre>
 */
final class ThreeTierShop implements AutoCloseable {
    final Workspace space;
    final Endpoint client;
    final Endpoint web;
    final List<Endpoint> apis;
    final Endpoint db;
    final Workspace.Service webService;
    final Workspace.Service apiService;
    final Workspace.Service dbService;

    ThreeTierShop(Cluster cluster) {
        space = new Workspace(cluster, "shop");
        space.createPod("client", 1, "");
        createTier("Deployment", "web", "node2");
        createTier("DaemonSet", "api", "");
        createTier("StatefulSet", "db", "node3");
        webService = space.createService("front", "web", "Cluster");
        apiService = space.createService("rest", "api", "Cluster");
        dbService = space.createService("sql", "db", "Cluster");
        // weaved leaves such a service to kube-proxy.
        space.kubectl("patch service sql -p {\"spec\":{\"sessionAffinity\":\"ClientIP\"}}");
        space.apply(
                """
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: only-api}
                spec:
                  podSelector: {matchLabels: {app: db}}
                  ingress: [{from: [{podSelector: {matchLabels: {app: api}}}]}]
                """);
        client = space.pod("client");
        web = awaitBackends("front", 1).getFirst();
        apis = awaitBackends("rest", Cluster.NODES.size());
        db = awaitBackends("sql", 1).getFirst();
    }

    private void createTier(String kind, String name, String node) {
        space.apply(
                """
                apiVersion: apps/v1
                kind: %1$s
                metadata: {name: %2$s}
                spec:
                  selector: {matchLabels: {app: %2$s}}
                  template:
                    metadata: {labels: {app: %2$s}}
                    spec:
                      nodeName: "%3$s"
                      terminationGracePeriodSeconds: 1
                      containers: [{name: main, image: "%4$s"}]
                """
                        .formatted(kind, name, node, Cluster.IMAGE));
    }

    private List<Endpoint> awaitBackends(String service, int count) {
        Await.until(
                () -> "backends of " + service + ":\n" + space.kubectl("get pods"),
                Endpoint.SOON,
                () -> readyPods(service).size() == count * Family.ofCluster().size());
        return readyPods(service).stream().distinct().map(space::pod).toList();
    }

    private List<String> readyPods(String service) {
        String ready = "{.items[*].endpoints[?(@.conditions.ready==true)].targetRef.name}";
        return space.tryKubectl(
                        "get endpointslices -l kubernetes.io/service-name="
                                + service
                                + " -o jsonpath="
                                + ready)
                .stdout()
                .replace(' ', '\n')
                .lines()
                .toList();
    }

    @Override
    public void close() throws IOException {
        try (Workspace _ = space) {
            space.kubectl("delete deploy,rs,ds,sts,svc,netpol --all --ignore-not-found");
        }
    }
}
