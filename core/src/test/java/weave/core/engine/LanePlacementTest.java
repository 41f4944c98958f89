package weave.core.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.conductor.LanePlacement;
import weave.core.control.ForwardingSnapshot;
import weave.core.fakes.SteeredUplinks;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.sleeve.LaneNames;
import weave.core.sleeve.SleeveLayout;
import weave.core.udp.PeerQueues;
import weave.core.udp.UdpAddress;
import weave.testkit.Await;

/** Lanes follow the queue at which a NIC delivers them, on a virtual clock. */
class LanePlacementTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final int QUEUES = 4;
    private static final int MTU = 1438;
    private static final int FRAMES = 20;

    private final SteeredUplinks uplinks = new SteeredUplinks(QUEUES);
    private final EngineHost sender = new EngineHost(0xA, 1);
    private final EngineHost receiver = new EngineHost(0xB, QUEUES, uplinks.all());
    private final LanePlacement placement = new LanePlacement(receiver.engine, 0);
    private final int home = PeerQueues.queueOf(sender.name, QUEUES);
    private final int other = (home + 1) % QUEUES;
    private SleeveConnection sending;
    private SleeveConnection receiving;
    private long now;

    @BeforeEach
    void connect() {
        for (List<EngineHost> pair :
                List.of(List.of(sender, receiver), List.of(receiver, sender))) {
            long to = pair.getLast().name;
            pair.getFirst()
                    .routes
                    .publishRelease(
                            new ForwardingSnapshot.Builder(1, pair.getFirst().name)
                                    .route(to, to)
                                    .broadcast(pair.getFirst().name, new long[] {to})
                                    .build());
        }
        sending = sender.connect(receiver, MTU, new XorCipher(QUEUES), new XorCipher(QUEUES));
        receiving = receiver.connect(sender, MTU, new XorCipher(QUEUES), new XorCipher(QUEUES));
    }

    @AfterEach
    void close() {
        sender.close();
        receiver.close();
        uplinks.close();
    }

    @Test
    void shouldCopyNothingWhenALaneHasFollowedItsDatagrams() {
        assertEquals(FRAMES, handedOverOfFramesTo(other));
        sample();
        // The old owner gives the lane away with its next datagram.
        var _ = handedOverOfFramesTo(other);
        assertEquals(0, handedOverOfFramesTo(other));

        assertEquals(FRAMES, handedOverOfFramesTo(home));
        sample();
        assertEquals(other, receiving.owner().wanted(), "it rests after a move");
    }

    @Test
    void shouldRefuseADatagramWhenItIsReplayedAtAnyQueueAfterAMove() throws Exception {
        byte[] datagram = intercept();
        replay(other, datagram, DataplaneCounter.FRAMES_RECEIVED);
        receiving.owner().want(other);
        for (int queue = 0; queue < QUEUES; queue++) {
            replay(queue, datagram, DataplaneCounter.RECEIVE_REPLAYED);
        }
        assertTrue(receiving.owner().is(other));
        assertEquals(1, receiver.read(DataplaneCounter.FRAMES_RECEIVED));
    }

    @Test
    void shouldStayWhenOnlyForgedAndReplayedDatagramsArriveElsewhere() throws Exception {
        byte[] datagram = intercept();
        replay(home, datagram, DataplaneCounter.FRAMES_RECEIVED);
        byte[] forged = datagram.clone();
        forged[SleeveLayout.NAME_LENGTH + SleeveLayout.SEQUENCE_LENGTH] ^= 1;
        for (int i = 0; i < FRAMES; i++) {
            replay(other, datagram, DataplaneCounter.RECEIVE_REPLAYED);
            replay(other, forged, DataplaneCounter.RECEIVE_FORGED);
        }
        sample();
        assertEquals(home, receiving.owner().wanted());
    }

    @Test
    void shouldStayWhenALaneMostlyAcknowledges() {
        var _ = handedOverOfFramesTo(other);
        UnsafeBuffer tcp = new UnsafeBuffer(new byte[60_000]);
        Ethernet.putType(tcp, 0, Ethernet.TYPE_IPV4);
        tcp.putByte(Ethernet.HEADER_LENGTH + Ipv4.PROTOCOL_OFFSET, (byte) Ipv4.PROTOCOL_TCP);
        IntStream.range(0, FRAMES).forEach(_ -> receiving.sent().noteBulk(tcp, 0, tcp.capacity()));
        sample();
        assertEquals(home, receiving.owner().wanted());
    }

    /** A NIC that hashes no ports delivers all lanes to one queue. */
    @ParameterizedTest
    @CsvSource({"100, 15, 15", "100000, 4, 6"})
    void shouldGatherLanesAtOneQueueOnlyWhenTheLoadIsLight(int datagrams, int least, int most) {
        List<SleeveConnection> lanes = new ArrayList<>();
        for (int number = 1; number < LaneNames.LANES_MAX; number++) {
            lanes.add(receiving.newLane(100 + number, number, null, null, null));
            receiver.engine.add(lanes.getLast());
        }
        Set<List<Integer>> placements = new HashSet<>();
        for (int round = 0; round < 12; round++) {
            for (SleeveConnection lane : lanes) {
                IntStream.range(0, datagrams).forEach(_ -> lane.owner().arrivedAt(other));
            }
            sample();
            placements.add(lanes.stream().map(lane -> lane.owner().wanted()).toList());
        }
        long gathered = lanes.stream().filter(lane -> lane.owner().wanted() == other).count();
        assertTrue(gathered >= least && gathered <= most, gathered + " lanes");
        assertEquals(1, placements.size(), "lanes move once");
    }

    private void sample() {
        now += 2 * SECOND;
        placement.onTimer(now);
    }

    private static byte[] frame() {
        byte[] frame = new byte[1000];
        Arrays.fill(frame, 0, 6, (byte) 0xFF);
        frame[6] = 2;
        return frame;
    }

    private long handedOverOfFramesTo(int queue) {
        long before = receiver.read(DataplaneCounter.DATAGRAMS_HANDED_OVER);
        sending.path().publishRemoteAddress(uplinks.address(queue));
        IntStream.range(0, FRAMES).forEach(_ -> sender.port.put(frame()));
        awaitMore(DataplaneCounter.FRAMES_RECEIVED, FRAMES);
        return receiver.read(DataplaneCounter.DATAGRAMS_HANDED_OVER) - before;
    }

    private byte[] intercept() throws IOException {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            sending.path()
                    .publishRemoteAddress(
                            UdpAddress.of(socket.getLocalAddress(), socket.getLocalPort()));
            sender.port.put(frame());
            sender.work();
            DatagramPacket packet = new DatagramPacket(new byte[MTU], MTU);
            socket.setSoTimeout(60_000);
            socket.receive(packet);
            return Arrays.copyOf(packet.getData(), packet.getLength());
        }
    }

    private void replay(int queue, byte[] datagram, DataplaneCounter outcome) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.send(
                    new DatagramPacket(
                            datagram,
                            datagram.length,
                            InetAddress.getLoopbackAddress(),
                            uplinks.port(queue)));
        }
        awaitMore(outcome, 1);
    }

    private void awaitMore(DataplaneCounter counter, int count) {
        long wanted = receiver.read(counter) + count;
        Await.until(
                () -> counter + ": " + receiver.read(counter) + " of " + wanted,
                Duration.ofSeconds(60),
                () -> {
                    sender.work();
                    receiver.work();
                    return receiver.read(counter) >= wanted;
                });
    }
}
