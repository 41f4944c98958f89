package weave.xdp.port;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.udp.NextHops.NextHop;
import weave.core.udp.UdpAddress;
import weave.testkit.Allocation;
import weave.testkit.Seed;
import weave.xdp.port.OuterModel.Reading;
import weave.xdp.port.OuterModel.Sum;
import weave.xdp.program.VlanTag;

class OuterHeadersTest {
    private static final int ROUNDS = 100_000;
    private static final int PAYLOAD_MAX = 1472;
    private static final long MAC = 0xFFFF_FFFF_FFFFL;
    private static final int[] NO_TAGS = {};
    private static final int PAYLOAD = 106;

    private final Random random = new Random(Seed.next(OuterHeadersTest.class));
    private final byte[] memory = new byte[4096];
    private final UnsafeBuffer buffer = new UnsafeBuffer(memory);
    private final OuterDecoder decoder = new OuterDecoder();

    @Test
    void shouldWriteWhatAStraightforwardWriterWrites() {
        for (int i = 0; i < ROUNDS / 10; i++) {
            boolean mayFragment = random.nextBoolean();
            boolean isComplete = random.nextBoolean();
            OuterModel model =
                    plain(
                            random.nextBoolean(),
                            mayFragment ? 0 : OuterModel.DONT_FRAGMENT,
                            isComplete ? Sum.FULL : Sum.PSEUDO_HEADER);
            byte[] expected = model.bytes();
            int offset = random.nextInt(100);
            random.nextBytes(memory);
            int length = model.payload().length;
            int payload = offset + expected.length - length;
            buffer.putBytes(payload, model.payload());

            OuterHeaders headers = new OuterHeaders(buffer, model.sourcePort());
            int port = model.destinationPort();
            assertEquals(offset, headers.put(payload, length, hop(model), port, !mayFragment, 0));
            if (isComplete) {
                headers.completeChecksum(payload, length, 0);
            }

            assertArrayEquals(
                    expected, Arrays.copyOfRange(memory, offset, offset + expected.length));
        }
    }

    private static NextHop hop(OuterModel model) {
        return new NextHop(
                model.destination(),
                model.source(),
                model.sourceMac(),
                model.destinationMac(),
                1500);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheTrafficClassWhenAFrameIsTagged(boolean isIpv6) {
        OuterHeaders headers = new OuterHeaders(buffer, 1);
        headers.vlan(List.of(new VlanTag(false, 7)));
        int frame = headers.put(PAYLOAD, 0, hop(plain(isIpv6, 0, Sum.FULL)), 2, true, 0xB9);
        headers.completeChecksum(PAYLOAD, 0, 0);

        assertEquals(0x8100_0007, buffer.getInt(frame + 12, ByteOrder.BIG_ENDIAN));
        assertEquals(isIpv6 ? 0x6B90 : 0x45B9, buffer.getShort(frame + 18, ByteOrder.BIG_ENDIAN));
        assertEquals(Arrival.DATAGRAM, decoder.decode(buffer, frame, PAYLOAD - frame));
        assertEquals(0xB9, decoder.trafficClass());
    }

    @Test
    void shouldDropAnIpv6PacketWhenItsSourceIsIpv4Mapped() {
        NextHop hop = new NextHop(address(true), address(false), 1, 2, 1500);
        int frame = new OuterHeaders(buffer, 1).put(PAYLOAD, 0, hop, 2, true, 0);

        assertEquals(Arrival.MALFORMED, decoder.decode(buffer, frame, PAYLOAD - frame));
    }

    @Test
    void shouldReadWhatAStraightforwardReaderReads() {
        Map<Arrival, Integer> seen = new EnumMap<>(Arrival.class);
        for (int i = 0; i < ROUNDS; i++) {
            byte[] frame = damaged(any().bytes());
            int offset = random.nextInt(100);
            buffer.putBytes(offset, frame);
            Reading expected = OuterModel.read(frame);
            assertEquals(expected, read(offset, frame.length), () -> hex(frame));
            seen.merge(expected.arrival(), 1, Integer::sum);
        }
        for (Arrival arrival : Arrival.values()) {
            int count = seen.getOrDefault(arrival, 0);
            assertTrue(arrival == Arrival.TOO_LONG || count > 100, arrival + ": " + count);
        }
    }

    @Test
    void shouldReadNoise() {
        for (int i = 0; i < ROUNDS; i++) {
            byte[] frame = new byte[random.nextInt(120)];
            random.nextBytes(frame);
            buffer.putBytes(0, frame);
            assertEquals(OuterModel.read(frame), read(0, frame.length), () -> hex(frame));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAllocateNothing(boolean isIpv6) {
        NextHop hop = hop(plain(isIpv6, 0, Sum.FULL));
        OuterHeaders headers = new OuterHeaders(buffer, 1);
        long bytes =
                Allocation.bytes(
                        10_000,
                        () -> {
                            int frame = headers.put(PAYLOAD, PAYLOAD_MAX, hop, 2, true, 0);
                            headers.completeChecksum(PAYLOAD, PAYLOAD_MAX, 0);
                            int length = PAYLOAD + PAYLOAD_MAX - frame;
                            if (decoder.decode(buffer, frame, length) != Arrival.DATAGRAM) {
                                throw new AssertionError("changed on its way");
                            }
                        });
        assertEquals(0, bytes);
    }

    /** As we write them. */
    private OuterModel plain(boolean isIpv6, int fragmentField, Sum sum) {
        return new OuterModel(
                random.nextLong() & MAC,
                random.nextLong() & MAC,
                NO_TAGS,
                0,
                0,
                fragmentField,
                address(isIpv6),
                random.nextInt(0x1_0000),
                address(isIpv6),
                random.nextInt(0x1_0000),
                payload(),
                sum,
                0);
    }

    private UdpAddress address(boolean isIpv6) {
        return isIpv6
                ? new UdpAddress(random.nextLong(), random.nextLong(), 0)
                : UdpAddress.ofIpv4(random.nextInt(), 0);
    }

    /** As they may come. */
    private OuterModel any() {
        OuterModel plain =
                plain(random.nextBoolean(), 0, Sum.values()[random.nextInt(Sum.values().length)]);
        int[] tags = random.ints(random.nextInt(4), 0, Integer.MAX_VALUE).map(this::tag).toArray();
        int[] fragmentFields = {0, 0, 0, OuterModel.DONT_FRAGMENT, 0x2000, 5, 0x8000};
        return new OuterModel(
                plain.sourceMac(),
                plain.destinationMac(),
                random.nextBoolean() ? NO_TAGS : tags,
                random.nextBoolean() ? 0 : 4 * random.nextInt(11),
                random.nextInt(0x1_0000),
                fragmentFields[random.nextInt(fragmentFields.length)],
                plain.source(),
                plain.sourcePort(),
                plain.destination(),
                plain.destinationPort(),
                plain.payload(),
                plain.checksum(),
                random.nextBoolean() ? 0 : random.nextInt(40));
    }

    private int tag(int control) {
        return (random.nextBoolean() ? 0x8100 : 0x88A8) << 16 | control & 0xFFFF;
    }

    /** Often of few kinds of bytes, so that sums come to 0 and to all ones. */
    private byte[] payload() {
        byte[] payload = new byte[random.nextInt(random.nextBoolean() ? 64 : PAYLOAD_MAX)];
        if (random.nextInt(4) > 0) {
            random.nextBytes(payload);
        }
        return payload;
    }

    /** Half of them as they were. */
    private byte[] damaged(byte[] frame) {
        if (random.nextInt(4) == 0) {
            int headers = Math.min(frame.length, 60);
            frame[random.nextInt(random.nextBoolean() ? headers : frame.length)] ^=
                    (byte) (1 << random.nextInt(8));
        }
        return random.nextInt(4) == 0 ? Arrays.copyOf(frame, random.nextInt(frame.length)) : frame;
    }

    private Reading read(int offset, int length) {
        Arrival arrival = decoder.decode(buffer, offset, length);
        if (!arrival.isGood()) {
            return new Reading(arrival, UdpAddress.NONE, 0, 0, null);
        }
        int payload = decoder.payloadOffset();
        return new Reading(
                arrival,
                decoder.source().copy(),
                decoder.destinationPort(),
                payload - offset,
                Arrays.copyOfRange(memory, payload, payload + decoder.payloadLength()));
    }

    private static String hex(byte[] frame) {
        return HexFormat.of().formatHex(frame);
    }
}
