package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.hosts.KubeProxyRules.SERVICE_PORT;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Soak;

/**
 * The bypass per connection between two hosts with kube-proxy's rules, which drop packets that
 * conntrack finds invalid. Only one host has network policy; each case runs from both.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConnectionBypassCases {
    private static final String PER_CONNECTION = "Containers: past the bridge per connection";
    private static final String LOCAL_SERVICE = "10.96.0.1";
    private static final String REMOTE_SERVICE = "10.96.0.2";
    private static final String OWN_SERVICE = "10.96.0.3";

    @RegisterExtension final Lab lab = new Lab();

    final List<Node> nodes = new ArrayList<>();

    private final String datapath;
    private final String overlay;
    private final List<AutoCloseable> open = new ArrayList<>();
    private int nextPort = 20_000;

    /**
     * @param gateway the bridge's address, at which the host also serves {@code server}
     */
    record Node(Host host, String[] flags, String gateway, Container client, Container server) {}

    ConnectionBypassCases(String datapath, String overlay) {
        this.datapath = "--datapath=" + datapath;
        this.overlay = overlay;
    }

    @BeforeAll
    void start() throws Exception {
        Host guarded = lab.host("guarded");
        Host plain = lab.host("plain");
        lab.cable(guarded, plain);
        Path policy = Files.writeString(guarded.folder().resolve("policy.yaml"), "# None.\n");
        addNode(guarded, datapath, "--policy=" + policy);
        addNode(plain, datapath, "--peers=" + guarded.address());
        for (Node node : nodes) {
            new KubeProxyRules()
                    .service(LOCAL_SERVICE, node.server)
                    .service(REMOTE_SERVICE, other(node).server)
                    .service(OWN_SERVICE, node.client)
                    .hostPort(node.gateway, node.server)
                    .installOn(node.host);
        }
        if (overlay.equals("sleeve")) {
            // Without a kernel datapath the bypass runs only while there is traffic.
            open.add(Pings.between(nodes.getFirst().client, nodes.getLast().client, "0.01"));
        }
        awaitBypass();
    }

    private void addNode(Host host, String... flags) throws Exception {
        host.start(flags);
        String gateway = "10.32.100." + (nodes.size() + 1);
        host.namespace().ip("addr add " + gateway + "/12 dev weave");
        Node node = new Node(host, flags, gateway, lab.attached(host), lab.attached(host));
        for (Container container : List.of(node.client, node.server)) {
            container.namespace().ip("route add 10.96.0.0/12 via " + gateway);
            open.add(new EchoServer(container));
        }
        nodes.add(node);
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
        open.clear();
        nodes.clear();
    }

    @BeforeEach
    void awaitBypass() {
        nodes.getFirst().host.awaitCarriedBy(overlay, nodes.getLast().host);
        nodes.forEach(node -> awaitStatus(node, PER_CONNECTION));
        for (Node node : nodes) {
            for (Container server : servers(node)) {
                node.client.awaitReaches(server, Host.SOON);
                Await.until(
                        () -> node.client.ip() + " bypasses the bridge to " + server.ip(),
                        Host.SOON,
                        () -> trackedOfNewConnection(node, server).isEmpty());
            }
        }
    }

    private static void awaitStatus(Node node, String text) {
        Await.until(
                () -> text + " in " + node.host.get("/status/dataplane"),
                Host.SOON,
                () -> node.host.get("/status/dataplane").contains(text));
    }

    Node other(Node node) {
        return nodes.get(1 - nodes.indexOf(node));
    }

    private List<Container> servers(Node node) {
        return List.of(node.server, other(node).server);
    }

    EchoClient connect(Node node, Container server) {
        return new EchoClient(node.client, nextPort++, server.ip(), EchoServer.PORT);
    }

    EchoClient connect(Node node, String service) {
        return new EchoClient(node.client, nextPort++, service, SERVICE_PORT);
    }

    /** The entries that conntrack has for a client on either host. */
    List<String> tracked(EchoClient client) {
        return nodes.stream()
                .map(node -> node.host.namespace().run("conntrack", "-L").orFail())
                .flatMap(String::lines)
                .filter(line -> line.contains("port=" + client.sourcePort() + " "))
                .toList();
    }

    private List<String> trackedOfNewConnection(Node node, Container server) {
        try (EchoClient client = connect(node, server)) {
            client.assertEchoes();
            return tracked(client);
        }
    }

    @Test
    void shouldHideConnectionsFromConntrackWhenTheyAreBetweenContainers() {
        assertHiddenFromConntrack();
    }

    void assertHiddenFromConntrack() {
        for (Node node : nodes) {
            for (Container server : servers(node)) {
                assertEquals(List.of(), trackedOfNewConnection(node, server));
            }
        }
    }

    @Test
    void shouldReportTheModeAndTheTrafficWhenConnectionsBypass() {
        for (Node node : nodes) {
            awaitStatus(node, "% of received bytes past the bridge");
            String metrics = node.host.get("/metrics");
            assertTrue(metrics.contains("weave_bypass_mode{mode=\"per_connection\"} 1"), metrics);
            assertTrue(metrics.matches("(?s).*_bytes_total\\{path=\"direct\"} [1-9].*"), metrics);
        }
    }

    @Test
    void shouldReachTheBackendWhenNetfilterTranslatesTheAddress() {
        assertNetfilterTranslates();
    }

    void assertNetfilterTranslates() {
        for (Node node : nodes) {
            for (String service :
                    List.of(LOCAL_SERVICE, REMOTE_SERVICE, OWN_SERVICE, other(node).gateway)) {
                try (EchoClient client = connect(node, service)) {
                    client.assertEchoes();
                    client.assertEchoes();
                    assertFalse(tracked(client).isEmpty(), service);
                }
            }
        }
    }

    @Test
    void shouldTranslateRepliesWhenATupleWasFirstUsedDirectly() {
        assertReusedTuplesAreTranslated();
    }

    void assertReusedTuplesAreTranslated() {
        for (Node node : nodes) {
            assertReusable(node, node.server, LOCAL_SERVICE);
            assertReusable(node, other(node).server, REMOTE_SERVICE);
            assertReusable(node, other(node).server, other(node).gateway);
        }
    }

    private void assertReusable(Node node, Container backend, String service) {
        int port;
        try (EchoClient direct = connect(node, backend)) {
            direct.assertEchoes();
            port = direct.sourcePort();
        }
        try (EchoClient translated = new EchoClient(node.client, port, service, SERVICE_PORT)) {
            // A datagram is lost if the direct flow lasted long enough to count as established.
            translated.echoesUdp(1_000);
            translated.assertEchoes();
        }
    }

    @Test
    void shouldObeyAnOperatorsRuleWhenConnectionsAreOpen() {
        List<EchoClient> blocked = connectAll();
        List<EchoClient> spared = connectAll();
        String rule = " FORWARD -p %s -m multiport --sports %d:%d -j DROP";
        int first = blocked.getFirst().sourcePort();
        int last = blocked.getLast().sourcePort();
        List<String> rules =
                List.of(rule.formatted("tcp", first, last), rule.formatted("udp", first, last));
        rules.forEach(each -> iptables("-I" + each));
        try {
            nodes.forEach(node -> awaitStatus(node, "Containers: over the bridge"));
            for (EchoClient client : blocked) {
                Await.until("UDP is dropped", Host.SOON, () -> !client.echoesUdp(200));
                assertFalse(client.echoesTcp(200));
            }
            spared.forEach(EchoClient::assertEchoes);
        } finally {
            rules.forEach(each -> iptables("-D" + each));
            blocked.forEach(EchoClient::close);
        }
        awaitBypass();
        spared.forEach(EchoClient::assertEchoes);
        spared.forEach(EchoClient::close);
    }

    @Test
    void shouldKeepOtherConnectionsBypassingWhenARuleDecidesByAddress() {
        Node node = nodes.getFirst();
        Container named = other(node).server;
        String rule = " FORWARD -s %s -d %s -p udp -j DROP".formatted(named.ip(), node.client.ip());
        try (EchoClient established = connect(node, named)) {
            established.assertEchoes();
            iptables("-I" + rule);
            try {
                nodes.forEach(each -> awaitStatus(each, PER_CONNECTION + ": except for some"));
                Await.until("UDP is dropped", Host.SOON, () -> !established.echoesUdp(200));
                assertTrue(established.echoesTcp(10_000));
                try (EchoClient fresh = connect(node, named)) {
                    assertTrue(fresh.echoesTcp(10_000));
                    assertFalse(fresh.echoesUdp(200));
                }
                assertEquals(List.of(), trackedOfNewConnection(node, node.server));
                assertEquals(List.of(), trackedOfNewConnection(other(node), node.server));
            } finally {
                iptables("-D" + rule);
            }
        }
    }

    private void iptables(String arguments) {
        for (Node node : nodes) {
            node.host.namespace().run(("iptables -w -t mangle " + arguments).split(" ")).orFail();
        }
    }

    /** Working connections from each client to both servers. */
    List<EchoClient> connectAll() {
        List<EchoClient> clients = new ArrayList<>();
        nodes.forEach(node -> servers(node).forEach(server -> clients.add(connect(node, server))));
        open.addAll(clients);
        clients.forEach(EchoClient::assertEchoes);
        return clients;
    }

    @Test
    @Soak
    void shouldUseTheBridgeInBothDirectionsWhenAPortHasAQdisc() {
        List<EchoClient> clients = connectAll();
        String all = "cd /sys/class/net/weave/brif; for port in veth*; do tc qdisc %s; done";
        Host host = nodes.getLast().host;
        host.namespace().run("sh", "-c", all.formatted("add dev $port root pfifo")).orFail();
        try {
            awaitStatus(nodes.getLast(), "it has qdisc pfifo");
            clients.forEach(EchoClient::assertEchoes);
            connectAll();
        } finally {
            host.namespace().run("sh", "-c", all.formatted("del dev $port root")).orFail();
        }
    }

    void startDaemons() {
        nodes.forEach(node -> node.host.start(node.flags));
        awaitBypass();
    }
}
