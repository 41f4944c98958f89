package weave.tools.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.tools.cluster.Scenario.Exposure;
import weave.tools.cluster.Scenario.Host;
import weave.tools.cluster.Scenario.Node;
import weave.tools.cluster.Scenario.Outside;
import weave.tools.cluster.Scenario.Pod;
import weave.tools.cluster.Scenario.Service;

/** Takes the cluster from one scenario to the next, and runs servers on all its hosts. */
final class Deployment implements AutoCloseable {
    private static final List<String> ROUTED_RANGES =
            List.of(Scenario.POD_RANGE, Scenario.SERVICE_RANGE, Scenario.EXTERNAL_RANGE);

    private final Cluster cluster;
    private final ProbeServers servers;
    private final List<Workspace> spaces = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final Map<String, NetworkNamespace> namespaces = new HashMap<>();
    private List<Pod> pods = List.of();
    private List<Service> services = List.of();
    private List<PolicyModel.Policy> policies = List.of();

    Deployment(Cluster cluster, ProbeServers servers, String hint) throws Exception {
        this.cluster = cluster;
        this.servers = servers;
        spaces.add(new Workspace(cluster, hint + "-a"));
        spaces.add(new Workspace(cluster, hint + "-b"));
        serve(Outside.HOST, "outside", List.of(Scenario.HOST_PORT));
        for (int number : Cluster.NODES) {
            String bridge = cluster.onNode(number, "ip -4 -brief address show weave");
            Node node =
                    new Node(
                            "node" + number,
                            Cluster.nodeAddress(number),
                            bridge.replaceAll("(?s).*?([0-9.]+)/.*", "$1"));
            nodes.add(node);
            serve(node, node.name(), List.of(Scenario.HOST_PORT));
        }
    }

    List<String> namespaceNames() {
        return spaces.stream().map(Workspace::name).toList();
    }

    List<Node> nodes() {
        return List.copyOf(nodes);
    }

    NetworkNamespace networkNamespace(Host host) {
        return namespaces.get(host.name());
    }

    /** Applies all but the policies, and returns the scenario with its addresses. */
    Scenario applyWorkloads(Scenario desired) throws Exception {
        for (Pod pod : missing(pods, desired.pods(), Pod::name)) {
            servers.stop(pod.address());
            namespaces.remove(pod.name()).close();
            delete(pod.namespace(), "pod/" + pod.name());
        }
        for (Service service : missing(services, desired.services(), Service::name)) {
            delete(service.namespace(), "service/" + service.name());
        }
        cluster.applyOnServer(Manifests.workloads(desired));
        missing(desired.services(), services, Service::name).forEach(this::assignLoadBalancer);
        for (String range : ROUTED_RANGES) {
            String gateway = desired.gateway().address();
            networkNamespace(Outside.HOST).ip("route replace " + range + " via " + gateway);
        }
        Scenario actual = awaitSettled(desired);
        for (Pod pod : missing(actual.pods(), pods, Pod::name)) {
            serve(pod, pod.namespace() + "/" + pod.name(), Scenario.POD_PORTS);
        }
        pods = actual.pods();
        services = actual.services();
        return actual;
    }

    void applyPolicies(Scenario scenario) {
        cluster.applyOnServer(Manifests.policies(scenario));
        missing(policies, scenario.policies(), one -> one.namespace() + "/" + one.name())
                .forEach(one -> delete(one.namespace(), "networkpolicy/" + one.name()));
        policies = scenario.policies();
    }

    private void assignLoadBalancer(Service service) {
        if (service.exposure() == Exposure.LOAD_BALANCER) {
            String status = Manifests.loadBalancerStatus(service.externalAddress().orElseThrow());
            cluster.kubectl(
                    "-n %s patch service/%s --subresource=status -p %s"
                            .formatted(service.namespace(), service.name(), status));
        }
    }

    private Scenario awaitSettled(Scenario desired) {
        AtomicReference<Optional<Scenario>> settled = new AtomicReference<>();
        Await.until(
                () -> "pods and endpoints:\n" + cluster.kubectl("get pods,endpointslices -A"),
                Endpoint.SOON,
                () -> {
                    settled.set(new ApiSnapshot(cluster, desired).settled());
                    return settled.get().isPresent();
                });
        return settled.get().orElseThrow();
    }

    private void serve(Host host, String where, List<Integer> ports) throws Exception {
        namespaces.put(host.name(), cluster.namespace(where));
        servers.start(networkNamespace(host), host.address(), ports);
    }

    private void delete(String namespace, String object) {
        cluster.kubectl("-n " + namespace + " delete --wait=false " + object);
    }

    /** The elements of the first list whose keys the second one lacks. */
    private static <T> List<T> missing(List<T> all, List<T> others, Function<T, String> key) {
        var keys = others.stream().map(key).collect(Collectors.toSet());
        return all.stream().filter(one -> !keys.contains(key.apply(one))).toList();
    }

    @Override
    public void close() throws IOException {
        for (String range : ROUTED_RANGES) {
            networkNamespace(Outside.HOST).ip("route flush " + range);
        }
        namespaces.values().forEach(NetworkNamespace::close);
        for (Workspace space : spaces) {
            space.kubectl("delete pods,services --all --wait=false");
        }
        for (Workspace space : spaces) {
            space.close();
        }
    }
}
