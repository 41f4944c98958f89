package weave.tools.flows.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.peer.PeerName;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Node;
import weave.core.policy.Protocol;
import weave.core.policy.Service;
import weave.core.policy.Workload.NamedPort;
import weave.gossip.ipam.Cidr;
import weave.tools.flows.model.FlowEnd;
import weave.tools.workload.registry.Workload;

class NetworkDirectoryTest {
    private static final Map<String, String> LABELS = Map.of("app", "web");
    private static final List<NamedPort> PORTS = List.of(new NamedPort("http", Protocol.TCP, 80));

    private List<Node> hosts =
            List.of(node("far", "192.0.2.2", false), node("own", "192.0.2.1", true));
    private final NetworkDirectory directory =
            new NetworkDirectory(_ -> "own", () -> hosts, Optional.of(new FixedCluster()));

    private static final class FixedCluster implements ClusterMetadata {
        @Override
        public Optional<ClusterMetadata.Pod> pod(String namespace, String name) {
            var pod = new weave.core.policy.Workload(namespace, name, LABELS, List.of(), PORTS);
            return Optional.of(
                            new ClusterMetadata.Pod(
                                    pod, new ClusterMetadata.Owner("Deployment", "web"), "node"))
                    .filter(_ -> name.equals("web-1"));
        }

        @Override
        public Map<String, Map<String, String>> namespaces() {
            return Map.of("shop", LABELS);
        }

        @Override
        public List<Service> services() {
            return List.of(
                    service("external", address("10.96.0.9"), Service.Kind.EXTERNAL),
                    service("internal", address("10.96.0.9"), Service.Kind.CLUSTER_IP),
                    service("node-port", AddressPrefix.IPV4, Service.Kind.NODE_PORT));
        }
    }

    private static Service service(String name, AddressPrefix address, Service.Kind kind) {
        return new Service(address, Protocol.TCP, 80, List.of(), name, kind, false);
    }

    private static AddressPrefix address(String text) {
        return AddressPrefix.parse(text).orElseThrow();
    }

    private static Node node(String name, String address, boolean isLocal) {
        return new Node(
                name,
                List.of(address(address)),
                List.of(),
                OptionalLong.empty(),
                List.of(address("172.17.0.1")),
                isLocal);
    }

    private FlowEnd describe(String namespace, String name, Map<String, String> labels) {
        var own =
                new Workload.Interface(
                        Workload.Source.CNI, 1, 0, List.of(Cidr.parse("10.32.0.7/12")));
        return directory.describe(
                new Workload(
                        "a".repeat(64),
                        Optional.of(new PeerName(1)),
                        namespace,
                        name,
                        labels,
                        List.of(own),
                        Optional.empty()));
    }

    @ParameterizedTest
    @CsvSource({
        "com.docker.compose.project, com.docker.compose.service, web, shop/web",
        "io.podman.compose.project, io.podman.compose.service, web, shop/web",
        "com.docker.stack.namespace, com.docker.swarm.service.name, shop_web, shop/web",
        "other, com.docker.swarm.service.name, shop_web, shop_web",
        "other, app, web, one"
    })
    void shouldGroupAContainerWhenItsLabelsNameAService(
            String projectKey, String serviceKey, String service, String expected) {
        assertEquals(
                expected,
                describe("", "one", Map.of(projectKey, "shop", serviceKey, service))
                        .workloadName());
    }

    @Test
    void shouldAddOwnerAndDetailsWhenThePodIsListed() {
        assertEquals(
                new FlowEnd(
                        FlowEnd.Kind.POD,
                        "shop",
                        "web",
                        "Deployment",
                        "web-1",
                        "own",
                        List.of("10.32.0.7"),
                        LABELS,
                        PORTS),
                describe("shop", "web-1", Map.of()));
        assertEquals(Set.of("default", "shop"), directory.namespaces().keySet());
    }

    @Test
    void shouldFallBackToNameOrIdWhenNothingElseIsKnown() {
        assertEquals("shop/web-2", describe("shop", "web-2", Map.of()).workloadName());
        assertEquals("a".repeat(12), describe("", "", Map.of()).workloadName());
    }

    @Test
    void shouldPreferThisHostWhenAnAddressIsShared() {
        assertEquals(Optional.of("own"), directory.hostAt(address("172.17.0.1")));
        hosts = List.of(hosts.getFirst());
        assertEquals(Optional.of("far"), directory.hostAt(address("172.17.0.1")));
    }

    @ParameterizedTest
    @CsvSource({
        "10.96.0.9, 80, internal",
        "10.96.0.9, 81, ''",
        "192.0.2.2, 80, node-port",
        "192.0.2.3, 80, ''"
    })
    void shouldFindAServiceWhenAddressAndPortMatch(String address, int port, String expected) {
        assertEquals(
                expected,
                directory
                        .serviceAt(address(address), Protocol.TCP, port)
                        .map(Service::name)
                        .orElse(""));
    }
}
