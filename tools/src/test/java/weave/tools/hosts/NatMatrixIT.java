package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Alone;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Hosts behind every kind of NAT, which know only the address of one public host. */
@Privileged
class NatMatrixIT {
    private static final Duration DIRECT_MAX = Duration.ofSeconds(10);
    private static final long TRANSFER_BYTES = 1_000_000;
    private static final int PROOF_LENGTH = 40;

    @RegisterExtension final Lab lab = Lab.vxlan();
    private final Map<Host, Container> containers = new LinkedHashMap<>();
    private Internet internet;
    private Host hub;

    @BeforeEach
    void connectTheHub() {
        internet = new Internet(lab);
        hub = internet.addPublic(lab.host("hub"));
    }

    @AfterEach
    void unplug() {
        internet.close();
    }

    @Test
    void shouldConnectEveryPairWhenNatsOfAllKindsAreMixed() throws Exception {
        runMatrix(Host.SOON);
    }

    @Test
    @Alone
    @Soak
    void shouldConnectDirectlyInTimeWhenNatsOfAllKindsAreMixed() throws Exception {
        runMatrix(DIRECT_MAX);
    }

    @Test
    void shouldSendOnlyAProofWhenAStrangerHasThePrivateAddress() throws Exception {
        Internet.Site office = internet.addSite(Internet.Nat.FILTERED);
        Host here = office.add(lab.host("here"), 2);
        Host there = internet.addSite(Internet.Nat.FILTERED).add(lab.host("there"), 3);
        NetworkNamespace stranger = lab.namespace("stranger");
        office.add(stranger, 3);

        try (ServerSocket port = stranger.call(() -> new ServerSocket(6783))) {
            port.setSoTimeout((int) Host.SOON.toMillis());
            start(hub);
            start(here);
            start(there);
            try (Socket call = port.accept()) {
                byte[] proof = call.getInputStream().readNBytes(PROOF_LENGTH);
                // A header and a public key, to which a dialler would respond with a sealed box.
                call.getOutputStream().write("weave\1\2\1".getBytes(StandardCharsets.US_ASCII));
                call.getOutputStream().write(new byte[32]);

                assertEquals(0, readUntilReset(call).length);
                assertEquals("WEAVED/1", new String(proof, 0, 8, StandardCharsets.US_ASCII));
            }
        }
        awaitPath(here, there, "sleeve", "punched");
        assertFalse(
                hub.get("/status/peers").contains("192.168."), "no private address is gossiped");
    }

    @Soak
    @Test
    void shouldMoveToThePrivatePathWhenPublicAddressesWorkToo() {
        Internet.Site cloud = internet.addSite(Internet.Nat.UNFILTERED);
        List<Host> pair = List.of(cloud.add(lab.host("left"), 2), cloud.add(lab.host("right"), 3));
        for (int i = 0; i < pair.size(); i++) {
            // A public address for each, as clouds map them, which also works from inside.
            Internet.shell(
                    cloud.router(),
                    """
                    ip addr add %1$s/24 dev wan
                    iptables -t nat -A PREROUTING -d %1$s -j DNAT --to %2$s
                    iptables -t nat -I POSTROUTING -s %2$s -o wan -j SNAT --to %1$s
                    iptables -t nat -I POSTROUTING -s %2$s -m conntrack --ctstate DNAT -j SNAT \
                      --to %1$s
                    """
                            .formatted(cloud.publicAddress() + i, pair.get(i).address()));
        }
        start(hub);
        pair.forEach(this::start);

        awaitPath(pair.getFirst(), pair.getLast(), "sleeve|fastdp", "private");
        containers.get(pair.getFirst()).awaitReaches(containers.get(pair.getLast()), Host.SOON);
    }

    @Test
    @Soak
    void shouldRelayAndSayWhyWhenOneHostHasDisabledTraversal() {
        Host willing = internet.addSite(Internet.Nat.FILTERED).add(lab.host("willing"), 2);
        Host unwilling = internet.addSite(Internet.Nat.FILTERED).add(lab.host("unwilling"), 3);
        start(hub);
        start(willing);
        start(unwilling, "--no-nat-traversal");

        willing.awaitConnection("relayed", "unwilling via .*\\(hub\\).*has disabled it", Host.SOON);
        containers.get(willing).awaitReaches(containers.get(unwilling), Host.SOON);
    }

    /** Each new connection has an even chance to lose against the dead one by its UID. */
    @Test
    @Soak
    void shouldReplaceADeadConnectionWhenTheRouterForgetsItsMappings() {
        Internet.Site site = internet.addSite(Internet.Nat.RANDOM_PORTS);
        Host host = site.add(lab.host("host"), 2);
        List.of(hub, host).forEach(this::start);
        for (int i = 1; i <= 4; i++) {
            containers.get(host).awaitReaches(containers.get(hub), Host.SOON);

            Internet.shell(site.router(), "conntrack -F");
            host.namespace().run("ss", "-K", "dst", hub.address()).orFail();

            hub.awaitLogCount("connection added", i + 1, Duration.ofMinutes(2));
        }
        assertEquals(
                List.of(),
                hub.log().stream().filter(line -> line.contains("error: i/o timeout")).toList());
    }

    @Test
    @Soak
    void shouldPunchAgainWhenAHostRestarts() {
        Host steady = internet.addSite(Internet.Nat.UNFILTERED).add(lab.host("steady"), 2);
        Host fickle = internet.addSite(Internet.Nat.UNFILTERED).add(lab.host("fickle"), 3);
        List.of(hub, steady, fickle).forEach(this::start);
        awaitPath(steady, fickle, "sleeve", "punched");

        fickle.kill();
        fickle.start("--peers=" + hub.address());

        awaitPath(steady, fickle, "sleeve", "punched");
        containers.get(steady).awaitReaches(containers.get(fickle), Host.SOON);
    }

    @Test
    @Soak
    @Tag("released")
    @Tag("first")
    void shouldPunchWhenThePublicHostAndAThirdRunTheReleasedDaemon() {
        Host left = internet.addSite(Internet.Nat.FILTERED).add(lab.host("left"), 2);
        Host right = internet.addSite(Internet.Nat.FILTERED).add(lab.host("right"), 3);
        Host old = internet.addSite(Internet.Nat.FILTERED).add(lab.host("old"), 4);
        List.of(hub, old).forEach(host -> host.by(Host.releasedWeaved()));
        List.of(hub, old, left, right).forEach(this::start);

        awaitPath(left, right, "sleeve", "punched");
        left.awaitConnection("relayed", "old via .*older version", Host.SOON);
        containers.get(left).awaitReaches(containers.get(right), Host.SOON);
        containers.get(left).awaitReaches(containers.get(old), Host.SOON);
        for (Host host : List.of(hub, old)) {
            Await.until(
                    () -> "the topology: " + host.get("/status/peers"),
                    Host.SOON,
                    () -> host.get("/status/peers").contains("punched"));
            assertEquals(
                    List.of(),
                    host.log().stream().filter(line -> line.contains("shutting down")).toList());
        }
    }

    private void runMatrix(Duration limit) throws Exception {
        Internet.Site home = internet.addSite(Internet.Nat.FILTERED);
        Host desk = home.add(lab.host("desk"), 2);
        Host shelf = home.add(lab.host("shelf"), 3);
        Host open = internet.addSite(Internet.Nat.UNFILTERED).add(lab.host("open"), 2);
        Host strict = internet.addSite(Internet.Nat.UDP_BLOCKED).add(lab.host("strict"), 2);
        Host random = internet.addSite(Internet.Nat.RANDOM_PORTS).add(lab.host("random"), 3);
        Internet.Site office = internet.addSite(Internet.Nat.FILTERED);
        Host server = office.add(lab.host("server"), 2);
        office.forward(7000, server);

        start(hub);
        start(server, "--advertise-address=" + office.publicAddress() + ":7000");
        List.of(desk, shelf, open, random, strict).forEach(this::start);
        long began = System.nanoTime();

        awaitPath(desk, shelf, "sleeve|fastdp", "private");
        awaitPath(desk, open, "sleeve", "punched");
        awaitPath(shelf, open, "sleeve", "punched");
        for (Host host : List.of(desk, shelf, open, random)) {
            awaitPath(host, server, "sleeve", "advertised");
        }
        awaitPath(strict, hub, "tcp", "");
        awaitPath(strict, server, "tcp", "advertised");
        for (Host host : List.of(desk, shelf, open)) {
            awaitPath(strict, host, "tcp", "punched");
        }
        Duration took = Duration.ofNanos(System.nanoTime() - began);
        System.out.println("every possible direct path after " + took.toMillis() + " ms");
        assertTrue(took.compareTo(limit) <= 0, took::toString);

        List<Container> all = List.copyOf(containers.values());
        for (int i = 0; i < all.size(); i++) {
            for (Container other : all.subList(0, i)) {
                all.get(i).awaitReaches(other, Host.SOON);
            }
        }
        desk.awaitConnection("relayed", "random via .*prevents hole punching", Host.SOON);
        desk.awaitTrace(random, "not direct: a NAT or firewall prevents hole punching");
        desk.awaitTrace(open, "path punched");
        desk.awaitTrace(strict, "tcp, encrypted, established");
        assertTrue(desk.get("/status").contains("PublicAddress: " + home.publicAddress()));
        Await.until(
                () -> "no failed target: " + desk.get("/status/connections"),
                Host.SOON,
                () ->
                        desk.connections().stream()
                                .allMatch(line -> line.state().matches("established|relayed")));

        hub.terminate();
        for (Host host : List.of(shelf, open, strict, server, random)) {
            containers.get(desk).awaitReaches(containers.get(host), Host.SOON);
            Traffic.tcpBothWays(containers.get(desk), containers.get(host), TRANSFER_BYTES);
        }
    }

    private void start(Host host, String... flags) {
        List<String> all = new ArrayList<>(List.of(flags));
        if (host != hub) {
            all.add("--peers=" + hub.address());
        }
        host.with("WEAVE_PASSWORD", "known to the mesh, and to no stranger");
        host.start(all.toArray(String[]::new));
        containers.put(host, lab.container(host));
    }

    /**
     * @param overlay a regular expression
     * @param path empty for an ordinary connection
     */
    private static void awaitPath(Host left, Host right, String overlay, String path) {
        String line = " (" + overlay + ") +%s.*" + (path.isEmpty() ? "" : "path=" + path);
        left.awaitConnection("established", line.formatted(right.peerName()), Host.SOON);
        right.awaitConnection("established", line.formatted(left.peerName()), Host.SOON);
    }

    private static byte[] readUntilReset(Socket socket) throws IOException {
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        socket.setSoTimeout((int) Host.SOON.toMillis());
        try {
            socket.getInputStream().transferTo(received);
        } catch (SocketException _) {
            // The daemon closes every connection with a reset.
        }
        return received.toByteArray();
    }
}
