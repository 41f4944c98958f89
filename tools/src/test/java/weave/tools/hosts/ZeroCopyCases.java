package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Alone;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Seed;

/**
 * A daemon with AF_XDP on a real NIC driver in an emulated machine, and one with default flags at
 * the other end of the link. The tests of a class share one boot.
 *
 * <pre>
 *   box ─ weaved ─ eth0 ═══ tap0 ─ weaved ─ container
 *   └────── guest ─────┘    └──────── peer ────────┘
 * </pre>
 */
@Alone
@Privileged
@Tag("guest")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ZeroCopyCases {
    static final String PEER = "192.0.2.1";
    static final String GUEST = "192.0.2.2";

    private static final String BOX = "10.32.9.9";
    private static final int ICMP_OVERHEAD = 28;
    private static final int TRANSFER_BYTES = 2_000_000;
    private static final int JUMBO_MTU = 9_000;

    @RegisterExtension final Lab lab = new Lab();

    Host peer;
    Guest guest;
    private Container container;
    private String digest;

    /** Boots the guest, and starts the peer with a container that serves random bytes. */
    void boot(String nic) throws IOException, InterruptedException, GeneralSecurityException {
        peer = lab.host("peer");
        guest = new Guest(peer, nic);
        peer.address(PEER, Guest.TAP, JUMBO_MTU);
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

    @AfterEach
    void stopDaemon() {
        System.out.println(
                guest.run(
                                """
                                [ -e /run/weaved.pid ] || exit 0
                                pid=$(cat /run/weaved.pid)
                                kill $pid
                                while grep -qs '^State:.[^Z]' /proc/$pid/status; do sleep 1; done
                                rm /run/weaved.pid
                                tail -n 30 /run/weaved.log
                                """)
                        .stdout());
    }

    @AfterAll
    void powerOff() {
        if (guest != null) {
            guest.close();
        }
    }

    /** Sets the MTU at both ends of the link. */
    void setMtu(int mtu) {
        peer.namespace().ip("link set " + Guest.TAP + " mtu " + mtu);
        guest.run("ip link set eth0 mtu " + mtu).orFail();
    }

    /** Starts the guest's daemon, and attaches its container the first time. */
    void startDaemon(String flags) {
        guest.run(
                        """
                        weaved --name=02:00:5e:00:53:99 --db-prefix=/run/weave %s %s \\
                            >/run/weaved.log 2>&1 &
                        echo $! >/run/weaved.pid
                        """
                                .formatted(flags, PEER))
                .orFail();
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
        assertEquals(expected, !sockets.contains("zc:0"), sockets);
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
    void assertContainersExchangeTraffic() throws IOException {
        String[] ping = ping(BOX, Lab.CONTAINER_MTU).split(" ");
        Await.until(
                "the guest's container answers",
                Guest.SOON,
                () -> container.namespace().run(ping).exit() == 0);
        guest.await("ip netns exec box " + ping(container.ip(), Lab.CONTAINER_MTU));

        String download =
                "ip netns exec box busybox wget -Y off -qO /run/served/data http://"
                        + container.ip()
                        + "/data";
        assertEquals(
                digest + "  -\n", guest.run(download + "; sha256sum </run/served/data").orFail());
        String upload = "busybox wget -Y off -qO- http://" + BOX + "/data | sha256sum";
        assertEquals(digest + "  -\n", container.namespace().run("sh", "-c", upload).orFail());

        String report = guest.run("busybox wget -Y off -qO- http://127.0.0.1:6784/report").orFail();
        JsonNode uplink = new ObjectMapper().readTree(report).at("/Router/OverlayDiagnostics/xdp");
        // Most of the transfer must have gone through AF_XDP, not through the UDP sockets beside
        // it.
        long framesMin = TRANSFER_BYTES / JUMBO_MTU;
        assertTrue(uplink.at("/Arrived/Datagram").asLong() > framesMin, uplink::toString);
        assertTrue(uplink.at("/Departed/Frame").asLong() > framesMin, uplink::toString);
        assertEquals(0, uplink.at("/Arrived/WrongUdpChecksum").asLong(), uplink::toString);
    }

    private static String ping(String address, int packetLength) {
        return "ping -n -c 1 -W 2 -M do -s " + (packetLength - ICMP_OVERHEAD) + " " + address;
    }
}
