package weave.core.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.bulk.BulkTable;
import weave.core.control.ForwardingSnapshot;
import weave.core.frame.FlowHash;
import weave.core.sleeve.LaneNames;
import weave.core.sleeve.SleeveLayout;
import weave.core.sleeve.SpecialFrame;
import weave.core.udp.LaneSocket;
import weave.core.udp.PeerQueues;
import weave.core.udp.UdpAddress;
import weave.linux.call.CallState;
import weave.testkit.Allocation;
import weave.testkit.Await;
import weave.testkit.Seed;

/** Two engines on loopback, with all lanes in use. */
@ParameterizedClass
@ValueSource(ints = {1, 3, 8})
class LanesTest {
    private static final int LANES = LaneNames.LANES_MAX;
    private static final long MAC_A = 0x02_0000_0000_0AL;
    private static final long MAC_B = 0x02_0000_0000_0BL;
    private static final int PORTS = 34;
    private static final int NUMBER = 42;

    private final int queues;
    private final EngineHost a;
    private final EngineHost b;
    private final List<SleeveConnection> toB;
    private final List<SleeveConnection> toA;

    LanesTest(int queues) {
        this.queues = queues;
        a = new EngineHost(0xA, queues);
        b = new EngineHost(0xB, queues);
        toB = connect(a, b);
        toA = connect(b, a);
        b.port.put(TestFrames.frame(0xFFFF_FFFF_FFFFL, MAC_B, 60));
        arriving(a, 1);
    }

    private static List<SleeveConnection> connect(EngineHost from, EngineHost to) {
        from.routes.publishRelease(
                new ForwardingSnapshot.Builder(1, from.name)
                        .route(to.name, to.name)
                        .broadcast(from.name, new long[] {to.name})
                        .build());
        SleeveConnection main = from.connect(to, 1438);
        List<SleeveConnection> lanes = new ArrayList<>(List.of(main));
        for (int number = 1; number < LANES; number++) {
            EngineQueue queue = from.engine.queueOf(LaneNames.of(to.name, number));
            SleeveConnection lane = main.newLane(100 + number, number, queue.sender(), null, null);
            lane.lane().publishSocket(from.engine.laneSockets().take());
            from.engine.add(lane);
            lanes.add(lane);
        }
        long[] keys = new long[FlowHash.CLASSES * FlowHash.BUCKETS];
        for (int bucket = 0; bucket < keys.length; bucket++) {
            keys[bucket] = LaneNames.of(to.name, bucket * LANES / FlowHash.BUCKETS % LANES);
        }
        main.path().publishLaneKeys(keys);
        return lanes;
    }

    @AfterEach
    void close() {
        a.close();
        b.close();
    }

    @Test
    void shouldKeepEachFlowInOrderWhenFlowsUseAllLanes() {
        for (int number = 0; number < 4; number++) {
            for (int port = 0; port < 100; port++) {
                a.port.put(udp(40_000 + port, 53, number, number % 2 == 0 ? 1400 : 60));
            }
        }

        Map<Short, Integer> next = new HashMap<>();
        for (byte[] frame : arriving(b, 400)) {
            ByteBuffer bytes = ByteBuffer.wrap(frame);
            assertEquals(next.merge(bytes.getShort(PORTS), 1, Integer::sum) - 1, bytes.get(NUMBER));
        }
        assertEquals(LANES, toA.stream().filter(lane -> lane.datagramsReceived() > 0).count());
        assertEquals(
                toB.getFirst().counters().bytesSent(), toA.getFirst().counters().bytesReceived());
    }

    @Test
    void shouldSendOnlyMovedFlowsBySleeveWhenTheFastDatapathCarries() throws IOException {
        int shortId = 2;
        a.routes.publishRelease(
                new ForwardingSnapshot.Builder(2, a.name)
                        .route(b.name, b.name)
                        .shortId(a.name, 1, true)
                        .shortId(b.name, shortId, true)
                        .build());
        BulkTable table =
                new BulkTable(new UnsafeBuffer(ByteBuffer.allocateDirect(BulkTable.LENGTH)));
        List<byte[]> flows =
                IntStream.range(0, 60).mapToObj(port -> udp(40_000 + port, 53, 0, 1000)).toList();
        flows.subList(0, 40)
                .forEach(frame ->
                        table.move(
                                BulkTable.tag(shortId, new UnsafeBuffer(frame), 0, frame.length)));
        try (DatagramSocket kernel = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            FastPath path =
                    a.connectFast(
                            b,
                            UdpAddress.of(kernel.getLocalAddress(), kernel.getLocalPort()),
                            1400);
            path.obey(table);
            path.publishCarries(true);

            table.lease(shortId, 1);
            flows.forEach(a.port::put);
            arriving(b, 40);
            awaitFast(20);
            assertTrue(
                    toA.stream().filter(lane -> lane.datagramsReceived() > 0).count() > LANES / 2);

            table.lease(shortId, 0);
            flows.forEach(a.port::put);
            awaitFast(80);
        }
    }

    private void awaitFast(int frames) {
        Await.until(
                () -> "in VXLAN: " + a.read(DataplaneCounter.FRAMES_SENT_FAST),
                Duration.ofSeconds(60),
                () -> {
                    a.work();
                    return a.read(DataplaneCounter.FRAMES_SENT_FAST) == frames;
                });
    }

    @Test
    void shouldUseUpToSevenQueuesWhenAPeerHasAllLanes() {
        Random random = new Random(Seed.next(LanesTest.class));
        for (int i = 0; i < 1000; i++) {
            long peer = random.nextLong() & 0xFEFF_FFFF_FFFFL;
            Set<Integer> used = new HashSet<>();
            for (int lane = 0; lane < LANES; lane++) {
                used.add(PeerQueues.queueOf(LaneNames.of(peer, lane), queues));
            }
            assertTrue(used.size() >= Math.min(queues, 7), used::toString);
            assertNotEquals(LaneNames.of(peer, 1), LaneNames.of(peer ^ 1, 1));
        }
    }

    @Test
    void shouldReportNoEventWhenAHeartbeatComesOnALane() {
        SleeveConnection lane = toB.get(5);
        a.engine
                .queueOf(lane.key())
                .specials()
                .offer(lane.id(), SleeveLayout.DF, SpecialFrame.HEARTBEAT_LENGTH, 7);

        Await.until(
                "it arrives",
                Duration.ofSeconds(60),
                () -> {
                    work();
                    return toA.get(5).lane().takeLongestReceived() > 0;
                });

        assertEquals(0, b.engine.events().drain((_, _, _, _) -> {}));
        assertEquals(0, toA.get(5).datagramsReceived());
    }

    @Test
    void shouldGiveBothDirectionsOneBucketWhenFramesAreCutAnywhere() {
        byte[] there = udp(40_000, 53, 0, 60);
        byte[] back = udp(53, 40_000, 0, 60);
        assertEquals(bucket(there, 60), bucket(back, 60));
        Random random = new Random(Seed.next(LanesTest.class));
        for (int i = 0; i < 100_000; i++) {
            byte[] frame = new byte[14 + random.nextInt(70)];
            random.nextBytes(frame);
            short[] types = {0x0800, (short) 0x86DD, (short) 0x8100};
            ByteBuffer.wrap(frame).putShort(12, types[random.nextInt(types.length)]);
            int bucket = bucket(frame, frame.length);
            assertTrue(bucket >= FlowHash.NONE && bucket < FlowHash.CLASSES * FlowHash.BUCKETS);
        }
    }

    private static int bucket(byte[] frame, int length) {
        return FlowHash.bucket(new UnsafeBuffer(frame), 0, length);
    }

    @Test
    void shouldNotAllocateWhenSendingOnALane() {
        a.repeat(udp(40_000, 53, 0, 1400));
        b.ports.forEach(port -> port.keepNothing());

        assertEquals(0, Allocation.bytes(5_000, this::work));
        assertTrue(a.read(DataplaneCounter.DATAGRAMS_SENT_ON_LANES) > Seed.rounds(5_000));
    }

    @Test
    void shouldNotAllocateWhenBothDirectionsUseABorrowedSocket() {
        borrowSocket(b.address());
        a.port.put(udp(40_000, 53, 0, 1400));
        arriving(b, 1);
        a.repeat(udp(40_000, 53, 0, 1400));
        b.repeat(TestFrames.frame(MAC_A, MAC_B, 1400));

        assertEquals(0, Allocation.bytes(5_000, this::work));
        assertTrue(toB.getFirst().datagramsReceived() > Seed.rounds(5_000));
        assertTrue(toA.getFirst().datagramsReceived() > Seed.rounds(5_000));
    }

    @Test
    void shouldDropADatagramWhenItReachesABorrowedSocketFromAnotherAddress() {
        borrowSocket(a.address());

        b.port.put(TestFrames.frame(MAC_A, MAC_B, 60));

        Await.until(
                "it is dropped",
                Duration.ofSeconds(60),
                () -> {
                    work();
                    return a.read(DataplaneCounter.RECEIVE_TOO_SHORT) == 1;
                });
        assertEquals(List.of(), a.take());
    }

    /** Moves lane 0 of {@link #a} to a lane's port, and has {@link #b} follow. */
    private void borrowSocket(UdpAddress accepted) {
        LaneSocket socket = a.engine.laneSockets().take();
        a.engine.laneSockets().setReceiving(socket, true);
        a.engine.queueOf(b.name).startReceiving(new CallState(), socket, accepted);
        toB.getFirst().path().publishLaneKeys(null);
        toB.getFirst().publishBorrowedSocket(socket);
        toA.getFirst().path().publishLaneKeys(null);
        toA.getFirst().path().publishRemoteAddress(a.address().withPort(socket.port()));
    }

    private void work() {
        a.work();
        b.work();
    }

    private List<byte[]> arriving(EngineHost host, int count) {
        List<byte[]> frames = new ArrayList<>();
        Await.until(
                () -> frames.size() + " of " + count + " frames",
                Duration.ofSeconds(60),
                () -> {
                    work();
                    frames.addAll(host.take());
                    return frames.size() >= count;
                });
        return frames;
    }

    private static byte[] udp(int sourcePort, int port, int number, int length) {
        byte[] frame = TestFrames.frame(MAC_B, MAC_A, length);
        ByteBuffer.wrap(frame)
                .putShort(12, (short) 0x0800)
                .put(14, (byte) 0x45)
                .putShort(16, (short) (length - 14))
                .putShort(20, (short) 0x4000)
                .put(23, (byte) 17)
                .putShort(PORTS, (short) sourcePort)
                .putShort(PORTS + 2, (short) port)
                .put(NUMBER, (byte) number);
        return frame;
    }
}
