package weave.tools.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.function.Supplier;
import weave.testkit.Await;
import weave.tools.cluster.Scenario.Transport;

/**
 * Waits until weaved and kube-proxy on every node have applied all earlier changes.
 *
 * <p>Each watch delivers its events in order. So the marker changes one more namespace, pod,
 * policy, service and endpoint slice, such that a connection to a new port is allowed only once all
 * five have arrived.
 */
final class SyncMarker implements AutoCloseable {
    private static final int FIRST_PORT = 1000;
    private static final int CONNECT_TIMEOUT_MILLIS = 200;

    private final Cluster cluster;
    private final Daemons daemons;
    private final Workspace space;
    private final List<Endpoint> nodes;
    private Endpoint pod;
    private Supplier<String> serviceAddress;
    private int port = FIRST_PORT;

    SyncMarker(Cluster cluster, Daemons daemons, String hint) {
        this.cluster = cluster;
        this.daemons = daemons;
        space = new Workspace(cluster, hint + "-marker");
        space.createPod("marker", 1, "");
        nodes = Cluster.NODES.stream().map(space::node).toList();
    }

    void await() throws Exception {
        await("");
    }

    private void await(String moreObjects) throws Exception {
        if (pod == null) {
            pod = space.pod("marker");
        }
        cluster.applyOnServer(objects(space.name(), ++port) + moreObjects);
        space.kubectl("label --overwrite pod marker mark=" + port);
        if (serviceAddress == null) {
            serviceAddress = space.clusterIp("marker");
        }
        try (ServerSocket _ = pod.namespace().call(() -> new ServerSocket(port))) {
            for (Family family : Family.ofCluster()) {
                space.use(family);
                nodes.forEach(this::awaitCurrent);
            }
        }
    }

    /** Also waits for ClusterNetworkPolicies and the labels of nodes, in the same way. */
    void awaitWithTiers() throws Exception {
        String name = "marker-" + (port + 1);
        String spec =
                """
                tier: Admin
                priority: 0
                subject: {namespaces: {matchLabels: {kubernetes.io/metadata.name: %s}}}
                egress:
                - action: Accept
                  to: [{nodes: {matchLabels: {mark: %s}}}]
                  protocols: [{udp: {destinationPort: {number: %d}}}]
                """
                        .formatted(space.name(), name, port + 1);
        cluster.kubectl("label --overwrite node node1 mark=" + name);
        await(TieredPolicies.yaml("marker", spec));
        for (Endpoint node : nodes) {
            Supplier<Explanation> toNode =
                    () ->
                            daemons.explain(
                                    node.name(),
                                    pod.address(),
                                    space.nodeAddress(1),
                                    Transport.UDP,
                                    port);
            Await.until(
                    () -> "the tiers on " + node.name() + " are current: " + toNode.get(),
                    Endpoint.SOON,
                    () -> toNode.get().passes());
        }
    }

    private void awaitCurrent(Endpoint node) {
        Await.until(
                () -> "weaved on " + node.name() + " is current: " + explain(node),
                Endpoint.SOON,
                () -> explain(node).passes());
        Await.until(
                "kube-proxy on " + node.name() + " is current",
                Endpoint.SOON,
                () -> connects(node));
    }

    private Explanation explain(Endpoint node) {
        return daemons.explain(
                node.name(), pod.address(), serviceAddress.get(), Transport.TCP, port);
    }

    private boolean connects(Endpoint node) {
        try {
            return node.namespace()
                    .call(() -> {
                        try (Socket socket = new Socket()) {
                            InetSocketAddress to =
                                    new InetSocketAddress(serviceAddress.get(), port);
                            socket.connect(to, CONNECT_TIMEOUT_MILLIS);
                            return true;
                        }
                    });
        } catch (Exception _) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        cluster.kubectl("label node node1 mark-");
        space.close();
    }

    private static String objects(String namespace, int mark) {
        return """
        apiVersion: v1
        kind: Namespace
        metadata: {name: %1$s, labels: {mark: "%2$d"}}
        ---
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {namespace: %1$s, name: marker}
        spec:
          podSelector: {}
          policyTypes: [Egress]
          egress:
          - to:
            - podSelector: {matchLabels: {mark: "%2$d"}}
              namespaceSelector: {matchLabels: {mark: "%2$d"}}
            ports: [{port: %2$d}]
        ---
        apiVersion: v1
        kind: Service
        metadata: {namespace: %1$s, name: marker}
        spec:
          ipFamilyPolicy: PreferDualStack
          selector: {app: marker}
          ports: [{name: "p%2$d", port: %2$d}]
        """
                .formatted(namespace, mark);
    }
}
