package weave.kernel.vxlan;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.kernel.vxlan.VxlanHost.AT_LEFT;
import static weave.kernel.vxlan.VxlanHost.BOX;
import static weave.kernel.vxlan.VxlanHost.ID_LEFT;
import static weave.kernel.vxlan.VxlanHost.ID_RIGHT;
import static weave.kernel.vxlan.VxlanHost.ID_SELF;
import static weave.kernel.vxlan.VxlanHost.LEFT;
import static weave.kernel.vxlan.VxlanHost.LEFT_IP;
import static weave.kernel.vxlan.VxlanHost.RIGHT;
import static weave.kernel.vxlan.VxlanHost.SELF;
import static weave.kernel.vxlan.VxlanHost.frame;
import static weave.kernel.vxlan.VxlanHost.vxlan;

import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.control.ForwardingSnapshot;
import weave.core.fastdp.LostPeer;
import weave.core.fastdp.VxlanLayout;
import weave.core.port.TapPort;
import weave.core.udp.UdpAddress;
import weave.kernel.vxlan.maps.ProbeFrame;
import weave.testkit.Await;
import weave.testkit.Privileged;

/** Flooding, learning and probes, on a host without a daemon and on its neighbour. */
@Privileged
class UnattendedForwardingTest extends OnVxlanHost {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final long BROADCAST = 0xFFFF_FFFF_FFFFL;
    private static final long STRANGER = 0x02_0000_0000_77L;
    private static final long OTHER = 0x02_0000_0000_78L;

    private volatile List<LostPeer> reported = List.of();

    @Test
    void shouldFloodToEveryPeerWhenNoDaemonRuns() throws Exception {
        stopDaemon();
        for (long destination : new long[] {BROADCAST, STRANGER}) {
            byte[] frame = frame(destination, BOX);
            host.sendFromBox(frame);
            assertArrayEquals(vxlan(ID_SELF, ID_LEFT, frame), next(host.left));
            assertArrayEquals(vxlan(ID_SELF, ID_RIGHT, frame), next(host.right));
        }
        host.start();
    }

    @Test
    void shouldLearnARemoteAddressWhenNoDaemonRuns() throws Exception {
        stopDaemon();
        byte[] request = frame(BROADCAST, STRANGER);
        host.sendFromLeft(ID_LEFT, ID_SELF, request);
        assertArrayEquals(request, host.await(host.box).getLast());

        byte[] reply = frame(STRANGER, BOX);
        host.sendFromBox(reply);
        assertArrayEquals(vxlan(ID_SELF, ID_LEFT, reply), next(host.left));
        assertNothingSentTo(host.right, ID_RIGHT);
        host.start();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFollowAnAddressThatMovesAwayWhenNoDaemonRuns(boolean bypasses) throws Exception {
        try (TapPort old = portWith(STRANGER, bypasses)) {
            stopDaemon();
            byte[] announcement = frame(BROADCAST, STRANGER);
            host.sendFromLeft(ID_LEFT, ID_SELF, announcement);
            awaitFrame(old, announcement);

            assertSentLeft(frame(STRANGER, BOX));
        }
        host.start();
    }

    @ParameterizedTest
    @ValueSource(longs = {BROADCAST, BOX, VxlanHost.AT_RIGHT})
    void shouldFollowAnAddressThatMovesHereWhenNoDaemonRuns(long firstDestination)
            throws Exception {
        try (TapPort heir = portWith(OTHER, true)) {
            host.call(() -> {
                host.datapath.learned(STRANGER, LEFT);
                return null;
            });
            stopDaemon();
            announce(heir, frame(firstDestination, STRANGER));

            assertReaches(heir, STRANGER);
        }
        host.start();
    }

    @ParameterizedTest
    @ValueSource(longs = {BROADCAST, BOX, VxlanHost.AT_RIGHT})
    void shouldFollowAnAddressThatChangesPortsWhenNoDaemonRuns(long firstDestination)
            throws Exception {
        try (TapPort _ = portWith(STRANGER, true);
                TapPort heir = portWith(OTHER, true)) {
            stopDaemon();
            announce(heir, frame(firstDestination, STRANGER));

            assertReaches(heir, STRANGER);
        }
        host.start();
    }

    @Test
    void shouldFollowAnAddressBetweenOtherHostsWhenNoDaemonRuns() throws Exception {
        stopDaemon();
        byte[] announcement = frame(BROADCAST, VxlanHost.AT_RIGHT);
        host.sendFromLeft(ID_LEFT, ID_SELF, announcement);
        awaitFrame(host.box, announcement);

        assertSentLeft(frame(VxlanHost.AT_RIGHT, BOX));
        host.start();
    }

    @Test
    void shouldKeepTheBridgesAddressWhenAPeerUsesItAndNoDaemonRuns() throws Exception {
        host.stop();
        // The VXLAN device itself drops frames from the peer name, the bridge's usual address.
        host.namespace.ip("link set weave address 02:00:00:00:00:78");
        host.start();
        stopDaemon();
        byte[] announcement = frame(BROADCAST, OTHER);
        host.sendFromLeft(ID_LEFT, ID_SELF, announcement);
        awaitFrame(host.box, announcement);

        host.sendFromBox(frame(OTHER, BOX));
        assertNothingSentTo(host.left, ID_LEFT);
        host.start();
    }

    @Test
    void shouldFloodTheFirstFrameToTheLostNeighbourWhenAnAddressMovesHere() throws Exception {
        loseLeft();
        // The daemon's thread is busy meanwhile, and cannot update the entry first.
        host.call(() -> {
            assertSentLeft(frame(BROADCAST, AT_LEFT));
            return null;
        });
    }

    /** A further container, whose address the daemon has programmed. */
    private TapPort portWith(long mac, boolean bypasses) throws Exception {
        long before = host.datapath.status().flows();
        String name = "box" + Long.toHexString(mac & 0xFF);
        TapPort port = host.port(name);
        host.datapath.bypass(bypasses);
        Await.until(
                "the port is served",
                SOON,
                () -> {
                    host.send(port, frame(BOX, mac));
                    return host.datapath.status().flows() > before
                            && host.hasProgram(name) == bypasses;
                });
        return port;
    }

    /** Sends the first frame from an address's new port, and waits until it has arrived. */
    private void announce(TapPort port, byte[] frame) throws Exception {
        host.send(port, frame);
        if (Arrays.equals(frame, frame(BOX, STRANGER))) {
            awaitFrame(host.box, frame);
        } else {
            assertArrayEquals(vxlan(ID_SELF, ID_RIGHT, frame), next(host.right));
        }
    }

    private void assertReaches(TapPort port, long mac) {
        host.sendFromBox(frame(mac, BOX));
        awaitFrame(port, frame(mac, BOX));
        host.sendFromLeft(ID_LEFT, ID_SELF, frame(mac, AT_LEFT));
        awaitFrame(port, frame(mac, AT_LEFT));
    }

    private void assertSentLeft(byte[] frame) throws Exception {
        host.sendFromBox(frame);
        assertArrayEquals(vxlan(ID_SELF, ID_LEFT, frame), next(host.left));
    }

    private void awaitFrame(TapPort port, byte[] frame) {
        Await.until(
                "the frame arrives",
                SOON,
                () -> host.take(port).stream().anyMatch(one -> Arrays.equals(one, frame)));
    }

    @Test
    void shouldFloodOnlyToTheLostNeighbourWhenTheDaemonRuns() throws Exception {
        loseLeft();
        byte[] frame = frame(BROADCAST, BOX);
        host.sendFromBox(frame);
        assertArrayEquals(vxlan(ID_SELF, ID_LEFT, frame), next(host.left));
        assertArrayEquals(frame, host.await(host.tap).getLast());
        assertNothingSentTo(host.right, ID_RIGHT);
    }

    @Test
    void shouldDeliverWithoutAnUpcallWhenTheSenderIsLost() throws Exception {
        loseLeft();
        byte[] frame = frame(BROADCAST, STRANGER);
        host.sendFromLeft(ID_LEFT, ID_SELF, frame);
        assertArrayEquals(frame, host.await(host.box).getLast());
        assertEquals(List.of(), host.takeUpcalls());
    }

    /** A packet with a UDP checksum is not steered, and reaches the other VXLAN device. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRespondWithTheDaemonsStateWhenProbed(boolean isSteered) throws Exception {
        long steered = host.received(VxlanHost.PLAIN_DEVICE);
        assertEquals(ProbeFrame.RUNNING, probe(isSteered));
        assertEquals(steered + (isSteered ? 1 : 0), host.received(VxlanHost.PLAIN_DEVICE));

        host.stop();
        assertEquals(ProbeFrame.UNATTENDED, probe(isSteered));

        host.start();
        assertEquals(ProbeFrame.RUNNING, probe(isSteered));
        host.datapath.retire();
        host.stop();
        assertEquals(ProbeFrame.STOPPED, probe(isSteered));
        host.start();
    }

    @Test
    void shouldReportANeighbourOnlyWhenItRespondsWithoutADaemon() throws Exception {
        listen();
        loseLeft();
        respond(ProbeFrame.RUNNING, 0);
        respond(ProbeFrame.STOPPED, 0);
        respond(ProbeFrame.UNATTENDED, 1 << 20);
        respond(ProbeFrame.RUNNING, 0);
        respond(ProbeFrame.RUNNING, 0);
        assertEquals(List.of(), reported);

        respondUntilReported();
        assertEquals(List.of(left(LostPeer.State.UNATTENDED)), reported);
    }

    @Test
    void shouldKeepAndThenCutOffAnUnattendedNeighbourWhenThisDaemonRestarts() throws Exception {
        host.stop();
        host.start();
        listen();
        respondUntilReported();
        assertEquals(List.of(left(LostPeer.State.UNATTENDED)), reported);

        host.call(() -> {
            host.datapath.drop(LEFT);
            return null;
        });
        Await.until("no peer is unattended", SOON, () -> reported.isEmpty());
        host.sendFromBox(frame(AT_LEFT, BOX));
        assertArrayEquals(frame(AT_LEFT, BOX), host.await(host.tap).getLast());
    }

    /** A late heartbeat may have moved the connection to sleeve just before a daemon ended. */
    @Test
    void shouldUseAPathThatStandsByWhenThisDaemonHasEnded() throws Exception {
        byte[] frame = frame(AT_LEFT, BOX);
        standBy();
        host.sendFromBox(frame);
        assertArrayEquals(frame, host.await(host.tap).getLast());

        stopDaemon();
        host.sendFromBox(frame);
        assertArrayEquals(vxlan(ID_SELF, ID_LEFT, frame), next(host.left));
        host.start();
    }

    @Test
    void shouldUseAPathThatStandsByWhenTheNeighboursDaemonHasEnded() throws Exception {
        listen();
        standBy();
        loseLeft();
        respondUntilReported();
        byte[] frame = frame(AT_LEFT, BOX);
        host.sendFromBox(frame);
        assertArrayEquals(vxlan(ID_SELF, ID_LEFT, frame), next(host.left));
    }

    private static LostPeer left(LostPeer.State state) {
        return new LostPeer(LEFT, UdpAddress.inetOf(LEFT_IP), VxlanHost.PORT, state);
    }

    private void standBy() throws Exception {
        host.call(() -> {
            host.datapath.standBy(LEFT);
            return null;
        });
    }

    @Test
    void shouldNotSendAProbeWhenAContainerWritesOne() throws Exception {
        host.sendFromBox(ProbeFrame.request(ID_LEFT, 1));
        byte[] marker = frame(AT_LEFT, BOX);
        host.sendFromBox(marker);
        assertArrayEquals(
                vxlan(ID_SELF, ID_LEFT, marker),
                VxlanHost.receiveAny(host.left, (int) SOON.toMillis()));
    }

    private void stopDaemon() throws Exception {
        host.stop();
        host.namespace.ip("link set weave-tap down");
        assertEquals(ProbeFrame.UNATTENDED, probe(true));
    }

    private void listen() throws Exception {
        host.call(() -> {
            host.datapath.onLostPeers(peers -> reported = peers);
            return null;
        });
    }

    private void loseLeft() throws Exception {
        host.call(() -> {
            host.datapath.forget(LEFT);
            host.datapath.routes(
                    new ForwardingSnapshot.Builder(2, SELF)
                            .route(RIGHT, RIGHT)
                            .shortId(SELF, ID_SELF, true)
                            .shortId(RIGHT, ID_RIGHT, true)
                            .build());
            return null;
        });
    }

    private void respondUntilReported() throws Exception {
        for (int round = 0; reported.isEmpty(); round++) {
            assertTrue(round < 30, "the neighbour is not reported");
            respond(ProbeFrame.UNATTENDED, 0);
        }
    }

    /** Responds to the host's next probe as the left neighbour. */
    private void respond(int state, int tokenError) throws Exception {
        ByteBuffer probe = nextProbe();
        assertEquals(ProbeFrame.REQUEST, probe.get(ProbeFrame.KIND));
        probe.put(ProbeFrame.KIND, (byte) ProbeFrame.RESPONSE)
                .put(ProbeFrame.STATE, (byte) state)
                .putInt(ProbeFrame.TOKEN, probe.getInt(ProbeFrame.TOKEN) + tokenError)
                .putLong(ProbeFrame.NAME, LEFT);
        byte[] response = new byte[probe.capacity()];
        probe.get(0, response);
        host.sendFromLeft(ID_LEFT, ID_SELF, response);
    }

    /** Probes the host from the left neighbour, and returns the state in its response. */
    private int probe(boolean isSteered) throws Exception {
        byte[] request = ProbeFrame.request(ID_SELF, 42);
        if (isSteered) {
            host.sendFromLeft(ID_LEFT, ID_SELF, request);
        } else {
            host.sendCheckedFromLeft(ID_LEFT, ID_SELF, request);
        }
        ByteBuffer response = nextProbe();
        while (response.get(ProbeFrame.KIND) != ProbeFrame.RESPONSE) {
            response = nextProbe();
        }
        assertEquals(42, response.getInt(ProbeFrame.TOKEN));
        assertEquals(SELF, response.getLong(ProbeFrame.NAME));
        return response.get(ProbeFrame.STATE);
    }

    private ByteBuffer nextProbe() throws Exception {
        byte[] datagram = VxlanHost.receiveAny(host.left, (int) SOON.toMillis());
        assertTrue(VxlanHost.isProbe(datagram), HexFormat.of().formatHex(datagram));
        return ByteBuffer.wrap(
                Arrays.copyOfRange(datagram, VxlanLayout.HEADER_LENGTH, datagram.length));
    }

    private static byte[] next(DatagramSocket neighbour) throws Exception {
        return VxlanHost.receive(neighbour, (int) SOON.toMillis());
    }

    private void assertNothingSentTo(DatagramSocket neighbour, int shortId) throws Exception {
        assertEquals(0, drain(neighbour, shortId));
    }

    /** Sends a known frame to the neighbour, and returns how many datagrams arrive before it. */
    private int drain(DatagramSocket neighbour, int shortId) throws Exception {
        byte[] marker = frame(shortId == ID_LEFT ? AT_LEFT : VxlanHost.AT_RIGHT, BOX);
        host.sendFromBox(marker);
        int count = 0;
        for (byte[] datagram = next(neighbour);
                !Arrays.equals(vxlan(ID_SELF, shortId, marker), datagram);
                datagram = next(neighbour)) {
            assertTrue(datagram.length > 0, "the marker is lost");
            count++;
        }
        return count;
    }
}
