package weave.tools.policy.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Network;
import weave.core.policy.Node;
import weave.core.policy.Policies;
import weave.core.policy.PolicyCompiler;
import weave.core.policy.PolicyTables;
import weave.core.policy.PolicyTables.Sides;
import weave.core.policy.Protocol;
import weave.core.policy.Service;
import weave.core.policy.Service.Backend;
import weave.core.policy.Service.Kind;
import weave.core.policy.TieredPolicy;
import weave.core.policy.Workload;
import weave.tools.policy.Texts;
import weave.tools.policy.file.PolicyException;
import weave.tools.policy.source.LocalEndpoint;
import weave.tools.policy.source.NodeSource;

/** {@code explain} with nodes and services, on node1, which runs client and near. */
class ServiceExplainerTest {
    private static final Workload CLIENT = Texts.workload("shop", "client", "10.32.0.5");
    private static final Workload NEAR = Texts.workload("shop", "near", "10.32.0.6");
    private static final Workload FAR = Texts.workload("shop", "far", "10.44.0.2");
    private static final Workload HOOK = Texts.workload("shop", "hook", "10.44.0.3");
    private static final String FROM_CLIENT =
            "ingress: [{from: [{podSelector: {matchLabels: {app: client}}}]}]";

    private boolean isEgressToNodeAllowed;
    private boolean areTablesClosed;
    private List<TieredPolicy> tiered = List.of();

    private static AddressPrefix ip(String text) {
        return AddressPrefix.parse(text).orElseThrow();
    }

    private static Node node(int number, String bridge) {
        List<AddressPrefix> address = List.of(ip("192.0.2.1" + number));
        return new Node(
                "node" + number,
                address,
                bridge.isEmpty() ? List.of() : List.of(ip(bridge)),
                OptionalLong.empty(),
                number == 1 ? List.of(address.getFirst(), ip("10.96.0.8")) : List.of(),
                number == 1);
    }

    private static Backend backend(String address, String node) {
        return new Backend(ip(address), 8080, Service.State.READY, node);
    }

    /** A ClusterIP and a NodePort, which both end in the number. */
    private static List<Service> service(String name, int number, Backend... all) {
        List<Backend> backends = List.of(all);
        String full = "shop/" + name;
        AddressPrefix address = ip("10.96.0." + number);
        return List.of(
                new Service(address, Protocol.TCP, 80, backends, full, Kind.CLUSTER_IP, false),
                new Service(
                        AddressPrefix.IPV4,
                        Protocol.TCP,
                        30_000 + number,
                        backends,
                        full,
                        Kind.NODE_PORT,
                        name.equals("local")));
    }

    private static String policy(String app, String rules) {
        return Texts.file(
                "shop", app, "{podSelector: {matchLabels: {app: " + app + "}}, " + rules + "}");
    }

    private PolicyState state() {
        Policies policies =
                Policies.of(
                        tiered,
                        Texts.policies(
                                policy(
                                        "client",
                                        FROM_CLIENT
                                                + ", egress: [{to: [{podSelector: {}}]}, {to:"
                                                + " [{ipBlock: {cidr: 192.0.2.12/32}}]}]"),
                                policy("near", FROM_CLIENT),
                                policy("far", FROM_CLIENT),
                                policy(
                                        "hook",
                                        "ingress: [{from: [{ipBlock: {cidr: 192.0.2.0/24}}]}]")),
                        Map.of("shop", Map.of("kubernetes.io/metadata.name", "shop")));
        List<Service> services = new ArrayList<>();
        Backend near = backend("10.32.0.6", "node1");
        Backend hook = backend("10.44.0.3", "node2");
        services.addAll(service("web", 1, near, backend("10.44.0.2", "node2")));
        services.addAll(service("hooks", 2, hook));
        services.addAll(service("empty", 3));
        services.addAll(service("self", 4, backend("10.32.0.5", "node1")));
        services.addAll(service("local", 5, near, hook));
        services.addAll(service("outside", 6, backend("198.51.100.1", "")));
        services.addAll(service("mixed", 7, near, backend("198.51.100.1", "")));
        services.addAll(service("cached", 8, near));
        List<Workload> all = List.of(CLIENT, NEAR, FAR, HOOK);
        List<Node> nodes =
                Stream.of(node(1, "10.32.0.1"), node(2, "10.44.0.0"), node(3, ""))
                        .map(NodeSource::withHostnameLabel)
                        .toList();
        Network network = new Network(all, nodes, services, isEgressToNodeAllowed);
        Map<Integer, Workload> local = Map.of(7, CLIENT, 8, NEAR);
        PolicyTables tables = PolicyCompiler.compile(policies, local.values(), network);
        Map<Integer, Sides> subjects = new HashMap<>();
        local.forEach((port, one) -> subjects.put(port, tables.containers().get(one)));
        subjects.put(9, new Sides(PolicyTables.CLOSED, PolicyTables.OPEN));
        return new PolicyState(
                policies,
                local,
                all,
                List.of(),
                List.of(new LocalEndpoint(9, "id", "shop/new", List.of(ip("10.32.0.9")))),
                areTablesClosed ? Optional.of("the tables are full") : Optional.empty(),
                1,
                new PolicyState.Enforced(
                        network, areTablesClosed ? tables.closed() : tables, subjects, true));
    }

    private String explain(String from, String to, String port) {
        return new ConnectionExplainer(state(), LearnedNames.NONE).explain(from, to, port);
    }

    @Test
    void shouldListEachBackendWhenTheDestinationIsAService() {
        assertEquals(
                """
                shop/client (10.32.0.5) -> service shop/web (192.0.2.11), TCP/30001: \
                depends on the backend
                  backend shop/near (10.32.0.6), TCP/8080: passes
                    leaves:  yes, by shop/client
                    arrives: yes, by shop/near
                  backend shop/far (10.44.0.2), TCP/8080: does not pass
                    leaves:  yes, by shop/client
                    arrives: no, as no rule in shop/far matches
                    source:  10.32.0.1 of node1
                """,
                explain("client", "node1", "30001"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "client | shop/web | 80 | passes | backend shop/far",
                "client | shop/web | '' | passes: TCP/80 | TCP/80: passes",
                "client | 10.96.0.1 | udp/80 | does not pass | leaves:  no",
                "client | shop/self | 80 | passes | arrives: yes, by shop/client",
                "client | shop/hooks | 80 | does not pass | arrives: no",
                "client | 10.32.0.1 | 30002 | passes | source:  10.32.0.1 of node1",
                "client | node2 | 30002 | passes | source:  10.44.0.0 of node2",
                "client | node2 | 30005 | passes | source:  192.0.2.11 of node1",
                "client | node3 | 30002 | does not pass | leaves:  no",
                "client | shop/empty | 80 | does not pass | they are dropped",
                "near | shop/empty | 80 | does not pass | they are rejected",
                "client | shop/outside | 80 | does not pass | leaves:  no",
                "client | shop/mixed | 80 | passes | this backend is outside the overlay",
                "client | 10.44.0.0 | 22 | passes | leaves:  yes, by shop/client",
                "client | node1 | 22 | does not pass | leaves:  no",
                "near | near | 80 | passes | stays inside the container",
                "node1 | near | 80 | passes | its own containers",
                "192.0.2.11 | near | '' | passes: every port and protocol | may arrive: every",
                "node2 | near | 80 | does not pass | arrives: no",
                "node2 | far | 81 | does not pass | it passes if the container runs on that node",
                "node1 | hook | 80 | passes | arrives: yes, by shop/hook",
                "node3 | hook | 80 | passes | no bridge address of node3",
                "node1 | shop/web | 80 | depends on the backend | its own containers",
                "203.0.113.9 | node1 | 30002 | passes | source:  10.32.0.1 of node1",
                "203.0.113.9 | node2 | 30005 | does not pass | backend shop/hook",
                "203.0.113.9 | hook | 80 | does not pass | masquerades it, it passes",
                "shop/self | near | 80 | passes | from shop/client (10.32.0.5): passes",
                "far | shop/web | 80 | does not pass | run explain there",
                "near | shop/new | 80 | does not pass | is not identified yet",
                "10.32.0.9 | 198.51.100.1 | 80 | passes | leaves:  yes"
            })
    void shouldFollowThePacketsWhenNodesAndServicesAreInvolved(
            String from, String to, String port, String outcome, String detail) {
        String text = explain(from, to, port);

        assertTrue(text.lines().findFirst().orElseThrow().endsWith(": " + outcome), text);
        assertTrue(text.contains(detail), text);
    }

    @Test
    void shouldNameTheFlagWhenEgressToTheNodeIsAllowed() {
        isEgressToNodeAllowed = true;

        assertTrue(explain("client", "node1", "22").contains("yes, as --allow-egress-to-node"));
        assertTrue(explain("client", "node1", "30006").contains("TCP/30006: does not pass"));
    }

    @Test
    void shouldTakeTheVerdictFromTheTablesWhenTheKernelRejectedThePolicies() {
        areTablesClosed = true;

        assertEquals(
                """
                shop/client (10.32.0.5) -> shop/far (10.44.0.2), TCP/80: does not pass
                  leaves:  no, as the tables are full
                  arrives: yes, by shop/far
                """,
                explain("client", "far", "80"));
    }

    @Test
    void shouldExplainTheAddressWhenTheNodeHasTheClusterIp() {
        assertEquals(
                """
                shop/client (10.32.0.5) -> 10.96.0.8, TCP/80: does not pass
                  leaves:  no, as no rule in shop/client matches
                  arrives: yes, as no policy applies to 10.96.0.8
                  note: this node has the ClusterIP; without NOTRACK rules for it, kube-proxy \
                translates it and the backend's verdict applies
                """,
                explain("client", "shop/cached", "80"));
    }

    @Test
    void shouldMentionKubeProxyWhenANameIsUnknown() {
        String message =
                assertThrows(PolicyException.class, () -> explain("client", "shop/other", "80"))
                        .getMessage();
        assertTrue(message.endsWith("only if kube-proxy serves it"), message);
    }

    @Test
    void shouldRefuseWhenThereIsNoVerdict() {
        assertEquals(
                "service shop/web has no port TCP/81",
                assertThrows(PolicyException.class, () -> explain("client", "shop/web", "81"))
                        .getMessage());
        assertThrows(PolicyException.class, () -> explain("shop/web", "near", ""));
        assertThrows(
                PolicyException.class,
                () ->
                        new ConnectionExplainer(PolicyState.NONE, LearnedNames.NONE)
                                .explain("10.0.0.1", "10.0.0.2", ""));
    }

    @Test
    void shouldWarnUntilItsRulesAreAddedWhenANodePortGetsPastAnAdminDeny() {
        String deny =
                Texts.tiered(
                        "in",
                        "Admin",
                        1,
                        "{matchLabels: {app: hook}}",
                        "ingress",
                        "Deny {namespaces: {}}");
        tiered = Texts.load(deny).tiered();

        String direct = explain("client", "hook", "8080");

        assertTrue(
                direct.contains(": does not pass")
                        && direct.contains(
                                "warning: Admin policy in, rule ingress[0] does not stop a"
                                        + " connection to service shop/hooks"),
                direct);
        assertTrue(explain("client", "192.0.2.12", "30002").contains("warning: "));
        String rules = direct.split("for the source: ", 2)[1].strip();
        String closing =
                Texts.tiered("out", "Admin", 2, "{matchLabels: {app: client}}", "egress")
                        .replace("egress: []", rules);
        tiered = Texts.load(deny + closing).tiered();
        assertFalse(explain("client", "hook", "8080").contains("warning"));
        assertTrue(explain("client", "192.0.2.12", "30002").contains("30002: does not pass"));
    }
}
