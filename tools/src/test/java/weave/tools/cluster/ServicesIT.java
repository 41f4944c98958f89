package weave.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.cluster.Endpoint.NO_RESPONSE;
import static weave.tools.cluster.Endpoint.TCP_PORT;

import java.io.IOException;
import java.net.DatagramSocket;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import weave.testkit.Await;

/** Pods on three real nodes, directly and through kube-proxy's services in both of its modes. */
@InCluster
@ParameterizedClass
@MethodSource("setups")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ServicesIT {
    private static final List<String> PROXY_MODES = List.of("iptables", "nftables");
    private static final int HOST_PORT = 8080;
    private static final String WEB = "web .*";
    private static final String PER_CONNECTION = "weave_bypass_mode{mode=\"per_connection\"}";
    private static final String DIRECT_BYTES = "weave_bypass_received_bytes_total{path=\"direct\"}";
    private static final String TRANSLATED_BYTES = "weave_service_translated_bytes_total";

    @Parameter(0)
    String proxyMode;

    @Parameter(1)
    Family family;

    private Cluster cluster;
    private Workspace space;
    private Endpoint web;
    private Endpoint near;
    private Endpoint far;
    private Endpoint spare;
    private Endpoint outside;
    private List<Endpoint> clients;
    private Workspace.Service service;
    private Workspace.Service localService;

    static Stream<Arguments> setups() {
        return PROXY_MODES.stream()
                .flatMap(mode -> Family.ofCluster().stream().map(one -> Arguments.of(mode, one)));
    }

    @BeforeAll
    void deploy(Cluster shared) {
        cluster = shared;
        space = new Workspace(cluster, "services");
        space.createPod("web", 1, "{containerPort: 80, hostPort: " + HOST_PORT + "}");
        space.createPod("near", 1, "");
        space.createPod("far", 2, "");
        space.createPod("spare", 3, "");
        for (String mode : PROXY_MODES) {
            Family.ofCluster().forEach(one -> space.createPod(oldBackend(mode, one), 1, ""));
        }
        service = space.createService("web", "web", "Cluster");
        localService = space.createService("local", "web", "Local");
        web = space.pod("web");
        near = space.pod("near");
        far = space.pod("far");
        spare = space.pod("spare");
        outside = space.outside();
        clients = List.of(outside, space.node(1), space.node(2), near, far, web);
    }

    /** Waits until the service's rules are this mode's alone, on every node. */
    @BeforeParameterizedClassInvocation
    void switchProxyMode() {
        space.use(family);
        cluster.useProxyMode(proxyMode);
        String modesWithRules =
                """
                if %2$stables-save | grep -qF -- '-d %1$s/'; then echo iptables; fi
                if nft list table %2$s kube-proxy 2>&1 | grep -qF '%1$s . '; then echo nftables; fi
                """
                        .formatted(service.address(), family.choose("ip", "ip6"));
        for (int node : List.of(1, 2, 3)) {
            Await.until(
                    "node" + node + " has rules of " + proxyMode + " only",
                    Endpoint.SOON,
                    () -> cluster.onNode(node, modesWithRules).equals(proxyMode + "\n"));
        }
    }

    @AfterAll
    void remove() throws IOException {
        if (space != null) {
            space.close();
        }
    }

    private static String response(Endpoint server, Endpoint client) {
        return Pattern.quote(server.name() + " " + client.address());
    }

    @Test
    void shouldKeepSourceAddressesWhenPodsTalkDirectly() {
        List<Endpoint> pods = List.of(web, near, far, spare);
        for (Endpoint client : pods) {
            for (Endpoint server : pods) {
                client.awaitTcp(server.address(), TCP_PORT, response(server, client));
                client.awaitUdp(server.address(), 1, response(server, client));
            }
        }
    }

    @Test
    void shouldKeepSourceAddressesWhenPodsUseAClusterIp() {
        for (Endpoint client : List.of(near, far, spare)) {
            client.awaitTcp(service.address(), TCP_PORT, response(web, client));
            client.awaitUdp(service.address(), 1, response(web, client));
        }
    }

    @Test
    void shouldReachTheBackendWhenTheClientIsANodeOrTheBackendItself() {
        for (Endpoint client : clients.subList(1, clients.size())) {
            client.awaitTcp(service.address(), TCP_PORT, WEB);
            client.awaitUdp(service.address(), 1, WEB);
        }
    }

    @Test
    void shouldReachTheBackendWhenAnyClientUsesANodePortOrHostPort() {
        for (Endpoint client : clients) {
            client.awaitTcp(space.nodeAddress(1), service.nodePort(), WEB);
            client.awaitTcp(space.nodeAddress(2), service.nodePort(), WEB);
            client.awaitTcp(space.nodeAddress(1), localService.nodePort(), WEB);
            client.awaitTcp(space.nodeAddress(1), HOST_PORT, WEB);
        }
    }

    @Test
    void shouldShowTheOutsideClientWhenTrafficStaysOnTheNode() {
        outside.awaitTcp(space.nodeAddress(1), localService.nodePort(), response(web, outside));
        outside.awaitTcp(space.nodeAddress(1), HOST_PORT, response(web, outside));
        outside.assertNoResponse(space.nodeAddress(2), localService.nodePort());
    }

    @Test
    void shouldBypassConntrackWhenPodsTalkDirectlyOrThroughAClusterIp() {
        try (Daemons daemons = new Daemons(cluster)) {
            daemons.awaitReports(
                    "services are translated",
                    report -> report.at("/ServiceTranslation/TranslatedServices").asInt() > 0);
            double direct = daemons.metric("node2", DIRECT_BYTES);
            double translated = daemons.metric("node2", TRANSLATED_BYTES);
            for (Endpoint client : List.of(near, far)) {
                for (String address : List.of(web.address(), service.address())) {
                    client.await(address, "0 tracked", () -> trackedConnections(client, address));
                }
            }
            Await.until(
                    () -> "the metrics count far's traffic: " + daemons.get("node2", "/status"),
                    Endpoint.SOON,
                    () ->
                            daemons.metric("node2", PER_CONNECTION) == 1
                                    && daemons.metric("node2", DIRECT_BYTES) > direct
                                    && daemons.metric("node2", TRANSLATED_BYTES) > translated);
        }
        // The hairpin is kube-proxy's, and shows that conntrack would list the others.
        web.await("itself", "2 tracked", () -> trackedConnections(web, service.address()));
    }

    /** Makes a TCP and a UDP connection, and counts their conntrack entries on both pods' nodes. */
    private String trackedConnections(Endpoint client, String address) {
        String filter = " -s " + client.address() + " -d " + address;
        List<Integer> nodes = List.of(1, 2);
        nodes.forEach(node -> cluster.onNode(node, "conntrack -D" + filter + " || true"));
        String expected = client == web ? WEB : response(web, client);
        if (!client.tcp(address, TCP_PORT).matches(expected)
                || !client.udp(address, 1).matches(expected)) {
            return NO_RESPONSE;
        }
        List<String> entries =
                nodes.stream()
                        .flatMap(node -> cluster.onNode(node, "conntrack -L" + filter).lines())
                        .toList();
        return entries.size() + " tracked";
    }

    @Test
    void shouldDeliverADatagramWhenItIsFragmented() {
        far.awaitUdp(service.address(), 9_000, response(web, far));
    }

    @Test
    void shouldReachTheApiServerWhenAPodUsesItsService() {
        String address = Family.primary().choose("10.96.0.1", "[fd00:96::1]");
        far.await(
                "the API server",
                "(?s).*\"major\".*",
                () ->
                        far.namespace()
                                .run(
                                        "curl",
                                        "-skm5",
                                        "--noproxy",
                                        "*",
                                        "https://" + address + "/version")
                                .stdout());
    }

    @Test
    void shouldReachAServiceWhenAPodsOwnProgramUsesItsName() {
        far.awaitTcp(service.address(), TCP_PORT, WEB);
        String response = space.kubectl("exec far -- nc -w 60 web " + TCP_PORT);
        // The name has an address in each family.
        String addresses = space.kubectl("get pod far -o jsonpath={.status.podIPs[*].ip}");
        assertTrue(response.matches("web (" + addresses.replace(' ', '|') + ")"), response);
    }

    private static String oldBackend(String mode, Family served) {
        return "old-" + mode + served.choose("4", "6");
    }

    @Test
    void shouldMoveAUdpSocketWhenItsBackendIsDeleted() throws IOException {
        String pod = oldBackend(proxyMode, family);
        Workspace.Service moving = space.createService(pod, pod, "Cluster");
        Endpoint old = space.pod(pod);
        try (DatagramSocket socket = far.udpSocket(moving.address())) {
            socket.setSoTimeout(Endpoint.SHORT_TIMEOUT_MILLIS);
            far.await("the old backend", response(old, far), () -> Endpoint.exchange(socket, 1));
            space.kubectl("delete pod " + pod);
            space.kubectl("label --overwrite pod spare app=" + pod);
            far.await("the new backend", response(spare, far), () -> Endpoint.exchange(socket, 1));
        }
    }
}
