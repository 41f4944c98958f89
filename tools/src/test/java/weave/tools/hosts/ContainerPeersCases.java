package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.hosts.Host.OVERLAY_PORT;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;

/**
 * {@code --refuse-container-peers} on host one. Host two runs without it, so only one's rules
 * protect it from one's containers. The container "inside" runs a real daemon that dials both.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class ContainerPeersCases {
    private static final String FLAG = "--refuse-container-peers";
    private static final String BRIDGE_ADDRESS = "172.30.0.1";
    private static final String INSIDE_ADDRESS = "172.30.0.2";
    private static final String BRIDGE_IPV6 = "fd30::1";
    private static final String INSIDE_IPV6 = "fd30::2";

    /** A UDP port that is not refused. */
    private static final int OTHER_PORT = OVERLAY_PORT + 2;

    private static final int LANE_PORT = 40_000;

    /** The length of the tests' datagrams, by which they are counted. */
    private static final int PAYLOAD_LENGTH = 777;

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;
    private Host inside;
    private NetworkNamespace onDocker;
    private Path failing;

    /** The flags that select the datapath of host one. */
    abstract List<String> datapath();

    @BeforeAll
    void startHosts() throws IOException {
        one = lab.host("one", Lab.Stack.DUAL);
        two = lab.host("two", Lab.Stack.DUAL);
        inside = lab.host("inside");
        lab.cable(one, two);
        one.namespace().run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
        makeIptablesBreakable();
        startOne(FLAG);
        two.start(one.address());
        one.awaitConnectedTo(two);

        one.weave("expose", BRIDGE_ADDRESS + "/24").orFail();
        one.namespace().ip("addr add fe80::1/64 dev weave nodad");
        inside.plug(one.namespace(), "inside0", INSIDE_ADDRESS, Lab.CONTAINER_MTU);
        one.namespace().ip("link set inside0 mtu " + Lab.CONTAINER_MTU + " master weave");
        inside.namespace().ip("addr add fe80::2/64 dev inside0 nodad");
        inside.namespace().ip("route add default via " + BRIDGE_ADDRESS);
        routeIpv6();
        onDocker = onNewBridge("docker0", "172.31.0");
        inside.start(
                "--datapath=sleeve",
                BRIDGE_ADDRESS,
                one.address(),
                two.address(),
                BRIDGE_IPV6,
                two.ipv6Address());
    }

    private void routeIpv6() {
        run(one, "sysctl -qw net.ipv6.conf.all.forwarding=1");
        one.namespace().ip("addr add " + BRIDGE_IPV6 + "/64 dev weave nodad");
        inside.address(INSIDE_IPV6, "inside0", Lab.CONTAINER_MTU);
        inside.namespace().ip("route add default via " + BRIDGE_IPV6);
        two.namespace().ip("route add " + INSIDE_IPV6 + " via " + one.ipv6Address());
    }

    private void startOne(String flag) {
        one.start(Stream.concat(datapath().stream(), Stream.of(flag)).toArray(String[]::new));
    }

    /** The daemon's iptables-restore fails while the file {@link #failing} exists. */
    private void makeIptablesBreakable() throws IOException {
        failing = one.folder().resolve("failing");
        String script =
                """
                #!/bin/sh
                [ ! -e %s ] || { echo 'table is unavailable' >&2; exit 1; }
                PATH=${PATH#*:}
                exec "${0##*/}" "$@"
                """
                        .formatted(failing);
        for (String name : List.of("iptables-restore", "iptables-legacy-restore")) {
            Path program = Files.writeString(one.folder().resolve(name), script);
            assertTrue(program.toFile().setExecutable(true));
        }
        one.with("PATH", one.folder() + ":" + System.getenv("PATH"));
    }

    /** A container on a bridge like Docker's, masqueraded by host one. */
    private NetworkNamespace onNewBridge(String bridge, String network) {
        NetworkNamespace host = one.namespace();
        NetworkNamespace container = lab.namespace("docked");
        String port = "v" + network;
        host.ip("link add " + bridge + " up type bridge");
        host.ip("addr add " + network + ".1/24 dev " + bridge);
        NetworkNamespace.join(host, port, container, "eth0");
        host.ip("link set " + port + " master " + bridge);
        container.ip("addr add " + network + ".2/24 dev eth0");
        container.ip("route add default via " + network + ".1");
        run(one, "iptables -t nat -A POSTROUTING -s " + network + ".0/24 -j MASQUERADE");
        return container;
    }

    private static String run(Host host, String command) {
        return host.namespace().run(command.split(" ")).orFail();
    }

    private static boolean connects(String address, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), 200);
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    private static void send(NetworkNamespace from, String address, int port) {
        send(from, 0, address, port);
    }

    private static void send(NetworkNamespace from, int sourcePort, String address, int port) {
        try {
            from.call(() -> {
                try (DatagramSocket socket = new DatagramSocket(sourcePort)) {
                    InetAddress to = InetAddress.getByName(address);
                    socket.send(
                            new DatagramPacket(new byte[PAYLOAD_LENGTH], PAYLOAD_LENGTH, to, port));
                }
                return null;
            });
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Datagrams are counted in the receiver's last table, directly before its sockets. */
    private void assertRefused(NetworkNamespace from, Host to, String address) throws Exception {
        boolean isIpv6 = address.contains(":");
        String table = (isIpv6 ? "ip6tables" : "iptables") + " -t filter ";
        String ours = " -m length --length " + (PAYLOAD_LENGTH + (isIpv6 ? 48 : 28));
        String tunnels = OVERLAY_PORT + ":" + (OVERLAY_PORT + 1);
        List<String> rules =
                Stream.of(tunnels, Integer.toString(LANE_PORT), Integer.toString(OTHER_PORT))
                        .map(ports -> " INPUT -p udp --dport " + ports + ours)
                        .toList();
        rules.forEach(rule -> run(to, table + "-I" + rule));
        try {
            Await.until(
                    "another port of " + address + " is reachable",
                    Host.SOON,
                    () -> {
                        // The daemon inside has that port.
                        if (!from.equals(inside.namespace())) {
                            send(from, OVERLAY_PORT, address, LANE_PORT);
                        }
                        List.of(OVERLAY_PORT, OVERLAY_PORT + 1, OTHER_PORT)
                                .forEach(port -> send(from, address, port));
                        return !counted(to, table, Integer.toString(OTHER_PORT)).equals("0");
                    });
            assertEquals("0", counted(to, table, tunnels), "datagrams to " + address);
            assertEquals("0", counted(to, table, Integer.toString(LANE_PORT)), "to a lane's port");
        } finally {
            rules.forEach(rule -> run(to, table + "-D" + rule));
        }
        assertFalse(from.call(() -> connects(address, OVERLAY_PORT)), "TCP to " + address);
    }

    private static String counted(Host host, String table, String ports) {
        return run(host, table + "-v -S INPUT")
                .lines()
                .filter(rule -> rule.contains("--dport " + ports + " -m length"))
                .map(rule -> rule.replaceFirst(".* -c (\\d+) .*", "$1"))
                .findFirst()
                .orElseThrow();
    }

    /**
     * While a test has removed the rules, nothing keeps the container from host two. Pausing its
     * daemon is not enough, because its kernel still retransmits.
     */
    private void holdInside() {
        inside.pause();
        Stream.of(two.address(), two.ipv6Address())
                .forEach(address -> inside.namespace().ip("route add blackhole " + address));
    }

    private void releaseInside() {
        Stream.of(two.address(), two.ipv6Address())
                .forEach(address -> inside.namespace().ip("route del blackhole " + address));
        inside.resume();
    }

    private void assertInsideNeverJoined() {
        for (Host host : List.of(one, two)) {
            assertFalse(host.log().toString().contains(inside.peerName()), host.log().toString());
        }
    }

    private void awaitRules(String program) {
        Await.until(
                program + " has the rules",
                Host.SOON,
                () -> run(one, program + " -t mangle -S").contains("-A FORWARD -j WEAVE-PEERS"));
    }

    @Test
    @Order(1)
    void shouldDropPacketsToMeshPortsWhenTheyComeFromContainers() throws Exception {
        for (NetworkNamespace container : List.of(inside.namespace(), onDocker)) {
            assertRefused(container, one, BRIDGE_ADDRESS);
            assertRefused(container, one, one.address());
            assertRefused(container, two, two.address());
        }
        String index = inside.namespace().ip("-o link show inside0").split(":")[0];
        assertRefused(inside.namespace(), one, "fe80::1%" + index);
        assertRefused(inside.namespace(), one, BRIDGE_IPV6);
        assertRefused(inside.namespace(), one, one.ipv6Address());
        assertRefused(inside.namespace(), two, two.ipv6Address());
        assertInsideNeverJoined();
    }

    @Test
    @Order(2)
    void shouldCoverADockerNetworkWhenItIsCreatedLater() throws Exception {
        NetworkNamespace container = onNewBridge("br-0123456789ab", "172.31.1");
        Await.until(
                "the new bridge has rules",
                Host.SOON,
                () -> run(one, "iptables -t mangle -S").contains("-i br-0123456789ab"));
        assertRefused(container, two, two.address());
    }

    @Test
    @Order(3)
    void shouldLetContainersUseThePortsAmongThemselves() throws Exception {
        one.namespace().run("sysctl", "-qw", "net.bridge.bridge-nf-call-iptables=1");
        Container client = lab.container(one);
        for (Container server : List.of(lab.container(one), lab.container(two))) {
            client.awaitReaches(server, Host.SOON);
            try (ServerSocket _ = server.call(() -> new ServerSocket(OVERLAY_PORT));
                    DatagramSocket udp = server.call(() -> new DatagramSocket(OVERLAY_PORT + 1))) {
                client.call(() -> new Socket(server.ip(), OVERLAY_PORT)).close();
                udp.setSoTimeout((int) Host.SOON.toMillis());
                send(client.namespace(), server.ip(), OVERLAY_PORT + 1);
                udp.receive(new DatagramPacket(new byte[PAYLOAD_LENGTH], PAYLOAD_LENGTH));
            }
        }
    }

    @Test
    @Order(4)
    void shouldNotConnectToAContainerWhenToldToDialIt() {
        for (String address : List.of(INSIDE_ADDRESS, INSIDE_IPV6)) {
            one.weave("connect", address).orFail();
            one.awaitConnection("failed", address + " is a container on weave", Host.SOON);
            one.weave("forget", address).orFail();
        }
        assertInsideNeverJoined();
    }

    @Test
    @Order(5)
    void shouldRestoreTheRulesWhenTheyAreFlushed() throws Exception {
        holdInside();
        for (String program : List.of("iptables", "ip6tables")) {
            run(one, program + " -t mangle -F");
            awaitRules(program);
        }
        releaseInside();
        assertRefused(inside.namespace(), two, two.address());
    }

    @Test
    @Order(6)
    void shouldRefuseFromTheStartWhenNoRulesAreLeft() throws Exception {
        one.kill();
        assertFalse(inside.namespace().call(() -> connects(two.address(), OVERLAY_PORT)));
        holdInside();
        run(one, "iptables -t mangle -F");
        AtomicBoolean isOver = new AtomicBoolean();
        FutureTask<Boolean> hasConnected =
                new FutureTask<>(() ->
                        inside.namespace()
                                .call(() -> {
                                    while (!isOver.get()) {
                                        if (connects(BRIDGE_ADDRESS, OVERLAY_PORT)) {
                                            return true;
                                        }
                                        Thread.sleep(2);
                                    }
                                    return false;
                                }));
        Thread.ofPlatform().start(hasConnected);
        try {
            startOne(FLAG);
            one.awaitConnectedTo(two);
        } finally {
            isOver.set(true);
            releaseInside();
        }
        assertFalse(hasConnected.get());
    }

    @Test
    @Order(7)
    void shouldMakeNoConnectionWhileTheRulesCannotBeInstalled() throws Exception {
        one.terminate();
        holdInside();
        Files.createFile(failing);
        run(one, "iptables -t mangle -F");
        startOne(FLAG);
        assertTrue(one.get("/status").contains("PeerRulesMissing"), one.get("/status"));
        assertTrue(one.get("/status").contains("table is unavailable"), one.get("/status"));
        one.weave("connect", two.address()).orFail();
        one.awaitConnection("failed", "are not installed", Host.SOON);
        assertTrue(isResetByOne(), "the daemon answered a container");

        Files.delete(failing);
        one.awaitConnectedTo(two);
        releaseInside();
        assertFalse(one.get("/status").contains("PeerRulesMissing"), one.get("/status"));
        assertInsideNeverJoined();
    }

    /** A daemon that accepts a connection sends its protocol header. */
    private boolean isResetByOne() throws Exception {
        return inside.namespace()
                .call(() -> {
                    try (Socket socket = new Socket(BRIDGE_ADDRESS, OVERLAY_PORT)) {
                        socket.setSoTimeout((int) Host.SOON.toMillis());
                        return socket.getInputStream().read() < 0;
                    } catch (SocketException reset) {
                        return true;
                    }
                });
    }

    @Test
    @Order(8)
    void shouldAdmitTheContainerWhenTheFlagIsTakenAway() {
        one.terminate();
        startOne(FLAG + "=false");
        inside.weave("connect", "--replace", BRIDGE_ADDRESS).orFail();
        one.awaitLog(inside.peerName(), Host.SOON);
    }

    @Test
    @Order(9)
    void shouldRemoveTheRulesWhenTheHostIsReset() {
        one.terminate();
        startOne(FLAG);
        awaitRules("ip6tables");
        one.run(List.of(Host.WEAVE, "reset")).orFail();
        one.awaitExit();
        String rules = run(one, "iptables-save") + run(one, "ip6tables-save");
        assertFalse(rules.contains("WEAVE-PEERS") || rules.contains("WEAVE-MESH"), rules);
    }
}
