package weave.tools.observe.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Seed;

class ProbeFlowTest {
    private static final ProbeFlow IPV4 = ProbeFlow.decode("TCP 10.32.0.1 192.0.2.1 80 61056");
    private static final ProbeFlow IPV6 = ProbeFlow.decode("ICMP fd00::1 fd00::2 0 61056");

    @ParameterizedTest
    @CsvSource({
        "0a200001 c0000201 ee81 0050, REQUEST",
        // After masquerading.
        "c0000202 c0000201 eebf 0050, REQUEST",
        "c0000201 c0000202 0050 ee81, REPLY",
        // The container's own connection.
        "0a200001 c0000201 eec0 0050,",
        "0a200009 0a200008 ee81 0050,"
    })
    void shouldTellItsPacketsWhenNatOrOtherTrafficIsThere(String rest, PacketKind kind) {
        byte[] packet = HexFormat.of().parseHex("450000280000400040060000" + rest.replace(" ", ""));

        assertEquals(Optional.ofNullable(kind), IPV4.kindOf(packet));
    }

    @ParameterizedTest
    @CsvSource({"0a200001 c0000201 ee81, REPLY", "0a200009 c0000201 8000,", "'', REPLY"})
    void shouldCountAnIcmpErrorOnlyWhenItMayQuoteTheFlow(String quoted, PacketKind kind) {
        String error = "450000380000400040010000 c0000201 0a200001 0303000000000000";
        String text = error + "450000280000400040060000" + quoted;
        byte[] packet = HexFormat.of().parseHex(text.replace(" ", ""));

        assertEquals(Optional.ofNullable(kind), IPV4.kindOf(packet));
    }

    @Test
    void shouldMatchNothingWhenPacketsAreRandomOrTruncated() {
        Random random = new Random(Seed.next(ProbeFlowTest.class));
        for (int round = 0; round < 20_000; round++) {
            byte[] packet = new byte[random.nextInt(70)];
            random.nextBytes(packet);
            if (packet.length > 9) {
                packet[0] = (byte) (List.of(0, 0x40, 0x60).get(round % 3) | random.nextInt(16));
                packet[6] = 58;
                packet[9] = (byte) (random.nextBoolean() ? 1 : 6);
            }
            assertTrue(IPV4.kindOf(packet).or(() -> IPV6.kindOf(packet)).isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "TCP 10.32.0.1 10.32.0.2 80",
                "SCTP 10.32.0.1 10.32.0.2 80 61056",
                "TCP 10.32.0.1 fd00::1 80 61056",
                "TCP localhost 10.32.0.2 80 61056",
                "TCP 10.32.0.1 10.32.0.2 65536 61056",
                // A peer must not watch the ports of other traffic.
                "TCP 10.32.0.1 10.32.0.2 80 32768"
            })
    void shouldRefuseAPeersRequestWhenItIsNoProbe(String text) {
        assertThrows(IllegalArgumentException.class, () -> ProbeFlow.decode(text));
    }

    @Test
    void shouldDecodeWhatItEncodesWhenAPeerAlsoSendsNewKinds() {
        InetAddress address = InetAddress.ofLiteral("fd00::1");
        ProbeFlow flow = ProbeFlow.of(Protocol.UDP, address, address, 53);
        Observation seen = new Observation(Set.of(PacketKind.REQUEST), Set.of(), true);

        assertEquals(flow, ProbeFlow.decode(flow.encode()));
        assertEquals(seen, Observation.decode("LATER " + seen.encode()));
    }
}
