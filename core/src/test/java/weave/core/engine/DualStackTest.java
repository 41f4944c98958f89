package weave.core.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.control.ForwardingSnapshot;
import weave.core.fakes.MemoryPort;
import weave.core.fastdp.VxlanSocket;
import weave.core.sleeve.SleeveLayout;
import weave.core.sleeve.SpecialFrame;
import weave.core.tuning.Tuning;
import weave.core.udp.UdpAddress;
import weave.testkit.Allocation;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** Engines with dual-stack sockets: a reaches b over IPv6, and c over IPv4. */
@Privileged
class DualStackTest {
    private static final int MTU = 1400;
    private static final int VXLAN_PORT = 6784;
    private static final byte[] FRAME = TestFrames.frame(0xFFFF_FFFF_FFFFL, 0x0200_0000_000AL, 900);

    private final NetworkNamespace host = NetworkNamespace.create("dual");
    private final VxlanSocket vxlan =
            host.call(() -> VxlanSocket.open(null, VXLAN_PORT, Tuning.builder().build()));
    private final EngineHost a = host.call(() -> new EngineHost(1, 1, null, List.of(), null));
    private final EngineHost b = host.call(() -> new EngineHost(2, 2, vxlan, List.of(), null));
    private final EngineHost c = host.call(() -> new EngineHost(3, 1, null, List.of(), null));
    private SleeveConnection toB;

    DualStackTest() throws Exception {}

    @BeforeEach
    void connect() {
        host.ip("link set lo up");
        a.local = address("127.0.0.5");
        a.connect(c, MTU);
        c.connect(a, MTU);
        a.local = added("fd00::a");
        b.local = added("fd00::b");
        toB = a.connect(b, MTU);
        b.connect(a, MTU);
        route(a, b.name, c.name);
        route(b, a.name);
        route(c, a.name);
    }

    @AfterEach
    void close() {
        List.of(a, b, c).forEach(EngineHost::close);
        vxlan.close();
        host.close();
    }

    @Test
    void shouldDeliverOverBothFamiliesWhenTheyShareABatch() {
        a.port.put(FRAME);

        assertDelivered(b);
        assertDelivered(c);
    }

    @Test
    void shouldSendIpv4WhenTheSameMessageHeldIpv6Before() {
        a.port.put(FRAME);
        assertDelivered(c);
        toB.path().publishRemoteAddress(UdpAddress.NONE);
        a.port.put(FRAME);

        await(() -> c.read(DataplaneCounter.FRAMES_INJECTED) == 2);
    }

    @Test
    void shouldDropSleeveWhenItComesInTheOtherFamily() {
        toB.path().publishRemoteAddress(b.local.withPort(c.udpPort()));
        route(a, b.name);
        a.port.put(FRAME);

        await(() -> c.read(DataplaneCounter.RECEIVE_NO_CONNECTION) == 1);
        assertEquals(List.of(), c.take());
    }

    @Test
    void shouldDeliverVxlanWhenItComesFromTheNeighbour() {
        useVxlan(a.local);
        a.port.put(FRAME);

        assertDelivered(b);
        assertEquals(1, b.read(DataplaneCounter.VXLAN_RECEIVED));
    }

    @Test
    void shouldDropVxlanWhenOnlyThePrefixOfItsSourceDiffers() {
        useVxlan(address("fd01::a"));
        a.port.put(FRAME);

        await(() -> b.read(DataplaneCounter.RECEIVE_NO_CONNECTION) == 1);
        assertEquals(List.of(), b.take());
    }

    @Test
    void shouldReportTheWholeAddressWhenAHeartbeatArrives() {
        a.engine
                .queueOf(b.name)
                .specials()
                .offer(toB.id(), SleeveLayout.DF, SpecialFrame.HEARTBEAT_LENGTH, 7);
        List<UdpAddress> senders = new ArrayList<>();

        await(() ->
                b.engine
                                .events()
                                .drain((_, event, at, _) ->
                                        senders.add(EventRing.address(event, at)))
                        > 0);
        assertEquals(List.of(a.address()), senders);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotAllocateWhenFramesFlow(boolean isVxlan) {
        if (isVxlan) {
            useVxlan(a.local);
        }
        b.ports.forEach(MemoryPort::keepNothing);
        c.ports.forEach(MemoryPort::keepNothing);
        a.repeat(FRAME);

        assertEquals(0, Allocation.bytes(1_000, this::work));
        assertTrue(b.read(DataplaneCounter.FRAMES_INJECTED) > 0);
    }

    private void useVxlan(UdpAddress expectedByB) {
        a.connectFast(b, b.local.withPort(VXLAN_PORT), MTU).publishCarries(true);
        b.connectFast(a, expectedByB, MTU);
    }

    private static void route(EngineHost from, long... neighbours) {
        ForwardingSnapshot.Builder routes =
                new ForwardingSnapshot.Builder(
                        from.routes.currentAcquire().version() + 1, from.name);
        for (long peer : neighbours) {
            routes.route(peer, peer).shortId(peer, (int) peer, true);
        }
        routes.shortId(from.name, (int) from.name, true).broadcast(from.name, neighbours);
        from.routes.publishRelease(routes.build());
    }

    private UdpAddress added(String ip) {
        host.ip("addr add " + ip + " dev lo nodad");
        await(() -> host.ip("-6 route show table local").contains(ip));
        return address(ip);
    }

    private static UdpAddress address(String ip) {
        return UdpAddress.of(InetAddress.ofLiteral(ip), 0);
    }

    private void assertDelivered(EngineHost to) {
        await(() -> to.read(DataplaneCounter.FRAMES_INJECTED) == 1);
        assertArrayEquals(FRAME, to.take().getFirst());
    }

    private void await(BooleanSupplier condition) {
        Await.until(
                "the expected state",
                Duration.ofSeconds(20),
                () -> {
                    work();
                    return condition.getAsBoolean();
                });
    }

    private void work() {
        a.work();
        b.work();
        c.work();
    }
}
