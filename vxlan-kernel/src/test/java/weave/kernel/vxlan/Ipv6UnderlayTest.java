package weave.kernel.vxlan;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.kernel.vxlan.VxlanHost.AT_LEFT;
import static weave.kernel.vxlan.VxlanHost.AT_RIGHT;
import static weave.kernel.vxlan.VxlanHost.BOX;
import static weave.kernel.vxlan.VxlanHost.ID_LEFT;
import static weave.kernel.vxlan.VxlanHost.ID_RIGHT;
import static weave.kernel.vxlan.VxlanHost.ID_SELF;
import static weave.kernel.vxlan.VxlanHost.LEFT;
import static weave.kernel.vxlan.VxlanHost.PORT;
import static weave.kernel.vxlan.VxlanHost.RIGHT;
import static weave.kernel.vxlan.VxlanHost.frame;
import static weave.kernel.vxlan.VxlanHost.vxlan;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.fastdp.Upcall;
import weave.core.fastdp.VxlanLayout;
import weave.core.udp.UdpAddress;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** The left neighbour has reconnected over IPv6. Its socket requires UDP checksums. */
@Privileged
class Ipv6UnderlayTest extends OnVxlanHost {
    private static final int PATIENCE_MILLIS = 10_000;
    private static final InetAddress OWN = InetAddress.ofLiteral("2001:db8::2");
    private static final long BROADCAST = 0xFFFF_FFFF_FFFFL;

    private DatagramSocket left;
    private DatagramSocket other;

    @BeforeEach
    void connectOverIpv6() throws Exception {
        for (NetworkNamespace end : List.of(host.namespace, host.wire)) {
            end.run("sysctl", "-qw", "net.ipv6.conf.eth0.disable_ipv6=0").orFail();
        }
        host.namespace.ip("addr add 2001:db8::2/64 dev eth0 nodad");
        host.wire.ip("addr add 2001:db8::1/64 dev eth0 nodad");
        host.wire.ip("addr add 2001:db8::3/64 dev eth0 nodad");
        left = host.socket("2001:db8::1");
        other = host.socket("2001:db8::3");
        connect(LEFT, left);
    }

    @AfterEach
    void closeSockets() {
        left.close();
        other.close();
    }

    @Test
    void shouldCarryFramesWhenTheDaemonRunsHasEndedOrIsReplaced() throws Exception {
        assertCarried();
        host.stop();
        assertCarried();
        host.start();
        assertCarried();
    }

    @Test
    void shouldRelayWhenTheFamiliesDiffer() throws Exception {
        byte[] frame = frame(AT_RIGHT, AT_LEFT);
        send(left, vxlan(ID_LEFT, ID_RIGHT, frame));
        assertReceived(host.right, vxlan(ID_LEFT, ID_RIGHT, frame));
        host.sendFromLeft(ID_RIGHT, ID_LEFT, frame);
        assertReceived(left, vxlan(ID_RIGHT, ID_LEFT, frame));
    }

    @Test
    void shouldRelayButNeverBackWhenBothNeighboursUseIpv6() throws Exception {
        connect(RIGHT, other);
        byte[] frame = frame(AT_RIGHT, AT_LEFT);
        send(left, vxlan(ID_LEFT, ID_RIGHT, frame));
        assertReceived(other, vxlan(ID_LEFT, ID_RIGHT, frame));
        assertUpcall(other, ID_RIGHT, frame);
    }

    @Test
    void shouldDropPacketsWhenTheirAddressIsNoNeighbours() throws Exception {
        assertOnlyAccepted(left, other);
        connect(LEFT, other);
        assertOnlyAccepted(other, left);
    }

    private void assertOnlyAccepted(DatagramSocket neighbour, DatagramSocket stranger)
            throws Exception {
        send(stranger, vxlan(ID_LEFT, ID_SELF, frame(BOX, AT_LEFT)));
        assertUpcall(neighbour, ID_SELF, frame(BROADCAST, AT_LEFT));
        assertEquals(List.of(), host.take(host.box));
    }

    private void assertCarried() throws Exception {
        host.sendFromBox(frame(AT_LEFT, BOX));
        assertReceived(left, vxlan(ID_SELF, ID_LEFT, frame(AT_LEFT, BOX)));
        send(left, vxlan(ID_LEFT, ID_SELF, frame(BOX, AT_LEFT)));
        assertArrayEquals(frame(BOX, AT_LEFT), host.await(host.box).getLast());
    }

    private void assertUpcall(DatagramSocket from, int destination, byte[] frame) throws Exception {
        send(from, vxlan(ID_LEFT, destination, frame));
        UdpAddress sender = UdpAddress.of(from.getLocalAddress(), 0);
        ByteBuffer upcall =
                ByteBuffer.allocate(Upcall.IPV6_HEADER_LENGTH + frame.length)
                        .putInt(Upcall.IPV6_MAGIC)
                        .putInt(VxlanLayout.tunnelId(ID_LEFT, destination))
                        .putInt(0)
                        .putInt(PORT)
                        .putLong(sender.high())
                        .putLong(sender.low())
                        .put(frame);
        assertArrayEquals(upcall.array(), host.awaitUpcall());
    }

    private void connect(long peer, DatagramSocket socket) throws Exception {
        host.call(() -> {
            host.datapath.neighbour(peer, socket.getLocalAddress(), OWN, PORT, false);
            return null;
        });
    }

    private static void assertReceived(DatagramSocket socket, byte[] datagram) throws Exception {
        assertArrayEquals(datagram, VxlanHost.receive(socket, PATIENCE_MILLIS));
    }

    private static void send(DatagramSocket from, byte[] datagram) throws Exception {
        from.send(new DatagramPacket(datagram, datagram.length, OWN, PORT));
    }
}
