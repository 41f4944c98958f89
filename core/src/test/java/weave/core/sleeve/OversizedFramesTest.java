package weave.core.sleeve;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.frame.Checksum;
import weave.core.frame.Ipv4;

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
        assertEquals(PathDecision.ANSWER_TOO_BIG, decide(frame, false, true));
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
    void shouldLeaveItToTheUnderlayWhenNoAnswerIsAllowed(String packet) {
        UnsafeBuffer frame = frame("", packet, PACKET);
        assertEquals(PathDecision.SEND_NON_DF, decide(frame, false, false));
        assertEquals(0, PacketTooBig.write(frame, 0, frame.capacity(), 1318, out, 0));
    }

    @Test
    void shouldNotAnswerWhenFloodedOrWithinTheMinimumMtu() {
        assertEquals(PathDecision.SEND_NON_DF, decide(frame("", IPV6, PACKET), true, false));
        assertEquals(PathDecision.SEND_NON_DF, decide(frame("81000005", IPV6, 1280), false, false));
        UnsafeBuffer superFrame = frame("", IPV6, 9000);
        assertEquals(
                PathDecision.SEND_NON_DF,
                PathDecision.decideTooBig(superFrame, 0, 9014, 1294, false, false));
    }

    @Test
    void shouldAnswerInTheVlanWhenTaggedIpv4HasDf() {
        UnsafeBuffer frame = frame("81000005", IPV4_DF, PACKET);
        assertEquals(PathDecision.ANSWER_TOO_BIG, decide(frame, false, true));
        assertEquals(
                18 + 56,
                FragmentationNeeded.writeBehindTags(frame, 0, frame.capacity(), 1318, out, 0));
        assertEquals(SWAPPED + "810000050800", hex(0, 18));
        assertEquals(1314, out.getShort(18 + 26, ByteOrder.BIG_ENDIAN));
    }

    @Test
    void shouldKeepTheTagsOnEveryPieceWhenTaggedIpv4IsFragmented() {
        UnsafeBuffer frame = frame("88a8000781000005", IPV4, PACKET);
        assertEquals(PathDecision.SEND_NON_DF, decide(frame, false, true));
        assertEquals(PathDecision.FRAGMENT, decide(frame, false, false));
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
            decide(frame, false, false);
            PacketTooBig.write(frame, 0, length, 1318, out, 0);
            FragmentationNeeded.writeBehindTags(frame, 0, length, 1318, out, 0);
            assertEquals(0, new Fragmenter().wrapBehindTags(frame, 0, length, 1318));
        }
    }

    private static int decide(UnsafeBuffer frame, boolean flooded, boolean fragmentsPass) {
        int length = frame.capacity();
        return PathDecision.decideTooBig(frame, 0, length, length, flooded, fragmentsPass);
    }

    private static UnsafeBuffer frame(String tags, String packet, int packetLength) {
        int length = 14 + tags.length() / 2 + packetLength;
        return new UnsafeBuffer(Arrays.copyOf(HEX.parseHex(MACS + tags + packet), length));
    }

    private String hex(int from, int to) {
        return HEX.formatHex(out.byteArray(), from, to);
    }
}
