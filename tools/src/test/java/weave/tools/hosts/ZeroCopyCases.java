package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Alone;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Seed;
import weave.testkit.Soak;
import weave.testkit.VerifierBudget;

/**
 * A daemon with AF_XDP on a real NIC driver in an emulated machine, and one with default flags at
 * the other end of the link. The tests of a class share one boot.
 *
 * <pre>
 *   box ─ weaved ─ eth0 ═══ tap0 ─ switch ─ weaved ─ container
 *                  eth1 ═══ tap1 ───┘
 *   └────── guest ─────┘    └──────────── peer ─────────────┘
 * </pre>
 */
@Alone
@Privileged
@Tag("guest")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ZeroCopyCases {
    static final String PEER = "192.0.2.1";
    static final String GUEST = "192.0.2.2";

    static final String XDP = "--datapath=xdp --uplink=eth0";
    static final int JUMBO_MTU = 9_000;

    private static final String SWITCH = "switch";
    private static final int VLAN = 7;
    private static final String BOX = "10.32.9.9";
    private static final int ICMP_OVERHEAD = 28;
    private static final int TRANSFER_BYTES = 2_000_000;

    @RegisterExtension final Lab lab = new Lab();

    private final Deque<Runnable> undo = new ArrayDeque<>();

    Host peer;
    Guest guest;
    private Container container;
    private String digest;

    /** The address at which the guest's daemon dials the peer. */
    private String dialled = PEER;

    /** Boots the guest, and starts the peer with a container that serves random bytes. */
    void boot(String nic) throws IOException, InterruptedException, GeneralSecurityException {
        peer = lab.host("peer");
        guest = new Guest(peer, nic);
        peer.namespace().ip("link add " + SWITCH + " address 02:00:5e:00:53:01 type bridge");
        for (String tap : Guest.TAPS) {
            peer.namespace().ip("link set " + tap + " master " + SWITCH + " up");
        }
        peer.address(PEER, SWITCH, JUMBO_MTU);
        guest.run("ip address add " + GUEST + "/24 dev eth0; ip link set eth0 up").orFail();
        peer.start();
        container = lab.container(peer);

        byte[] data = new byte[TRANSFER_BYTES];
        new Random(Seed.next(ZeroCopyCases.class)).nextBytes(data);
        digest = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(data));
        Path served = Files.createDirectory(lab.folder().resolve("served"));
        Files.write(served.resolve("data"), data);
        container
                .namespace()
                .start(
                        lab.folder().resolve("httpd.log"),
                        "busybox",
                        "httpd",
                        "-f",
                        "-h",
                        served.toString());
    }

    @BeforeEach
    void setDefaultMtu() {
        setMtu(Lab.ETHERNET_MTU);
    }

    @AfterEach
    void restore() {
        System.out.println(guest.stopDaemon());
        while (!undo.isEmpty()) {
            undo.pop().run();
        }
    }

    /** Changes the guest until the end of the test. */
    void configure(String commands, String undoing) {
        undo.push(() -> guest.run(undoing).orFail());
        guest.run(commands).orFail();
    }

    @Test
    void shouldCarryFullSizeFramesWithZeroCopyWhenSettingsAreDefault() {
        startDaemon(XDP);
        awaitAllQueuesServed();
        assertZeroCopy(true);
        assertHostReceivesFramesUpTo(Lab.ETHERNET_MTU);
        assertContainersExchangeTraffic();
        assertNoStepDown();
        // This is the newest kernel of the gate.
        VerifierBudget.assertKept(guest.run("cat /proc/$(cat /run/weaved.pid)/fdinfo/*").stdout());
    }

    @Soak
    @ParameterizedTest
    @ValueSource(strings = {"", " --no-fastdp"})
    void shouldCarryFullSizeFramesWithZeroCopyWhenTheUnderlayIsIpv6(String flag) {
        dialled = "2001:db8::1";
        undo.push(() -> dialled = PEER);
        peer.namespace().ip("address replace " + dialled + "/64 nodad dev " + SWITCH);
        configure(
                "ip address add 2001:db8::2/64 nodad dev eth0",
                "ip address del 2001:db8::2/64 dev eth0");

        startDaemon(XDP + " --no-discovery" + flag);

        awaitAllQueuesServed();
        assertContainersExchangeTraffic();
        String connections = peer.get("/status/connections");
        assertTrue(
                connections.matches("(?s).*<- \\[2001:db8::2]:\\d+ +established.*"), connections);
        assertZeroCopy(true);
        assertNoStepDown();
    }

    @Soak
    @Test
    void shouldKeepZeroCopyWhenABondBelowAVlanFailsOver() throws Exception {
        bond("active-backup");
        for (String tap : Guest.TAPS) {
            VlanTrunk.add(peer.namespace(), tap, VLAN);
            undo.push(() -> VlanTrunk.remove(peer.namespace(), tap));
        }
        guest.run(
                        """
                        ethtool -K eth0 rxvlan off
                        ip link add link bond0 name vlan up type vlan id %d
                        ip address add %s/24 dev vlan
                        """
                                .formatted(VLAN, GUEST))
                .orFail();
        // The guest needs most of a minute to open the programs that count flows.
        startDaemon("--datapath=xdp --uplink=vlan --flows=false");
        awaitUplink("/Nics", "eth0 (active), eth1 (standby)");
        assertContainersExchangeTraffic();

        guest.run(
                        """
                        if ethtool -k eth1 | grep -q 'rx-vlan-offload: on'; then
                            grep 'eth1 strips VLAN tags.*ethtool -K eth1 rxvlan off' /run/weaved.log
                            ethtool -K eth1 rxvlan off
                        fi
                        ip link set eth0 down
                        """)
                .orFail();

        awaitUplink("/Nics", "eth0 (standby), eth1 (active)");
        assertContainersExchangeTraffic();
        assertZeroCopy(true);
        assertNoStepDown();
    }

    @Soak
    @Test
    void shouldFollowWhenMembersJoinAndLeaveABond() {
        bond("balance-xor");
        guest.run("ip link set eth1 nomaster; ip address add " + GUEST + "/24 dev bond0").orFail();
        startDaemon("--datapath=xdp --uplink=bond0 --queues=2");
        awaitUplink("/Nics", "eth0 (active)");

        guest.run("ip link set eth1 master bond0").orFail();
        awaitUplink("/Nics", "eth0 (active), eth1 (active)");
        assertContainersExchangeTraffic();
        guest.run("ip link set eth0 nomaster").orFail();

        awaitUplink("/Nics", "eth1 (active)");
        assertContainersExchangeTraffic();
        assertZeroCopy(true);
        assertNoStepDown();
        assertFalse(guest.run("ip link show eth0").orFail().contains("xdp"));
    }

    /** Both NICs become members of {@code bond0}, which has no address yet. */
    void bond(String mode) {
        configure(
                """
                ip -batch - <<END
                address flush dev eth0
                link set eth0 down
                link add bond0 up type bond mode %s miimon 100
                link set eth0 master bond0
                link set eth1 master bond0
                END
                [ %1$s != active-backup ] || echo eth0 >/sys/class/net/bond0/bonding/primary
                """
                        .formatted(mode),
                """
                ip -batch - <<END
                link del bond0
                link set eth1 down
                link set eth0 up
                address add %s/24 dev eth0
                END
                """
                        .formatted(GUEST));
        undo.addLast(() -> peer.namespace().ip("neigh flush dev " + SWITCH));
    }

    /** Both drivers send by an interrupt of its own here, which busy polling does not serve. */
    @Soak
    @Test
    void shouldSendWhenItPollsBusily() {
        guest.run("ethtool -L eth0 combined 2").orFail();
        startDaemon(XDP + " --busy-poll=50 --idle=yield");
        awaitAllQueuesServed();
        assertContainersExchangeTraffic();
        assertZeroCopy(true);
        assertNoStepDown();
    }

    /** The flood fills the RX ring; that is overload, and the host's own traffic passes it. */
    @Soak
    @Test
    void shouldKeepZeroCopyWhenTheDaemonAndTheLinkStopForAWhile() throws Exception {
        startDaemon(XDP);
        awaitAllQueuesServed();
        guest.run("kill -STOP $(cat /run/weaved.pid)").orFail();
        try (DatagramSocket socket = peer.namespace().call(() -> new DatagramSocket())) {
            DatagramPacket junk =
                    new DatagramPacket(new byte[100], 100, new InetSocketAddress(GUEST, 6783));
            Await.until(
                    "the RX ring overflows",
                    Guest.SOON,
                    () -> {
                        flood(socket, junk);
                        return guest.run(
                                                "ss --xdp -ae | grep -q 'rx queue"
                                                        + " full:[1-9][0-9][0-9][0-9]'")
                                        .exit()
                                == 0;
                    });
            assertHostReceivesOnAllQueues();
        } finally {
            guest.run("kill -CONT $(cat /run/weaved.pid)").orFail();
        }
        assertHostReceivesFramesUpTo(Lab.ETHERNET_MTU);
        assertTrue(uplink().at("/KernelDrops/RxRingFull").asLong() > 0);

        guest.run("ip link set eth0 down").orFail();
        awaitUplink("/Uplink", "eth0, the kernel's sockets carry: eth0 is down or gone");
        guest.run("ip link set eth0 up").orFail();
        awaitUplink("/Uplink", "eth0, in use");
        assertContainersExchangeTraffic();
        assertNoStepDown();
    }

    /** RSS spreads TCP by ports, so one of these connections shares the flooded queue. */
    private void assertHostReceivesOnAllQueues() {
        for (int i = 0; i < 20; i++) {
            assertThrows(
                    ConnectException.class,
                    () -> {
                        try (Socket socket = peer.namespace().call(Socket::new)) {
                            socket.connect(
                                    new InetSocketAddress(GUEST, 9), (int) Host.SOON.toMillis());
                        }
                    },
                    "the guest refuses the connection");
        }
    }

    private static void flood(DatagramSocket socket, DatagramPacket packet) {
        try {
            for (int i = 0; i < 1_000; i++) {
                socket.send(packet);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Attaching the program adds queues to virtio-net. */
    void awaitAllQueuesServed() {
        guest.await(
                """
                set -- /sys/class/net/eth0/queues/rx-*
                [ "$(ss --xdp -aH | grep -c eth0:)" = $# ]
                """);
    }

    /** The daemon's report of its uplink. */
    JsonNode uplink() {
        try {
            String report =
                    guest.run("busybox wget -Y off -qO- http://127.0.0.1:6784/report").orFail();
            return new ObjectMapper().readTree(report).at("/Router/OverlayDiagnostics/xdp");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void awaitUplink(String path, String expected) {
        Await.until(
                () -> expected + ": " + uplink(),
                Guest.SOON,
                () -> uplink().at(path).asText().equals(expected));
    }

    void assertNoStepDown() {
        JsonNode uplink = uplink();
        assertEquals("zero copy", uplink.at("/Mode").asText(), uplink::toString);
    }

    @AfterAll
    void powerOff() {
        if (guest != null) {
            guest.close();
        }
    }

    /** Sets the MTU at both ends of the link. */
    void setMtu(int mtu) {
        for (String link : List.of(Guest.TAPS.get(0), Guest.TAPS.get(1), SWITCH)) {
            peer.namespace().ip("link set " + link + " mtu " + mtu);
        }
        guest.run("ip link set eth0 mtu " + mtu).orFail();
    }

    /** Starts the guest's daemon in the background. */
    void launchDaemon(String flags) {
        guest.run(
                        """
                        weaved --name=02:00:5e:00:53:99 --db-prefix=/run/weave %s %s \\
                            >/run/weaved.log 2>&1 &
                        echo $! >/run/weaved.pid
                        """
                                .formatted(flags, dialled))
                .orFail();
    }

    /** Starts the guest's daemon, waits for its connection, and attaches its container once. */
    void startDaemon(String flags) {
        launchDaemon(flags);
        Await.until(
                () -> "the guest connects: " + guest.run("cat /run/weaved.log").stdout(),
                Guest.SOON,
                () ->
                        peer.connections().stream()
                                .anyMatch(line -> line.state().equals("established")));
        guest.run(
                        """
                        [ ! -e /run/netns/box ] || exit 0
                        ip netns add box
                        ip link add vethbox mtu %1$d master weave up type veth \\
                            peer name eth0 mtu %1$d netns box
                        ip -n box address add %2$s/12 dev eth0
                        ip -n box link set eth0 up
                        mkdir /run/served
                        ip netns exec box busybox httpd -h /run/served
                        """
                                .formatted(Lab.CONTAINER_MTU, BOX))
                .orFail();
    }

    /** The kernel's own account of the sockets, not the daemon's. */
    void assertZeroCopy(boolean expected) {
        String sockets = guest.run("ss --xdp -ae").orFail();
        assertTrue(sockets.contains(expected ? "zc:1" : "zc:0"), sockets);
        assertEquals(expected, sockets.contains("zc:1"), sockets);
    }

    /** With zero copy the host's own frames arrive in the daemon's chunks, too. */
    void assertHostReceivesFramesUpTo(int mtu) {
        // 1,010 and 1,011 bytes are frames just within and just beyond 1,024.
        for (int length : new int[] {100, 1_010, 1_011, mtu}) {
            String[] ping = ping(GUEST, length).split(" ");
            Await.until(
                    () -> "the guest answers " + length + " bytes",
                    Host.SOON,
                    () -> peer.namespace().run(ping).exit() == 0);
        }
    }

    /** Full-size frames, and TCP in both directions, compared by SHA-256. */
    void assertContainersExchangeTraffic() {
        // A container caches the small MTU that sleeve reports until it has found the path MTU.
        String forget = "ip route flush cache; ";
        String[] ping = {"sh", "-c", forget + ping(BOX, Lab.CONTAINER_MTU)};
        Await.until(
                "the guest's container answers",
                Guest.SOON,
                () -> container.namespace().run(ping).exit() == 0);
        guest.await(
                "ip netns exec box sh -c '"
                        + forget
                        + ping(container.ip(), Lab.CONTAINER_MTU)
                        + "'");

        JsonNode before = uplink();
        String download =
                "ip netns exec box busybox wget -Y off -qO /run/served/data http://"
                        + container.ip()
                        + "/data";
        assertEquals(
                digest + "  -\n", guest.run(download + "; sha256sum </run/served/data").orFail());
        String upload = "busybox wget -Y off -qO- http://" + BOX + "/data | sha256sum";
        assertEquals(digest + "  -\n", container.namespace().run("sh", "-c", upload).orFail());

        JsonNode uplink = uplink();
        // Most of the transfer must have gone through AF_XDP, not through the UDP sockets beside
        // it.
        for (String counter : List.of("/Arrived/Datagram", "/Departed/Frame")) {
            long count = uplink.at(counter).asLong() - before.at(counter).asLong();
            assertTrue(count > TRANSFER_BYTES / JUMBO_MTU, uplink::toString);
        }
        assertEquals(0, uplink.at("/Arrived/WrongUdpChecksum").asLong(), uplink::toString);
    }

    /** Sends long datagrams of 100 flows to the guest's container. */
    void sendDatagrams(int count) {
        try (DatagramChannel channel = container.call(DatagramChannel::open)) {
            for (int i = 0; i < count; i++) {
                channel.send(
                        ByteBuffer.allocate(1200),
                        new InetSocketAddress(InetAddress.ofLiteral(BOX), 9000 + i % 100));
            }
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static String ping(String address, int packetLength) {
        return "ping -n -c 1 -W 2 -M do -s " + (packetLength - ICMP_OVERHEAD) + " " + address;
    }
}
