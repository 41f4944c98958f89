package weave.kernel.vxlan;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.fastdp.DirectChannel;
import weave.core.fastdp.DirectStatus;
import weave.core.fastdp.FastControl;
import weave.core.frame.Ethernet;
import weave.core.udp.UdpAddress;
import weave.kernel.link.Links;
import weave.testkit.Await;
import weave.testkit.Privileged;

/** Which packets an uplink accepts without encapsulation. The test plays the left neighbour. */
@Privileged
class RoutedReceivingTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final long LEFT_NIC = 0x02_0000_0001_01L;
    private static final int HERE = 0x0A20_0001;
    private static final int THERE = 0x0A20_0002;
    private static final int UNLEARNED = 0x0A20_0003;
    private static final long UNLEARNED_MAC = 0x02_0000_0000_77L;

    private final Map<Integer, RouteOffer> messages = new ConcurrentHashMap<>();
    private final DirectChannel channel =
            new DirectChannel(
                    true, (tag, payload) -> messages.put(tag, RouteOffer.decode(payload)));
    private VxlanHost host;
    private long nic;

    @BeforeEach
    void connect() throws Exception {
        host = VxlanHost.connected(true);
        host.datapath.direct(true);
        host.datapath
                .directRouting()
                .orElseThrow()
                .follow(() -> Map.of(HERE, VxlanHost.BOX, VxlanHost.RIGHT_IP, VxlanHost.BOX));
        host.call(Executors.callable(() -> host.datapath.routeDirectly(VxlanHost.LEFT, channel)));
        offer(1, Map.of(THERE, VxlanHost.AT_LEFT, UNLEARNED, UNLEARNED_MAC));
        nic = messages.get(FastControl.DIRECT_OFFER).hostMac();
    }

    @AfterEach
    void close() throws Exception {
        try (VxlanHost closing = host) {
            closing.stop();
        }
    }

    @Test
    void shouldRestoreTheMacsOnlyWhenMacAndAddressesAreTheNeighbours() throws Exception {
        send(
                packet(nic, LEFT_NIC + 1, THERE, HERE, 1),
                packet(nic, LEFT_NIC, THERE + 9, HERE, 2),
                packet(nic, LEFT_NIC, THERE, HERE + 9, 3),
                packet(nic, LEFT_NIC, HERE, HERE, 4),
                packet(nic, 0, HERE, HERE, 5),
                packet(nic ^ 1, LEFT_NIC, THERE, HERE, 6),
                packet(nic, LEFT_NIC, THERE, HERE, 7));

        assertArrayEquals(
                packet(VxlanHost.BOX, VxlanHost.AT_LEFT, THERE, HERE, 7),
                host.await(host.box).getFirst());
        assertEquals(1, host.datapath.directRouting().orElseThrow().traffic().datagramsReceived());
    }

    @Test
    void shouldRefuseAnAddressWhenTheNeighbourHasWithdrawnIt() throws Exception {
        offer(2, Map.of(THERE + 9, VxlanHost.AT_LEFT));

        send(packet(nic, LEFT_NIC, THERE, HERE, 1), packet(nic, LEFT_NIC, THERE + 9, HERE, 2));

        assertArrayEquals(
                packet(VxlanHost.BOX, VxlanHost.AT_LEFT, THERE + 9, HERE, 2),
                host.await(host.box).getFirst());
    }

    @Test
    void shouldMakeAnUpcallWhenTheSourceMacIsNotLearned() throws Exception {
        send(packet(nic, LEFT_NIC, UNLEARNED, HERE, 1));

        byte[] restored = packet(VxlanHost.BOX, UNLEARNED_MAC, UNLEARNED, HERE, 1);
        assertArrayEquals(
                VxlanHost.upcall(VxlanHost.ID_LEFT, VxlanHost.ID_SELF, VxlanHost.LEFT_IP, restored),
                host.awaitUpcall());
    }

    @Test
    void shouldNotOfferAnAddressWhenItIsInTheHostsSubnet() {
        assertEquals(Map.of(HERE, VxlanHost.BOX), messages.get(FastControl.DIRECT_OFFER).macs());
    }

    @Test
    void shouldWithdrawTheOfferWhenTheConnectionIsEncrypted() throws Exception {
        host.call(
                Executors.callable(() ->
                        host.datapath.neighbour(
                                VxlanHost.LEFT,
                                UdpAddress.inetOf(VxlanHost.LEFT_IP),
                                UdpAddress.inetOf(0),
                                VxlanHost.PORT,
                                true)));

        awaitUnavailable("the connection is encrypted");
    }

    @Test
    void shouldWithdrawTheOfferWhenARouterLeadsToTheNeighbour() {
        host.namespace.ip("route add 192.0.2.1 via 192.0.2.3");

        awaitUnavailable("the peer is on another subnet");
    }

    private void awaitUnavailable(String reason) {
        Await.until(
                reason,
                LONG,
                () ->
                        host.datapath
                                .directStatus(VxlanHost.LEFT)
                                .equals(DirectStatus.unavailable(reason)));
        assertEquals(RouteOffer.NONE, messages.get(FastControl.DIRECT_OFFER));
    }

    private void offer(int version, Map<Integer, Long> macs) {
        RouteOffer offer = new RouteOffer(version, LEFT_NIC, new TreeMap<>(macs));
        channel.received(FastControl.DIRECT_OFFER, offer.encode());
        Await.until(
                () -> "an acknowledgement: " + host.datapath.status(),
                LONG,
                () -> offer.acknowledgement().equals(messages.get(FastControl.DIRECT_ACK)));
    }

    private void send(byte[]... frames) throws Exception {
        host.wire.call(() -> {
            try (Links links = new Links();
                    ProbeSocket socket = new ProbeSocket()) {
                int link = links.byName("eth0").orElseThrow().index();
                Stream.of(frames).forEach(frame -> socket.send(link, frame));
            }
            return null;
        });
    }

    private static byte[] packet(long toMac, long fromMac, int from, int to, int id) {
        return ByteBuffer.wrap(VxlanHost.frame(toMac, fromMac))
                .position(Ethernet.TYPE_OFFSET)
                .put(HexFormat.of().parseHex("080045000056%04x400040110000".formatted(id)))
                .putInt(from)
                .putInt(to)
                .array();
    }
}
