package weave.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import weave.core.policy.Service.Backend;
import weave.core.policy.Service.Kind;
import weave.core.policy.Service.State;

/** Examples of how the compiler treats nodes and services. */
class NetworkCompilerTest {
    private static final Workload CLIENT = workload("client", ip("10.32.0.5"));
    private static final Workload WEB = workload("web", ip("10.44.0.2"));
    private static final Workload DB = workload("db", ip("10.44.0.3"));
    private static final List<Node> NODES =
            List.of(
                    node("here", "192.0.2.11", "10.32.0.1"),
                    node("there", "192.0.2.12", "10.44.0.0"));
    private static final PolicyRule ANYTHING = new PolicyRule(List.of(), List.of());

    private static AddressPrefix ip(String text) {
        return AddressPrefix.parse(text).orElseThrow();
    }

    private static Workload workload(String app, AddressPrefix address) {
        return new Workload("default", app, Map.of("app", app), List.of(address), List.of());
    }

    private static Node node(String name, String address, String bridge) {
        boolean isLocal = name.equals("here");
        return new Node(
                name,
                List.of(ip(address)),
                List.of(ip(bridge)),
                OptionalLong.empty(),
                isLocal ? List.of(ip(address), ip(bridge), ip("172.17.0.1")) : List.of(),
                isLocal);
    }

    private static Selector app(String app) {
        return new Selector(Map.of("app", app), List.of(), List.of(), List.of());
    }

    private static PolicyRule to(String app) {
        return new PolicyRule(List.of(new Peer.Workloads(app(app), Optional.empty())), List.of());
    }

    private static PolicyRule block(String cidr, String... except) {
        List<AddressPrefix> holes = Arrays.stream(except).map(NetworkCompilerTest::ip).toList();
        return new PolicyRule(List.of(new Peer.Block(ip(cidr), holes)), List.of());
    }

    private static NamespacePolicy policy(String app, PolicyRule rule) {
        return new NamespacePolicy(
                "default",
                app,
                app(app),
                Set.of(Direction.values()),
                Map.of(Direction.INGRESS, List.of(rule), Direction.EGRESS, List.of(rule)));
    }

    private static Service service(String address, int port, Backend... backends) {
        Kind kind = ip(address).isSingle() ? Kind.EXTERNAL : Kind.NODE_PORT;
        return new Service(ip(address), Protocol.TCP, port, List.of(backends), "", kind, false);
    }

    private static Backend backend(String address, State state) {
        return new Backend(ip(address), 8080, state, "");
    }

    private static Network network(boolean isEgressToNodeAllowed, Service... services) {
        return new Network(
                List.of(CLIENT, WEB, DB), NODES, List.of(services), isEgressToNodeAllowed);
    }

    private static PortSet allowed(
            PolicyRule rule, Network network, Direction direction, String address) {
        Policies policies =
                new Policies(List.of(), List.of(policy("client", rule)), List.of(), Map.of());
        PolicyTables tables = PolicyCompiler.compile(policies, List.of(CLIENT), network);
        PolicyTables.Sides sides = tables.containers().get(CLIENT);
        int side = direction == Direction.EGRESS ? sides.egress() : sides.ingress();
        return new TableLookup(tables).allowed(side, ip(address));
    }

    private static PortSet egress(PolicyRule rule, Network network, String address) {
        return allowed(rule, network, Direction.EGRESS, address);
    }

    private static PortSet tcp(int port) {
        return PortSet.of(Protocol.TCP, port, port);
    }

    @Test
    void shouldEvaluateOtherPortsAsUsualWhenAnAddressHasAFrontend() {
        Backend web = backend("10.44.0.2", State.READY);
        Network network =
                network(false, service("192.0.2.12", 80, web), service("10.44.0.3", 80, web));

        assertEquals(
                PortSet.ALL.minus(tcp(80)), egress(block("192.0.2.0/24"), network, "192.0.2.12"));
        assertEquals(PortSet.ALL, egress(to("db"), network, "10.44.0.3"), "a workload's address");
        assertEquals(PortSet.NONE, egress(to("web"), network, "10.44.0.3"));
        assertEquals(
                PortSet.ALL,
                allowed(block("192.0.2.0/24"), network, Direction.INGRESS, "192.0.2.12"));
    }

    @Test
    void shouldMatchAnOutsiderOnlyWhenThePolicyIsNotTheClusters() {
        Workload outsider = workload("web", ip("10.44.0.9")).asOutsider(true);
        Network network = new Network(List.of(CLIENT, outsider, WEB), NODES, List.of(), false);
        PolicyRule ofCluster =
                new PolicyRule(
                        List.of(new Peer.Workloads(app("web"), Optional.empty(), true)), List.of());

        for (Direction direction : Direction.values()) {
            assertEquals(PortSet.NONE, allowed(ofCluster, network, direction, "10.44.0.9"));
            assertEquals(PortSet.ALL, allowed(ofCluster, network, direction, "10.44.0.2"));
            assertEquals(PortSet.ALL, allowed(to("web"), network, direction, "10.44.0.9"));
        }
    }

    @Test
    void shouldAllowAServiceWithoutEndpointsWhenEverythingIsAllowed() {
        Network network = network(false, service("10.96.0.9", 80));

        assertEquals(PortSet.ALL, egress(ANYTHING, network, "10.96.0.9"));
        assertEquals(PortSet.NONE, egress(to("web"), network, "10.96.0.9"));
    }

    @Test
    void shouldDecideByBackendsWhenANodePortIsOnThisNode() {
        Service nodePort = service("0.0.0.0/0", 30_080, backend("10.44.0.2", State.READY));
        for (String own : List.of("192.0.2.11", "10.32.0.1", "172.17.0.1")) {
            assertEquals(tcp(30_080), egress(to("web"), network(false, nodePort), own));
            assertEquals(PortSet.NONE, egress(to("db"), network(false, nodePort), own));
            assertEquals(
                    PortSet.ALL.minus(tcp(30_080)), egress(to("db"), network(true, nodePort), own));
        }
        assertEquals(PortSet.NONE, egress(to("web"), network(true, nodePort), "192.0.2.12"));
        assertEquals(
                PortSet.NONE, allowed(to("web"), network(true), Direction.INGRESS, "10.32.0.1"));
    }

    @Test
    void shouldCountAnUnreadyBackendUnlessNewConnectionsWouldReachAForbiddenOne() {
        Backend unready = backend("198.51.100.1", State.UNREADY);
        Network network =
                network(
                        false,
                        service("10.96.0.9", 80, unready),
                        service("10.96.0.9", 81, unready, backend("10.44.0.2", State.READY)),
                        service("10.96.0.9", 82, unready, backend("198.51.100.2", State.READY)));

        assertEquals(tcp(80).plus(tcp(81)), egress(block("198.51.100.1"), network, "10.96.0.9"));
    }

    @Test
    void shouldMatchABridgeAddressWhenABlockContainsItsNode() {
        Network network = network(false);
        for (Direction direction : Direction.values()) {
            Map.of(
                            block("192.0.2.0/24"), PortSet.ALL,
                            block("0.0.0.0/0", "10.32.0.0/12"), PortSet.ALL,
                            block("0.0.0.0/0", "192.0.2.0/24"), PortSet.ALL,
                            block("192.0.2.0/24", "192.0.2.12/32"), PortSet.NONE,
                            block("0.0.0.0/0", "10.44.0.0/32"), PortSet.NONE,
                            block("0.0.0.0/0", "10.32.0.0/12", "192.0.2.0/24"), PortSet.NONE)
                    .forEach((rule, expected) ->
                            assertEquals(
                                    expected,
                                    allowed(rule, network, direction, "10.44.0.0"),
                                    rule.toString()));
        }
    }

    @Test
    void shouldNotTreatAnAddressAsANodesWhenAContainerHasIt() {
        List<Workload> all =
                List.of(CLIENT, workload("a", ip("10.44.0.0")), workload("b", ip("172.17.0.1")));
        Network network = new Network(all, NODES, List.of(), true);

        assertEquals(
                PortSet.NONE,
                allowed(block("192.0.2.0/24"), network, Direction.INGRESS, "10.44.0.0"));
        assertEquals(PortSet.NONE, egress(to("web"), network, "172.17.0.1"));
    }

    @Test
    void shouldNeedFewRowsWhenThereAreThousandsOfServices() {
        List<Workload> all = new ArrayList<>();
        List<Service> services = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            AddressPrefix pod = AddressPrefix.ofIpv4(0x0A21_0000 + i);
            all.add(workload("app" + i, pod));
            List<Backend> backends = List.of(new Backend(pod, 1_024 + i));
            services.add(
                    new Service(AddressPrefix.ofIpv4(0x0A60_0000 + i), Protocol.TCP, 80, backends));
        }
        List<NamespacePolicy> policies = new ArrayList<>();
        for (int i = 0; i < 110; i++) {
            policies.add(
                    policy("app" + i, i % 2 == 0 ? to("app" + (i + 1)) : block("10.32.0.0/12")));
        }

        PolicyTables tables =
                PolicyCompiler.compile(
                        new Policies(List.of(), policies, List.of(), Map.of()),
                        all.subList(0, 110),
                        new Network(all, NODES, services, true));

        assertTrue(tables.rows().size() < 20_000, tables.rows().size() + " rows");
        int side = tables.containers().get(all.getFirst()).egress();
        assertEquals(tcp(80), new TableLookup(tables).allowed(side, ip("10.96.0.1")));
        assertEquals(PortSet.NONE, new TableLookup(tables).allowed(side, ip("10.96.0.2")));
    }
}
