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
        if (pod == null) {
            pod = space.pod("marker");
        }
        cluster.applyOnServer(objects(space.name(), ++port));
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
