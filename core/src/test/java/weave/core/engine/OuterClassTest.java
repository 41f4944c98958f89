package weave.core.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.control.ForwardingSnapshot;
import weave.core.fakes.SteeredUplinks;
import weave.core.frame.Checksum;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.TrafficClass;
import weave.core.frame.VnetHeader;
import weave.core.sleeve.SleeveLayout;
import weave.core.udp.DatagramSource;
import weave.core.udp.DatagramTarget;
import weave.core.udp.SendPath;
import weave.core.udp.UdpAddress;
import weave.testkit.Allocation;
import weave.testkit.Await;
import weave.testkit.Seed;

/** Two engines on loopback. The test receives a's datagrams, and passes them on with marks. */
class OuterClassTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int MTU = 1438;
    private static final int QUEUES = 2;
    private static final long MAC_A = 0x02_0000_0000_0AL;
    private static final long MAC_B = 0x02_0000_0000_0BL;
    private static final int IP = Ethernet.HEADER_LENGTH;
    private static final int EF = 46 << TrafficClass.DSCP_SHIFT;
    private static final int SEGMENT = 1000;
    private static final int SEGMENTS = 8;
    private static final int TCP_HEADERS = 54;

    private record Datagram(byte[] bytes, int trafficClass) {}

    private final Random random = new Random(Seed.next(OuterClassTest.class));
    private final SteeredUplinks uplinks = new SteeredUplinks(QUEUES);
    private final EngineHost a = new EngineHost(0xA, 1);
    private final EngineHost b = new EngineHost(0xB, QUEUES, uplinks.all());
    private final SteeredUplinks path = new SteeredUplinks(1);
    private final SleeveConnection toB = connect(a, b);
    private final SleeveConnection toA = connect(b, a);

    private static SleeveConnection connect(EngineHost from, EngineHost to) {
        from.routes.publishRelease(
                new ForwardingSnapshot.Builder(1, from.name)
                        .route(to.name, to.name)
                        .broadcast(from.name, new long[] {to.name})
                        .build());
        return from.connect(to, MTU);
    }

    @BeforeEach
    void intercept() {
        toB.path().publishRemoteAddress(path.address(0));
        // Segments are joined only for a known container.
        b.port.put(TestFrames.frame(MAC_A, MAC_B, 60));
        Await.until("a learns", LONG, () -> b.work() + a.work() >= 0 && !a.take().isEmpty());
    }

    @AfterEach
    void close() {
        a.close();
        b.close();
        uplinks.close();
        path.close();
    }

    @Test
    void shouldShareADatagramOnlyWhenTheClassesAreEqual() {
        enableEcn();
        IntStream.of(0, 0, EF, EF, EF | 2, 3, 0).forEach(each -> a.port.put(packet(each, 100)));
        assertEquals(List.of(0, EF, EF | 2, 3, 0), classes(sent(5)));
    }

    @Test
    void shouldSendNotEctAndIgnoreMarksWhenTheNeighbourLacksEcn() {
        a.port.put(packet(EF | TrafficClass.ECT_0, 100));
        a.port.put(packet(0, 100));
        List<Datagram> datagrams = sent(2);
        assertEquals(List.of(EF, 0), classes(datagrams));

        pass(datagrams, _ -> TrafficClass.CE, 0);
        assertEquals(List.of(EF | TrafficClass.ECT_0, 0), deliveredClasses(2));
    }

    @Test
    void shouldSendAHeartbeatAsClassZeroWhenItFollowsAnotherClass() {
        enableEcn();
        a.port.put(packet(EF | TrafficClass.ECT_0, 100));
        sent(1);
        assertTrue(a.engine.queues().getFirst().specials().offer(toB.id(), SleeveLayout.DF, 22, 1));
        assertEquals(List.of(0), classes(sent(1)));
    }

    @Test
    void shouldMarkEveryFragmentWhenAPacketIsFragmented() {
        enableEcn();
        a.port.put(packet(EF | TrafficClass.ECT_1, 4000));
        List<Datagram> datagrams = sent(3);
        assertEquals(Collections.nCopies(3, EF | TrafficClass.ECT_1), classes(datagrams));
    }

    /** Through each queue, so that one of them hands the datagrams over. */
    @Test
    void shouldNeitherLoseNorSpreadAMarkWhenSegmentsAreJoined() {
        enableEcn();
        for (int marks = 0; marks < 1 << SEGMENTS; marks++) {
            a.port.putWithHeader(superFrame());
            List<Datagram> datagrams = sent(SEGMENTS);
            assertEquals(
                    Collections.nCopies(SEGMENTS, EF | TrafficClass.ECT_0), classes(datagrams));

            int marked = marks;
            IntUnaryOperator ecn = i -> TrafficClass.ECT_0 | (marked >> i & 1);
            pass(datagrams, ecn, random.nextInt(QUEUES));
            assertEquals(
                    IntStream.range(0, SEGMENTS).mapToObj(i -> EF | ecn.applyAsInt(i)).toList(),
                    deliveredClasses(SEGMENTS));
        }
    }

    @Test
    void shouldDropAndCountWhenAPacketWithoutEcnIsMarked() {
        enableEcn();
        a.port.put(packet(0, 100));
        a.port.put(packet(TrafficClass.ECT_1, 100));
        pass(sent(2), _ -> TrafficClass.CE, 0);
        assertEquals(List.of(TrafficClass.CE), deliveredClasses(1));
        assertEquals(1, b.read(DataplaneCounter.RECEIVE_CE_NOT_ECT));
    }

    @Test
    void shouldNotAllocateWhenPacketsHaveAClass() {
        enableEcn();
        toB.path().publishRemoteAddress(b.address());
        a.repeat(packet(EF | TrafficClass.ECT_1, 1000));
        b.repeat(TestFrames.frame(MAC_A, MAC_B, 60));
        Runnable work =
                () -> {
                    a.work();
                    b.work();
                };
        assertEquals(0, Allocation.bytes(20_000, work));
        assertTrue(b.read(DataplaneCounter.FRAMES_INJECTED) > Seed.rounds(10_000));
    }

    private void enableEcn() {
        toA.enableEcn();
        toB.enableEcn();
    }

    /** IPv4 without DF. */
    private static byte[] packet(int trafficClass, int length) {
        byte[] frame = TestFrames.frame(MAC_B, MAC_A, length);
        ByteBuffer.wrap(frame).putInt(Ethernet.TYPE_OFFSET, 0x0800_4500 | trafficClass);
        Ipv4.putFragment(new UnsafeBuffer(frame), IP, length - IP, 0);
        return frame;
    }

    private byte[] superFrame() {
        byte[] bytes = TestFrames.superFrame(random, MAC_B, MAC_A, SEGMENT, SEGMENTS * SEGMENT);
        bytes[VnetHeader.LENGTH + IP + Ipv4.TYPE_OF_SERVICE_OFFSET] =
                (byte) (EF | TrafficClass.ECT_0);
        return bytes;
    }

    private List<Datagram> sent(int count) {
        DatagramSource source = path.all().getFirst().source();
        List<Datagram> datagrams = new ArrayList<>();
        Await.until(
                () -> datagrams.size() + " of " + count + " datagrams",
                LONG,
                () -> {
                    a.work();
                    int messages = source.receive();
                    for (int i = 0; i < messages; i++) {
                        byte[] bytes = new byte[source.length(i)];
                        source.memory().buffer().getBytes(source.offset(i), bytes);
                        datagrams.add(new Datagram(bytes, source.trafficClass(i)));
                    }
                    return datagrams.size() >= count;
                });
        return datagrams;
    }

    private static List<Integer> classes(List<Datagram> datagrams) {
        return datagrams.stream().map(Datagram::trafficClass).toList();
    }

    private void pass(List<Datagram> datagrams, IntUnaryOperator classOf, int queue) {
        DatagramTarget wire = a.engine.queues().getFirst().sender();
        UdpAddress to = random.nextBoolean() ? b.address() : uplinks.address(queue);
        for (int i = 0; i < datagrams.size(); i++) {
            byte[] bytes = datagrams.get(i).bytes();
            int at = wire.claim(bytes.length);
            wire.buffer().putBytes(at, bytes);
            int outer = classOf.applyAsInt(i);
            wire.submit(
                    SendPath.DONT_FRAGMENT,
                    null,
                    at,
                    bytes.length,
                    0,
                    0,
                    to,
                    UdpAddress.NONE,
                    1,
                    outer);
        }
        wire.flush();
    }

    /** The class of each packet; a GSO frame counts as its segments. */
    private List<Integer> deliveredClasses(int count) {
        List<Integer> classes = new ArrayList<>();
        Await.until(
                () -> classes + " of " + count,
                LONG,
                () -> {
                    b.work();
                    for (byte[] frame : b.take()) {
                        UnsafeBuffer buffer = new UnsafeBuffer(frame);
                        assertEquals(0xFFFF, Checksum.sum(buffer, IP, Ipv4.HEADER_LENGTH_MIN));
                        int segments = Math.ceilDiv(frame.length - TCP_HEADERS, SEGMENT);
                        int trafficClass = TrafficClass.of(buffer, 0, frame.length);
                        classes.addAll(Collections.nCopies(segments, trafficClass));
                    }
                    return classes.size() >= count;
                });
        return classes;
    }
}
