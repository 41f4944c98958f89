package weave.tools.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import weave.kernel.tc.Filter;
import weave.testkit.NetworkNamespace;
import weave.tools.equivalence.Router;
import weave.tools.equivalence.Site;

/** A {@link Site} on two nodes of the cluster. Its services have EndpointSlices of its own. */
final class ClusterSite implements Site, AutoCloseable {
    private static final List<String> FIRST_PODS = List.of("near", "hog", "router", "local");
    private static final List<String> SECOND_PODS = List.of("far", "remote");
    private static final int NODE_PORT = 31_080;
    private static final int LOCAL_NODE_PORT = 31_081;
    private static final int EXTERNAL = 201;
    private static final int BALANCER = 202;
    private static final String PORTS =
            "[{name: tcp, port: %1$d %2$s}, {name: udp, protocol: UDP, port: %1$d %2$s}]";

    private final Cluster cluster;
    private final Workspace space;
    private final Runnable handOver;
    private final Map<String, NetworkNamespace> namespaces = new HashMap<>();

    /** All addresses of each pod and service. */
    private final Map<String, List<String>> addresses = new HashMap<>();

    ClusterSite(Cluster cluster, Runnable handOver) {
        this.cluster = cluster;
        this.handOver = handOver;
        space = new Workspace(cluster, "equivalence");
        FIRST_PODS.forEach(pod -> space.createPod(pod, 1, ""));
        SECOND_PODS.forEach(pod -> space.createPod(pod, 2, ""));
    }

    /** The value of {@code SOURCE_EXEMPT} that lets the router forward. */
    String router() {
        return space.name() + "/router";
    }

    /** Waits for the pods, and adds everything else. */
    void populate() {
        space.kubectl("wait --for=condition=Ready --timeout=180s pods --all");
        for (String pod : Stream.concat(FIRST_PODS.stream(), SECOND_PODS.stream()).toList()) {
            namespaces.put(pod, cluster.namespace(space.name() + "/" + pod));
            read("pod", pod, "{.status.podIPs[*].ip}");
        }
        namespaces.put("laptop", NetworkNamespace.create("laptop"));
        Router.connect(namespace("router"), namespace("laptop"));
        for (int node : List.of(1, 2)) {
            namespaces.put("node" + node, cluster.namespace("node" + node));
            addresses.put("node" + node, List.of(Family.IPV4.node(node)));
            cluster.onNode(node, "ip route add " + Router.SUBNET + " via " + address("router"));
        }
        createServices();
    }

    private void read(String kind, String name, String path) {
        String all = space.kubectl("get %s %s -o jsonpath=%s".formatted(kind, name, path));
        addresses.put(name, List.of(all.split(" ")));
    }

    private void createServices() {
        createService(
                "plain",
                "type: LoadBalancer, externalIPs: [" + Family.IPV4.external(EXTERNAL) + "]",
                ", nodePort: " + NODE_PORT);
        space.kubectl(
                "patch service plain --subresource=status --type=merge -p "
                        + "{\"status\":{\"loadBalancer\":{\"ingress\":[{\"ip\":\"%s\"}]}}}"
                                .formatted(Family.IPV4.external(BALANCER)));
        createService(
                "nearby",
                "type: NodePort, externalTrafficPolicy: Local",
                ", nodePort: " + LOCAL_NODE_PORT);
        createService("sticky", "sessionAffinity: ClientIP", "");
        List.of("empty", "moving").forEach(name -> createService(name, "type: ClusterIP", ""));
        for (String name : List.of("plain", "nearby", "sticky")) {
            Family.ofCluster()
                    .forEach(one -> setEndpoints(name, one, Map.of("remote", State.READY)));
        }
    }

    private void createService(String name, String spec, String port) {
        cluster.applyOnServer(
                """
                apiVersion: v1
                kind: Service
                metadata: {name: %s, namespace: %s}
                spec: {%s, ipFamilyPolicy: PreferDualStack, ports: %s}
                """
                        .formatted(name, space.name(), spec, PORTS.formatted(SERVICE_PORT, port)));
        read("service", name, "{.spec.clusterIPs[*]}");
    }

    private void setEndpoints(String service, Family family, Map<String, State> endpoints) {
        List<String> all = new ArrayList<>();
        endpoints.forEach((pod, state) ->
                all.add(
                        ("{addresses: ['%s'], nodeName: node%d, conditions: {ready: %b,"
                                        + " serving: true, terminating: %b}}")
                                .formatted(
                                        family.among(addresses.get(pod)),
                                        FIRST_PODS.contains(pod) ? 1 : 2,
                                        state == State.READY,
                                        state == State.DRAINING)));
        cluster.applyOnServer(
                """
                apiVersion: discovery.k8s.io/v1
                kind: EndpointSlice
                metadata:
                  name: %1$s-%2$d
                  namespace: %3$s
                  labels: {kubernetes.io/service-name: %1$s}
                addressType: IPv%2$d
                ports: %4$s
                endpoints: %5$s
                """
                        .formatted(
                                service,
                                family.choose(4, 6),
                                space.name(),
                                PORTS.formatted(PORT, ""),
                                all));
    }

    @Override
    public NetworkNamespace namespace(String name) {
        return namespaces.get(name);
    }

    @Override
    public String address(String name) {
        return Family.IPV4.among(addresses.get(name));
    }

    @Override
    public InetSocketAddress service(String name) {
        return socket(address(name), SERVICE_PORT);
    }

    private static InetSocketAddress socket(String address, int port) {
        return new InetSocketAddress(InetAddress.ofLiteral(address), port);
    }

    @Override
    public SortedMap<String, InetSocketAddress> otherRoutes() {
        SortedMap<String, InetSocketAddress> routes = new TreeMap<>();
        routes.put("the external IP", socket(Family.IPV4.external(EXTERNAL), SERVICE_PORT));
        routes.put("the load balancer", socket(Family.IPV4.external(BALANCER), SERVICE_PORT));
        for (Family family : Family.ofCluster()) {
            routes.put(family + " pod", socket(family.among(addresses.get("remote")), PORT));
            for (String name : List.of("plain", "sticky")) {
                routes.put(
                        family + " " + name,
                        socket(family.among(addresses.get(name)), SERVICE_PORT));
            }
            routes.put(family + " NodePort on node1", socket(family.node(1), NODE_PORT));
            routes.put(
                    family + " local NodePort on node2", socket(family.node(2), LOCAL_NODE_PORT));
        }
        return routes;
    }

    @Override
    public void setEndpoints(Map<String, State> endpoints) {
        setEndpoints("moving", Family.IPV4, endpoints);
    }

    @Override
    public void setFilter(Filter filter) {
        namespace("node2").run("nft", filter.script(address("remote"))).orFail();
    }

    @Override
    public void handOver() {
        handOver.run();
    }

    @Override
    public void close() throws IOException {
        for (int node : List.of(1, 2)) {
            cluster.onNode(node, "ip route del " + Router.SUBNET + " || true");
        }
        cluster.onNode(2, "nft delete table ip operator || true");
        namespaces.values().forEach(NetworkNamespace::close);
        space.kubectl("delete services --all");
        space.close();
    }
}
