package weave.core.frame;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Seed;

class TrafficClassTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final int DROP = -1;

    /** RFC 6040, figure 4, by inner and outer code point: Not-ECT, ECT(1), ECT(0), CE. */
    private static final int[][] DECAPSULATED = {
        {0, 0, 0, DROP}, {1, 1, 1, 3}, {2, 1, 2, 3}, {3, 3, 3, 3}
    };

    private final Random random = new Random(Seed.next(TrafficClassTest.class));

    @ParameterizedTest
    @ValueSource(strings = {"", "81000005", "88a8000781000005"})
    void shouldChangeOnlyEcnAndChecksumWhenDecapsulating(String tags) {
        for (int round = 0; round < 20_000; round++) {
            boolean isIpv4 = random.nextBoolean();
            int inner = random.nextInt(256);
            int outer = random.nextInt(256);
            byte[] rest = new byte[Ipv6.HEADER_LENGTH];
            random.nextBytes(rest);
            byte[] frame = frame(tags, isIpv4, inner, rest);
            UnsafeBuffer buffer = new UnsafeBuffer(frame);
            assertEquals(inner, TrafficClass.of(buffer, 0, frame.length));

            int ecn = DECAPSULATED[inner & 3][outer & 3];
            for (int times = 0; times < 2; times++) {
                assertEquals(ecn != DROP, TrafficClass.decapsulate(outer, buffer, 0, frame.length));
                int merged = ecn == DROP ? inner : (inner & ~3) | ecn;
                assertArrayEquals(frame(tags, isIpv4, merged, rest), frame);
            }
        }
    }

    @Test
    void shouldKeepAChecksumWrongWhenTheHeaderIsDamaged() {
        byte[] frame = frame("", true, TrafficClass.ECT_0, new byte[Ipv4.HEADER_LENGTH_MIN]);
        frame[Ethernet.HEADER_LENGTH + Ipv4.SOURCE_OFFSET] ^= 1;
        UnsafeBuffer buffer = new UnsafeBuffer(frame);
        assertTrue(TrafficClass.decapsulate(TrafficClass.CE, buffer, 0, frame.length));
        assertNotEquals(
                0xFFFF, Checksum.sum(buffer, Ethernet.HEADER_LENGTH, Ipv4.HEADER_LENGTH_MIN));
    }

    @Test
    void shouldLeaveAFrameAloneWhenItHoldsNoWholeIpHeader() {
        for (boolean isIpv4 : List.of(true, false)) {
            byte[] header = new byte[isIpv4 ? Ipv4.HEADER_LENGTH_MIN : Ipv6.HEADER_LENGTH];
            byte[] whole = frame("88a8000781000005", isIpv4, 0xBA, header);
            for (int length = 0; length < whole.length; length++) {
                assertUntouched(Arrays.copyOf(whole, length));
            }
            whole[VlanTags.HEADER_LENGTH_MAX - 1] ^= 6;
            assertUntouched(whole);
        }
    }

    private static void assertUntouched(byte[] frame) {
        UnsafeBuffer buffer = new UnsafeBuffer(frame.clone());
        assertEquals(0, TrafficClass.of(buffer, 0, frame.length));
        assertTrue(TrafficClass.decapsulate(TrafficClass.CE, buffer, 0, frame.length));
        assertArrayEquals(frame, buffer.byteArray());
    }

    private static byte[] frame(String tags, boolean isIpv4, int trafficClass, byte[] packet) {
        byte[] header = HEX.parseHex("02".repeat(12) + tags + (isIpv4 ? "0800" : "86dd"));
        ByteBuffer frame = ByteBuffer.allocate(header.length + packet.length);
        frame.put(header).put(packet);
        if (isIpv4) {
            frame.putShort(header.length, (short) (0x4500 | trafficClass));
            Ipv4.putHeaderChecksum(new UnsafeBuffer(frame.array()), header.length);
        } else {
            frame.putShort(header.length, (short) (0x6000 | trafficClass << 4 | (packet[1] & 0xF)));
        }
        return frame.array();
    }
}
