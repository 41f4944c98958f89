package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.kubernetes.FakePolicyObjects.Kind;
import weave.tools.kubernetes.ServiceObjects;

/**
 * A client on host one calls a ClusterIP with a backend on each of two hosts. There is no
 * kube-proxy and no DNAT rule, so a connection that is not translated at the port fails.
 */
@Privileged
class ServiceTranslationIT {
    private static final String CLUSTER_IP = "10.96.0.7";
    private static final InetSocketAddress SERVICE =
            new InetSocketAddress(InetAddress.ofLiteral(CLUSTER_IP), ServiceObjects.PORT);
    private static final int LOCAL = 1;
    private static final int REMOTE = 2;
    private static final int TIMEOUT_MILLIS = (int) Host.SOON.toMillis();
    private static final int SHORT_TIMEOUT_MILLIS = 500;

    @RegisterExtension final Lab lab = new Lab();

    private final ClusterApi api = new ClusterApi();
    private final List<AutoCloseable> sockets = new ArrayList<>();
    private final Map<Integer, ObjectNode> endpoints = new HashMap<>();
    private final Map<Host, List<String>> flags = new HashMap<>();
    private Host one;
    private Host two;
    private Box client;

    @AfterEach
    void closeSockets() throws Exception {
        for (AutoCloseable socket : sockets) {
            socket.close();
        }
        api.close();
    }

    @Test
    void shouldKeepConnectionsWhenServicesRulesAndDaemonsChange() throws Exception {
        verifyAll("vxlan", true);
    }

    @Soak
    @Test
    void shouldTranslateWhenPolicyIsOffAndSleeveCarriesTheFrames() throws Exception {
        startCluster("sleeve", false);
        verifyBothBackendsServe();
        verifyDraining();
    }

    @Soak
    @ParameterizedTest
    @CsvSource({"vxlan,false", "sleeve,true", "sleeve,false"})
    void shouldKeepConnectionsWhenConfiguredOtherwise(String datapath, boolean hasPolicy)
            throws Exception {
        verifyAll(datapath, hasPolicy);
    }

    private void verifyAll(String datapath, boolean hasPolicy) throws Exception {
        startCluster(datapath, hasPolicy);
        verifyBothBackendsServe();
        verifyBackendRemoval();
        verifyYielding();
        verifyKills(datapath);
        verifyDraining();
    }

    private void verifyBothBackendsServe() throws Exception {
        Set<Integer> streams = new HashSet<>();
        Set<Integer> flows = new HashSet<>();
        for (int i = 0; i < 100 && streams.size() + flows.size() < 4; i++) {
            streams.add(callOnce());
            flows.add(call(flow()));
        }
        assertEquals(Set.of(LOCAL, REMOTE), streams);
        assertEquals(Set.of(LOCAL, REMOTE), flows);
        assertTrue(one.get("/status").contains("Services: 1 (1 translated)"), one.get("/status"));
        assertTrue(one.get("/metrics").contains("\nweave_services_translated 1"));
    }

    private void verifyBackendRemoval() throws Exception {
        select(LOCAL);
        Socket stream = connect(TIMEOUT_MILLIS);
        DatagramSocket flow = flow();
        assertEquals(LOCAL, call(stream));
        assertEquals(LOCAL, call(flow));
        select(REMOTE);
        assertEquals(LOCAL, call(stream));
        assertEquals(REMOTE, call(flow));
        assertEquals(REMOTE, callOnce());
        stream.close();
    }

    private void verifyYielding() throws Exception {
        Socket stream = connect(TIMEOUT_MILLIS);
        DatagramSocket flow = flow();
        assertEquals(REMOTE, call(flow));

        iptables("-A");
        awaitStatus("Active", "false");
        assertTrue(status().path("Reason").asText().contains("FORWARD"), status().toString());
        assertOnlyOpenConnectionsWork(stream, flow);
        iptables("-D");
        awaitStatus("TranslatedServices", "1");

        one.namespace().ip("addr add " + CLUSTER_IP + "/32 dev lo");
        awaitStatus("TranslatedServices", "0");
        assertOnlyOpenConnectionsWork(stream, flow);
        one.namespace().ip("addr del " + CLUSTER_IP + "/32 dev lo");
        awaitStatus("TranslatedServices", "1");
        assertEquals(REMOTE, callOnce());
        stream.close();
    }

    private void iptables(String action) {
        one.namespace()
                .run("iptables", action, "FORWARD", "-p", "tcp", "--dport", "9", "-j", "DROP")
                .orFail();
    }

    private void verifyKills(String datapath) throws Exception {
        Socket stream = connect(TIMEOUT_MILLIS);
        DatagramSocket flow = flow();
        assertEquals(REMOTE, call(flow));
        two.kill();
        if (datapath.equals("sleeve")) {
            awaitStatus("TranslatedServices", "0");
        } else {
            one.awaitLog("forwards without its daemon", Host.SOON);
            assertEquals(REMOTE, callOnce());
        }
        start(two);
        awaitStatus("TranslatedServices", "1");
        assertEquals(REMOTE, call(stream));
        assertEquals(REMOTE, call(flow));

        // A local backend, because sleeve carries nothing without a daemon.
        select(LOCAL);
        Socket local = connect(TIMEOUT_MILLIS);
        one.kill();
        Await.until("the end of the table's lease", Host.SOON, () -> !canConnect());
        assertEquals(LOCAL, call(local));
        local.close();
        start(one);
        awaitStatus("TranslatedServices", "1");
        assertEquals(REMOTE, call(stream));
        stream.close();
    }

    /** The procedure before a rollback. */
    private void verifyDraining() throws Exception {
        select(REMOTE);
        Socket stream = connect(TIMEOUT_MILLIS);
        DatagramSocket flow = flow();
        assertEquals(REMOTE, call(flow));
        one.terminate();
        start(one, "--service-translation=false");
        // Before gossip has delivered the backend's MAC.
        flow.send(new DatagramPacket(new byte[1], 1));
        one.awaitConnectedTo(two);
        assertFalse(status().path("Active").asBoolean());
        assertOnlyOpenConnectionsWork(stream, flow);
        Await.until(() -> "a count in " + status(), Host.SOON, () -> connections() >= 2);
        int open = connections();
        stream.close();
        Await.until(() -> "fewer than " + open, Host.SOON, () -> connections() < open);
    }

    private void assertOnlyOpenConnectionsWork(Socket stream, DatagramSocket flow)
            throws Exception {
        assertEquals(REMOTE, call(stream));
        assertEquals(REMOTE, call(flow));
        assertThrows(IOException.class, () -> connect(SHORT_TIMEOUT_MILLIS));
    }

    private void startCluster(String datapath, boolean hasPolicy) throws Exception {
        one = lab.host("one");
        two = lab.host("two");
        lab.cable(one, two);
        for (Host host : List.of(one, two)) {
            host.namespace().run("sysctl", "-w", "net.bridge.bridge-nf-call-iptables=1").orFail();
            flags.put(
                    host,
                    Stream.of(api.join(host, "--no-dns", "--datapath=" + datapath))
                            .filter(flag -> hasPolicy || !flag.equals("--expect-npc"))
                            .toList());
        }
        api.lists().put(Kind.NAMESPACES, ClusterApi.namespace("shop", ClusterApi.read("{}")));
        start(one);
        start(two);
        one.awaitConnectedTo(two);
        CniRuntime runtime = new CniRuntime(one);
        client = new Box(lab, "client");
        addPod(runtime, client, "client");
        addBackend(one, runtime, LOCAL);
        addBackend(two, new CniRuntime(two), REMOTE);
        api.lists().put(Kind.SERVICES, ServiceObjects.service("web", CLUSTER_IP));
        select(LOCAL, REMOTE);
        // Without policy, the first translated service starts the attachment of the programs.
        Await.until("a translated connection", Host.SOON, this::canConnect);
    }

    private boolean canConnect() {
        try {
            connect(SHORT_TIMEOUT_MILLIS).close();
            return true;
        } catch (IOException _) {
            return false;
        } catch (Exception unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    private void start(Host host, String... more) {
        host.start(Stream.concat(flags.get(host).stream(), Stream.of(more)).toArray(String[]::new));
    }

    private String addPod(CniRuntime runtime, Box box, String name) {
        ObjectNode pod = ClusterApi.pod("shop/" + name, ClusterApi.read("{}"));
        api.lists().put(Kind.PODS, pod);
        String address = CniRuntime.address(runtime.addPod(box, "shop/" + name, Optional.empty()));
        pod.withArray("/status/podIPs").addObject().put("ip", address);
        api.lists().put(Kind.PODS, pod);
        return address;
    }

    private void addBackend(Host host, CniRuntime runtime, int number) throws Exception {
        Box box = new Box(lab, "backend");
        String address = addPod(runtime, box, "web-" + number);
        sockets.add(new ServiceBackend(box.namespace(), ServiceObjects.TARGET_PORT, number));
        endpoints.put(number, ServiceObjects.endpoint(address, "web-" + number, host.nickname()));
    }

    /** Replaces the backends. It passes through an empty slice, so that status shows the change. */
    private void select(Integer... numbers) {
        api.lists().put(Kind.SLICES, ServiceObjects.slice("web"));
        awaitStatus("TranslatedServices", "0");
        ObjectNode[] selected = Stream.of(numbers).map(endpoints::get).toArray(ObjectNode[]::new);
        api.lists().put(Kind.SLICES, ServiceObjects.slice("web", selected));
        awaitStatus("TranslatedServices", "1");
    }

    private JsonNode status() {
        return ClusterApi.read(one.get("/report")).path("ServiceTranslation");
    }

    private int connections() {
        return status().path("TranslatedConnections").asInt();
    }

    private void awaitStatus(String field, String value) {
        Await.until(
                () -> field + " is " + value + " in " + status(),
                Host.SOON,
                () -> status().path(field).asText().equals(value));
    }

    private Socket connect(int timeoutMillis) throws Exception {
        return client.namespace()
                .call(() -> {
                    Socket socket = new Socket();
                    sockets.add(socket);
                    socket.connect(SERVICE, timeoutMillis);
                    socket.setSoTimeout(TIMEOUT_MILLIS);
                    return socket;
                });
    }

    /** A connected socket, which accepts responses only from the service's address. */
    private DatagramSocket flow() throws Exception {
        DatagramSocket socket = client.namespace().call(DatagramSocket::new);
        sockets.add(socket);
        socket.connect(SERVICE);
        socket.setSoTimeout(SHORT_TIMEOUT_MILLIS);
        return socket;
    }

    private int callOnce() throws Exception {
        try (Socket socket = connect(TIMEOUT_MILLIS)) {
            return call(socket);
        }
    }

    /** Returns the number of the backend that responds. */
    private static int call(Socket socket) throws IOException {
        socket.getOutputStream().write(0);
        return socket.getInputStream().read();
    }

    /** Repeats the request, because datagrams are lost while the hosts reconnect. */
    private static int call(DatagramSocket socket) throws IOException {
        DatagramPacket response = new DatagramPacket(new byte[1], 1);
        for (int waited = 0; ; waited += SHORT_TIMEOUT_MILLIS) {
            socket.send(new DatagramPacket(new byte[1], 1));
            try {
                socket.receive(response);
                return response.getData()[0];
            } catch (SocketTimeoutException lost) {
                if (waited > TIMEOUT_MILLIS) {
                    throw lost;
                }
            }
        }
    }
}
