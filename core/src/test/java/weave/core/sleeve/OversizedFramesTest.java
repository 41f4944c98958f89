package weave.core.sleeve;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.frame.Checksum;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.testkit.Seed;

/** IPv6 and tagged IPv4 that exceed the inner MTU. */
final class OversizedFramesTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String MACS = "020000000002020000000001";
    private static final String SWAPPED = "020000000001020000000002";
    private static final String ONE = "fd000000000000000000000000000001";
    private static final String TWO = "fd000000000000000000000000000002";
    private static final String IPV6 = "86dd6000000005381140" + ONE + TWO;
    private static final String IPV4 = "0800450005600001000040110000c0000201c0000202";
    private static final String IPV4_DF = "0800450005600001400040110000c0000201c0000202";
    private static final int PACKET = 1376;

    private final UnsafeBuffer out = new UnsafeBuffer(new byte[2048]);

    @ParameterizedTest
    @CsvSource({"'', 1318, 1318", "81000005, 1318, 1314", "88a8000781000005, 900, 1280"})
    void shouldAnswerPacketTooBigWhenIpv6ExceedsThePath(String tags, int mtu, int named) {
        UnsafeBuffer frame = frame(tags, IPV6, PACKET);
        int ip = 14 + tags.length() / 2;
        assertEquals(Oversize.FRAGMENT | Oversize.ANSWER, decide(frame, false));
        assertEquals(ip + 1280, PacketTooBig.write(frame, 0, frame.capacity(), mtu, out, 0));
        assertEquals(SWAPPED + tags + "86dd6000000004d83a40" + TWO + ONE + "0200", hex(0, ip + 42));
        assertEquals(named, out.getInt(ip + 44, ByteOrder.BIG_ENDIAN));
        assertEquals(IPV6.substring(4), hex(ip + 48, ip + 88));
        int sum = Checksum.add(Checksum.sum(out, ip + 8, 32 + 1240), 58 + 1240);
        assertEquals(0, Checksum.complement(sum));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "86dd6000000005381140" + ONE + "ff020000000000000000000000000001",
                "86dd6000000005381140" + "ff020000000000000000000000000001" + TWO,
                "86dd6000000005381140" + "00000000000000000000000000000000" + TWO,
                "86dd6000000005383a40" + ONE + TWO + "01",
                "86dd4000000005381140" + ONE + TWO,
                "810000018100000281000003" + IPV6,
                "88b5"
            })
    void shouldNotAnswerWhenTheRfcForbidsIt(String packet) {
        UnsafeBuffer frame = frame("", packet, PACKET);
        assertEquals(0, decide(frame, false) & Oversize.ANSWER);
        assertEquals(0, PacketTooBig.write(frame, 0, frame.capacity(), 1318, out, 0));
    }

    @Test
    void shouldNotAnswerWhenFloodedOrWithinTheMinimumMtu() {
        assertEquals(Oversize.FRAGMENT, decide(frame("", IPV6, PACKET), true));
        assertEquals(Oversize.FRAGMENT, decide(frame("81000005", IPV6, 1280), false));
        UnsafeBuffer superFrame = frame("", IPV6, 9000);
        assertEquals(Oversize.FRAGMENT, Oversize.decide(superFrame, 0, 1294, false));
    }

    @Test
    void shouldFragmentOnlyUdpWhenIpv4HasDf() {
        UnsafeBuffer tcp = frame("", IPV4_DF.replace("4011", "4006"), PACKET);
        assertEquals(Oversize.ANSWER, decide(tcp, false));
        assertEquals(Oversize.DROP, decide(tcp, true));
        assertEquals(Oversize.FRAGMENT, decide(frame("", IPV4_DF, PACKET), true));
        assertEquals(Oversize.NOT_IP, decide(frame("", "88b5", PACKET), false));
    }

    @Test
    void shouldRebuildThePayloadWhenIpv6FragmentsAreSplitAgain() {
        Random random = new Random(Seed.next(OversizedFramesTest.class));
        for (int round = 0; round < 200; round++) {
            int options = 8 * random.nextInt(3);
            String header =
                    options == 0
                            ? IPV6
                            : IPV6.replace("1140", "0040")
                                    + "11"
                                    + HEX.toHexDigits((byte) (options / 8 - 1));
            UnsafeBuffer frame = frame("81000005", header, PACKET);
            int start = 18 + 40 + options;
            byte[] payload = new byte[frame.capacity() - start];
            random.nextBytes(payload);
            frame.putBytes(start, payload);
            int mtu = random.nextInt(100, 600);

            List<UnsafeBuffer> pieces =
                    split(frame, random.nextInt(600, PACKET)).stream()
                            .flatMap(piece -> split(piece, mtu).stream())
                            .toList();

            byte[] joined = new byte[payload.length];
            for (UnsafeBuffer piece : pieces) {
                int field = piece.getShort(start + 2, ByteOrder.BIG_ENDIAN);
                assertTrue(piece.capacity() <= mtu + 14);
                assertEquals(piece.capacity() - 58, Ipv6.payloadLength(piece, 18));
                assertEquals(44, piece.getByte(options == 0 ? 24 : 58));
                assertEquals(Ipv4.PROTOCOL_UDP, piece.getByte(start));
                assertEquals(pieces.getFirst().getInt(start + 4), piece.getInt(start + 4));
                assertEquals(piece.equals(pieces.getLast()) ? 0 : 1, field & 1);
                piece.getBytes(start + 8, joined, field & ~7, piece.capacity() - start - 8);
            }
            assertArrayEquals(payload, joined);
        }
    }

    @Test
    void shouldStayWithinTheFrameWhenItsHeadersAreRandom() {
        Random random = new Random(Seed.next(OversizedFramesTest.class));
        int[] values = {0, 1, 2, 4, 6, 17, 43, 44, 60, 0x45, 0x4F, 0xF0, 0xFF};
        for (int round = 0; round < 20_000; round++) {
            UnsafeBuffer frame =
                    frame("", random.nextBoolean() ? IPV6 : IPV4_DF, random.nextInt(PACKET + 20));
            for (int i = 0; i < 12 && frame.capacity() > 14; i++) {
                int at = random.nextInt(14, Math.min(90, frame.capacity()));
                frame.putByte(at, (byte) values[random.nextInt(values.length)]);
            }
            decide(frame, false);
            MssClamp.apply(frame, 0, frame.capacity(), 600);
            split(frame, 600).forEach(piece -> assertTrue(piece.capacity() <= 614));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0204230001010402, 2, 1360",
        "0102042300000000, 3, 1360",
        "0402020405000000, 4, 1280",
        "0002042300000000, 3, 8960"
    })
    void shouldLowerTheMssAndKeepTheChecksumWhenASynOffersTooMuch(
            String options, int at, int expected) {
        String syn = "03e807d000000001000000007002ffff00000000" + options;
        UnsafeBuffer frame = frame("", IPV4_DF.replace("4011", "4006") + syn, 48);
        int before = Checksum.sum(frame, 34, 28);

        MssClamp.apply(frame, 0, frame.capacity(), 1400);

        assertEquals(expected, frame.getShort(54 + at, ByteOrder.BIG_ENDIAN));
        assertEquals(before, Checksum.sum(frame, 34, 28));
    }

    private List<UnsafeBuffer> split(UnsafeBuffer frame, int mtu) {
        IpFragmenter fragmenter = new IpFragmenter();
        return IntStream.range(0, fragmenter.wrap(frame, 0, frame.capacity(), mtu))
                .mapToObj(i -> Arrays.copyOf(out.byteArray(), fragmenter.write(i, out, 0)))
                .map(UnsafeBuffer::new)
                .toList();
    }

    @Test
    void shouldAnswerInTheVlanWhenTaggedIpv4HasDf() {
        UnsafeBuffer frame = frame("81000005", IPV4_DF, PACKET);
        assertEquals(Oversize.FRAGMENT | Oversize.ANSWER, decide(frame, false));
        assertEquals(
                18 + 56,
                FragmentationNeeded.writeBehindTags(frame, 0, frame.capacity(), 1318, out, 0));
        assertEquals(SWAPPED + "810000050800", hex(0, 18));
        assertEquals(1314, out.getShort(18 + 26, ByteOrder.BIG_ENDIAN));
    }

    @Test
    void shouldKeepTheTagsOnEveryPieceWhenTaggedIpv4IsFragmented() {
        UnsafeBuffer frame = frame("88a8000781000005", IPV4, PACKET);
        assertEquals(Oversize.FRAGMENT, decide(frame, false));
        Fragmenter fragmenter = new Fragmenter();
        assertEquals(2, fragmenter.wrapBehindTags(frame, 0, frame.capacity(), 1318));
        int[] payloads = {1288, 68};
        int[] fields = {Ipv4.FLAG_MF, 1288 / 8};
        for (int i = 0; i < payloads.length; i++) {
            fragmenter.write(i, out, 0);
            assertEquals(22 + 20 + payloads[i], fragmenter.frameLength(i));
            assertEquals(MACS + "88a80007810000050800", hex(0, 22));
            assertEquals(20 + payloads[i], Ipv4.totalLength(out, 22));
            assertEquals(fields[i], Ipv4.fragmentField(out, 22));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {IPV4, IPV4_DF, IPV6})
    void shouldStayWithinTheFrameWhenItIsCutOff(String packet) {
        byte[] whole = frame("88a8000781000005", packet, PACKET).byteArray();
        for (int length = 0; length < whole.length; length++) {
            UnsafeBuffer frame = new UnsafeBuffer(Arrays.copyOf(whole, length));
            decide(frame, false);
            PacketTooBig.write(frame, 0, length, 1318, out, 0);
            FragmentationNeeded.writeBehindTags(frame, 0, length, 1318, out, 0);
            assertEquals(0, new Fragmenter().wrapBehindTags(frame, 0, length, 1318));
        }
    }

    private static int decide(UnsafeBuffer frame, boolean flooded) {
        return Oversize.decide(frame, 0, frame.capacity(), flooded);
    }

    private static UnsafeBuffer frame(String tags, String packet, int packetLength) {
        int length = 14 + tags.length() / 2 + packetLength;
        return new UnsafeBuffer(Arrays.copyOf(HEX.parseHex(MACS + tags + packet), length));
    }

    private String hex(int from, int to) {
        return HEX.formatHex(out.byteArray(), from, to);
    }
}
