package weave.tools.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    private final Cluster cluster;
    private final ProbeServers servers;
    private final List<Workspace> spaces = new ArrayList<>();
    private final Map<Family, List<Node>> nodes = new EnumMap<>(Family.class);
    private final Map<String, NetworkNamespace> namespaces = new HashMap<>();

    /** Each pod once for each family. */
    private List<Pod> pods = List.of();

    private List<Service> services = List.of();
    private List<PolicyModel.Policy> policies = List.of();
    private List<TierModel.Policy> tiered = List.of();

    Deployment(Cluster cluster, ProbeServers servers, String hint) throws Exception {
        this.cluster = cluster;
        this.servers = servers;
        spaces.add(new Workspace(cluster, hint + "-a"));
        spaces.add(new Workspace(cluster, hint + "-b"));
        for (Family family : Family.ofCluster()) {
            serve(Outside.in(family), "outside", List.of(Scenario.HOST_PORT));
            nodes.put(family, Cluster.NODES.stream().map(number -> node(number, family)).toList());
            for (Node node : nodes.get(family)) {
                serve(node, node.name(), List.of(Scenario.HOST_PORT));
            }
        }
    }

    private Node node(int number, Family family) {
        String bridge =
                cluster.onNode(
                        number,
                        "ip "
                                + family.choose("-4", "-6")
                                + " -brief address show weave scope global");
        return new Node(
                "node" + number,
                family.node(number),
                bridge.replaceAll("(?s).*?([0-9a-f.:]+)/.*", "$1"));
    }

    List<String> namespaceNames() {
        return spaces.stream().map(Workspace::name).toList();
    }

    List<Node> nodes() {
        return nodes.get(Family.primary());
    }

    NetworkNamespace networkNamespace(Host host) {
        return namespaces.get(host.name());
    }

    /** Applies all but the policies, and returns the scenario with its addresses in each family. */
    List<Scenario> applyWorkloads(Scenario desired) throws Exception {
        for (Pod pod : missing(pods, desired.pods(), Pod::name)) {
            servers.stop(pod.address());
            if (Family.of(pod.address()) == Family.primary()) {
                namespaces.remove(pod.name()).close();
                delete(pod.namespace(), "pod/" + pod.name());
            }
        }
        for (Service service : missing(services, desired.services(), Service::name)) {
            delete(service.namespace(), "service/" + service.name());
        }
        cluster.applyOnServer(Manifests.workloads(desired));
        missing(desired.services(), services, Service::name).forEach(this::assignLoadBalancer);
        List<Scenario> actual = awaitSettled(desired);
        actual.forEach(one -> route("replace", one.family(), " via " + one.gateway().address()));
        List<Pod> running = actual.stream().flatMap(one -> one.pods().stream()).toList();
        for (Pod pod : missing(running, pods, Pod::name)) {
            serve(pod, pod.namespace() + "/" + pod.name(), Scenario.POD_PORTS);
        }
        pods = running;
        services = actual.getFirst().services();
        return actual;
    }

    /** Changes the outside's routes into the cluster. */
    private void route(String verb, Family family, String nextHop) {
        for (String range :
                List.of(family.podRange(), family.serviceRange(), family.externalRange())) {
            networkNamespace(Outside.in(family))
                    .ip(family.choose("-4", "-6") + " route " + verb + " " + range + nextHop);
        }
    }

    void applyPolicies(Scenario scenario) {
        cluster.applyOnServer(Manifests.policies(scenario));
        missing(policies, scenario.policies(), one -> one.namespace() + "/" + one.name())
                .forEach(one -> delete(one.namespace(), "networkpolicy/" + one.name()));
        policies = scenario.policies();
        missing(tiered, scenario.tiers().policies(), TierModel.Policy::name)
                .forEach(one -> delete("default", "clusternetworkpolicy/" + one.name()));
        tiered = scenario.tiers().policies();
    }

    private void assignLoadBalancer(Service service) {
        if (service.exposure() == Exposure.LOAD_BALANCER) {
            String status = Manifests.loadBalancerStatus(service.externalAddresses());
            cluster.kubectl(
                    "-n %s patch service/%s --subresource=status -p %s"
                            .formatted(service.namespace(), service.name(), status));
        }
    }

    private List<Scenario> awaitSettled(Scenario desired) {
        AtomicReference<List<Scenario>> settled = new AtomicReference<>();
        Await.until(
                () -> "pods and endpoints:\n" + cluster.kubectl("get pods,endpointslices -A"),
                Endpoint.SOON,
                () -> {
                    String list = cluster.kubectl("get pods,services,endpointslices -A -o json");
                    settled.set(
                            Family.ofCluster().stream()
                                    .map(family -> desired.on(nodes.get(family)))
                                    .flatMap(one -> new ApiSnapshot(list, one).settled().stream())
                                    .toList());
                    return settled.get().size() == nodes.size();
                });
        return settled.get();
    }

    private void serve(Host host, String where, List<Integer> ports) throws Exception {
        namespaces.computeIfAbsent(host.name(), _ -> cluster.namespace(where));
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
        Family.ofCluster().forEach(family -> route("flush", family, ""));
        cluster.kubectl("label nodes --all " + RandomPolicies.RACK + "-");
        namespaces.values().forEach(NetworkNamespace::close);
        for (Workspace space : spaces) {
            space.kubectl("delete pods,services --all --wait=false");
        }
        for (Workspace space : spaces) {
            space.close();
        }
    }
}
