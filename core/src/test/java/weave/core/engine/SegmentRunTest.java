package weave.core.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.control.ForwardingSnapshot;
import weave.core.frame.SegmentCutter;
import weave.core.frame.VnetHeader;
import weave.core.sleeve.SleeveLayout;
import weave.core.udp.DatagramTarget;
import weave.core.udp.SendPath;
import weave.core.udp.UdpAddress;
import weave.testkit.Await;
import weave.testkit.Seed;

/**
 * Two equal hosts get the same datagrams: one in a single {@code UDP_GRO} message, the other one by
 * one, so that it decides for each. They must deliver, relay and count alike.
 */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class SegmentRunTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final long SENDER = 0xA0A;
    private static final long RECEIVER = 0xB0B;
    private static final long THIRD = 0xC0C;
    private static final long REMOTE_MAC = 0x02_0000_0000_0AL;
    private static final long LOCAL_MAC = 0x02_0000_0000_0BL;
    private static final int SEGMENT = 200;
    private static final int MTU = 1438;
    private static final int FRAME_HEADERS = 54;

    private final Random random = new Random(Seed.next(SegmentRunTest.class));
    private final XorCipher cipher = new XorCipher(1);
    private final EngineHost sender = new EngineHost(SENDER, 1);
    private final EngineHost third = new EngineHost(THIRD, 1);
    private final EngineHost together = new EngineHost(RECEIVER, 1);
    private final EngineHost singly = new EngineHost(RECEIVER, 1);
    private final List<ConnectionCounters> connections = new ArrayList<>();
    private final boolean isEncrypted;
    private final int overhead;
    private long sequence;
    private long sent;

    SegmentRunTest(boolean isEncrypted) {
        this.isEncrypted = isEncrypted;
        overhead = SleeveLayout.packetOverhead(isEncrypted ? cipher.tagLength() : 0);
    }

    @BeforeEach
    void connect() {
        for (EngineHost host : List.of(together, singly)) {
            host.routes.publishRelease(
                    new ForwardingSnapshot.Builder(1, RECEIVER)
                            .route(SENDER, SENDER)
                            .route(THIRD, THIRD)
                            .broadcast(SENDER, new long[] {THIRD})
                            .build());
            host.leavesChecksums = true;
            connections.add(
                    host.connect(sender, MTU, null, isEncrypted ? cipher : null).counters());
            host.leavesChecksums = false;
            connections.add(host.connect(third, MTU).counters());
            host.port.put(TestFrames.frame(REMOTE_MAC, LOCAL_MAC, 60));
            host.work();
        }
    }

    @AfterEach
    void close() {
        List.of(sender, third, together, singly).forEach(EngineHost::close);
    }

    @Test
    void shouldDeliverOneFrameWhenAMessageHoldsItsSegments() {
        for (boolean partial : new boolean[] {false, true}) {
            List<byte[]> delivered = assertAlike(sealed(datagrams(LOCAL_MAC, 40, partial)));

            assertEquals(1, delivered.size());
            assertEquals(
                    VnetHeader.LENGTH + FRAME_HEADERS + 40 * SEGMENT, delivered.getFirst().length);
        }
        assertEquals(80, together.read(DataplaneCounter.FRAMES_RECEIVED));
        assertEquals(80, connections.getFirst().datagramsReceived());
    }

    @Test
    void shouldFloodEverySegmentWhenTheDestinationIsUnknown() {
        assertAlike(sealed(datagrams(LOCAL_MAC + 1, 20, false)));

        assertEquals(20, together.read(DataplaneCounter.FRAMES_RELAYED));
    }

    @Test
    void shouldDecideAgainWhenADatagramDiffersFromItsRun() {
        for (int round = Seed.rounds(1_500); round > 0; round--) {
            List<byte[]> datagrams = datagrams(LOCAL_MAC, 8, random.nextBoolean());
            change(datagrams.get(random.nextInt(datagrams.size())));
            assertAlike(sealed(datagrams));
        }
    }

    @Test
    void shouldCheckEveryDatagramWhenOneIsCorruptedOrRepeated() {
        List<byte[]> datagrams = sealed(datagrams(LOCAL_MAC, 12, true));
        datagrams.get(4)[overhead + 100] ^= 1;
        datagrams.add(9, datagrams.get(7));

        assertAlike(datagrams);

        assertEquals(isEncrypted ? 1 : 0, together.read(DataplaneCounter.RECEIVE_FORGED));
        assertEquals(isEncrypted ? 1 : 0, together.read(DataplaneCounter.RECEIVE_REPLAYED));
    }

    /** Changes a peer's name, or a bit of the record's head or the frame's headers. */
    private void change(byte[] datagram) {
        switch (random.nextInt(8)) {
            case 0 -> putName(datagram, 0, THIRD);
            case 1 -> putName(datagram, overhead + SleeveLayout.SOURCE_OFFSET, THIRD);
            case 2 -> putName(datagram, overhead + SleeveLayout.DESTINATION_OFFSET, THIRD);
            default -> {
                int at = overhead + random.nextInt(SleeveLayout.FRAME_OVERHEAD + FRAME_HEADERS);
                datagram[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            }
        }
    }

    /** The segments of a GSO frame, one in each datagram, not sealed yet. */
    private List<byte[]> datagrams(long destination, int segments, boolean partial) {
        byte[] gso =
                TestFrames.superFrame(random, destination, REMOTE_MAC, SEGMENT, segments * SEGMENT);
        UnsafeBuffer from = new UnsafeBuffer(gso);
        SegmentCutter cutter = new SegmentCutter();
        cutter.wrap(from, VnetHeader.LENGTH, gso.length - VnetHeader.LENGTH);
        int frame = overhead + SleeveLayout.FRAME_OVERHEAD;
        List<byte[]> datagrams = new ArrayList<>();
        for (int i = 0; i < segments; i++) {
            byte[] datagram = new byte[frame + cutter.segmentLength(i)];
            UnsafeBuffer to = new UnsafeBuffer(datagram);
            putName(datagram, 0, SENDER);
            putName(
                    datagram,
                    overhead,
                    partial ? SENDER | SleeveLayout.MARK_PARTIAL_CHECKSUM : SENDER);
            putName(datagram, overhead + SleeveLayout.DESTINATION_OFFSET, RECEIVER);
            to.putShort(frame - 2, (short) cutter.segmentLength(i), ByteOrder.BIG_ENDIAN);
            cutter.write(i, to, frame);
            if (partial) {
                cutter.writeHeaders(i, to, frame);
            }
            datagrams.add(datagram);
        }
        return datagrams;
    }

    private List<byte[]> sealed(List<byte[]> datagrams) {
        for (byte[] datagram : isEncrypted ? datagrams : List.<byte[]>of()) {
            UnsafeBuffer buffer = new UnsafeBuffer(datagram);
            buffer.putLong(SleeveLayout.SEQUENCE_OFFSET, sequence, ByteOrder.BIG_ENDIAN);
            cipher.seal(buffer, overhead, datagram.length - overhead, sequence++);
        }
        return datagrams;
    }

    private static void putName(byte[] datagram, int at, long name) {
        for (int i = 0; i < SleeveLayout.NAME_LENGTH; i++) {
            datagram[at + i] = (byte) (name >>> Byte.SIZE * (SleeveLayout.NAME_LENGTH - 1 - i));
        }
    }

    /** Returns the frames that both hosts have delivered, with their vnet headers. */
    private List<byte[]> assertAlike(List<byte[]> datagrams) {
        DatagramTarget wire = sender.engine.queues().getFirst().sender();
        datagrams.forEach(datagram -> submit(wire, datagram, together));
        wire.flush();
        for (byte[] datagram : datagrams) {
            submit(wire, datagram, singly);
            wire.flush();
        }
        sent += datagrams.size();
        List<byte[]> delivered = receive(together);
        assertArrayEquals(segments(receive(singly)), segments(delivered));
        for (DataplaneCounter counter : DataplaneCounter.values()) {
            // How many segments are joined depends on the batches in which they arrive.
            if (!counter.name().endsWith("_INJECTED")) {
                assertEquals(singly.read(counter), together.read(counter), counter.name());
            }
        }
        for (int i = 0; i < 2; i++) {
            assertEquals(
                    connections.get(2 + i).bytesReceived(), connections.get(i).bytesReceived());
        }
        return delivered;
    }

    private static void submit(DatagramTarget wire, byte[] datagram, EngineHost to) {
        int offset = wire.claim(datagram.length);
        wire.buffer().putBytes(offset, datagram);
        wire.submit(
                SendPath.DONT_FRAGMENT,
                null,
                offset,
                datagram.length,
                0,
                0,
                to.address(),
                UdpAddress.NONE,
                1,
                0);
    }

    private List<byte[]> receive(EngineHost host) {
        Await.until(
                "all datagrams arrive",
                LONG,
                () -> host.work() >= 0 && host.read(DataplaneCounter.DATAGRAMS_RECEIVED) == sent);
        return host.takeWithHeaders();
    }

    /** The payloads of the frames, cut into segments again. */
    private static byte[][] segments(List<byte[]> frames) {
        List<byte[]> payloads = new ArrayList<>();
        for (byte[] frame : frames) {
            for (int at = VnetHeader.LENGTH + FRAME_HEADERS; at < frame.length; at += SEGMENT) {
                payloads.add(Arrays.copyOfRange(frame, at, Math.min(frame.length, at + SEGMENT)));
            }
        }
        return payloads.toArray(byte[][]::new);
    }
}
