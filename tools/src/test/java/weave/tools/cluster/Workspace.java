package weave.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;

/** A Kubernetes namespace of one test class, with its pods and services. */
final class Workspace implements AutoCloseable {
    private final Cluster cluster;
    private final String name;
    private final List<Endpoint> endpoints = new ArrayList<>();
    private Family family = Family.primary();

    Workspace(Cluster cluster, String hint) {
        this.cluster = cluster;
        this.name = hint + "-" + ProcessHandle.current().pid();
        cluster.kubectl("create namespace " + name);
        Await.until(
                "the namespace has its service account",
                Endpoint.SOON,
                () -> cluster.tryKubectl("-n " + name + " get serviceaccount default").exit() == 0);
    }

    String name() {
        return name;
    }

    /** Selects the family in which all its endpoints and services give their addresses. */
    void use(Family selected) {
        family = selected;
    }

    String nodeAddress(int node) {
        return family.node(node);
    }

    Supplier<String> clusterIp(String service) {
        return addresses("service/" + service, "{.spec.clusterIPs[*]}");
    }

    private Supplier<String> addresses(String object, String path) {
        List<String> all = List.of(kubectl("get " + object + " -o jsonpath=" + path).split(" "));
        return () -> {
            String address = family.among(all);
            assertFalse(address.isEmpty(), object + " has only " + all);
            return address;
        };
    }

    String kubectl(String arguments) {
        return cluster.kubectl("-n " + name + " " + arguments);
    }

    NetworkNamespace.Result tryKubectl(String arguments) {
        return cluster.tryKubectl("-n " + name + " " + arguments);
    }

    void apply(String manifest) {
        cluster.apply(name, manifest);
    }

    /**
     * Creates a pod with the label {@code app=<pod>}, without waiting for it.
     *
     * @param ports the container's {@code ports}, in YAML
     */
    void createPod(String pod, int node, String ports) {
        apply(
                """
                apiVersion: v1
                kind: Pod
                metadata: {name: %1$s, labels: {app: %1$s}}
                spec:
                  nodeName: node%2$d
                  terminationGracePeriodSeconds: 1
                  containers: [{name: main, image: "%3$s", ports: [%4$s]}]
                """
                        .formatted(pod, node, Cluster.IMAGE, ports));
    }

    /** Waits until the pod is ready, and starts its server. */
    Endpoint pod(String pod) {
        kubectl("wait --for=condition=Ready --timeout=180s pod/" + pod);
        Supplier<String> address = addresses("pod/" + pod, "{.status.podIPs[*].ip}");
        Endpoint endpoint = endpoint(pod, address, name + "/" + pod);
        endpoint.serve();
        return endpoint;
    }

    Endpoint node(int node) {
        return endpoint("node" + node, () -> nodeAddress(node), "node" + node);
    }

    Endpoint outside() {
        return endpoint("outside", () -> family.outside(), "outside");
    }

    private Endpoint endpoint(String label, Supplier<String> address, String where) {
        Endpoint endpoint = new Endpoint(label, address, cluster.namespace(where));
        endpoints.add(endpoint);
        return endpoint;
    }

    /** A service's cluster IP, and the node port of its TCP port. */
    record Service(Supplier<String> clusterIp, int nodePort) {
        String address() {
            return clusterIp.get();
        }
    }

    /**
     * Creates a NodePort service for the pods with the label {@code app=<app>}.
     *
     * @param trafficPolicy its {@code externalTrafficPolicy}
     */
    Service createService(String service, String app, String trafficPolicy) {
        apply(
                """
                apiVersion: v1
                kind: Service
                metadata: {name: %s}
                spec:
                  type: NodePort
                  ipFamilyPolicy: PreferDualStack
                  externalTrafficPolicy: %s
                  selector: {app: %s}
                  ports: [{name: tcp, port: %d}, {name: udp, port: %d, protocol: UDP}]
                """
                        .formatted(
                                service, trafficPolicy, app, Endpoint.TCP_PORT, Endpoint.UDP_PORT));
        String nodePort =
                kubectl("get service " + service + " -o jsonpath={.spec.ports[0].nodePort}");
        return new Service(clusterIp(service), Integer.parseInt(nodePort));
    }

    /** Returns when the pods are gone, so that the next test finds their host ports free. */
    @Override
    public void close() throws IOException {
        for (Endpoint endpoint : endpoints) {
            endpoint.close();
        }
        kubectl("delete pods --all --timeout=180s");
        cluster.kubectl("delete namespace --wait=false " + name);
    }
}
