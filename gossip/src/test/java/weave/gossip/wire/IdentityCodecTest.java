package weave.gossip.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.wire.Incarnation.Standing;
import weave.testkit.Seed;

/** Identity messages and the feature that announces them. */
class IdentityCodecTest {
    private static final PeerName NAME = PeerName.parse("fa:01:82:03:04:05");
    private static final Incarnation OLD = new Incarnation(-2, Standing.JOINED, 86_400_000);
    private static final Incarnation NEW = new Incarnation(7, Standing.ALONE, 12);
    private static final List<IdentityMessage> MESSAGES =
            List.of(
                    new IdentityMessage.Admit(),
                    new IdentityMessage.Verifying(),
                    new IdentityMessage.Challenge(1, NAME, NEW, "", List.of()),
                    new IdentityMessage.Challenge(
                            0,
                            NAME,
                            NEW,
                            "10.0.0.9",
                            Collections.nCopies(IdentityMessage.PATH_MAX, NAME)),
                    new IdentityMessage.Alive(-1, NAME, NEW, OLD, "255.255.255.255"),
                    new IdentityMessage.Absent(NAME, -7),
                    new IdentityMessage.Delivered(NAME, 7));

    private final Random random = new Random(Seed.next(IdentityCodecTest.class));

    @Test
    void shouldDecodeTheSameWhenEncoded() throws WireException {
        for (IdentityMessage message : MESSAGES) {
            assertEquals(message, IdentityMessage.decode(message.encode()));
        }
        assertEquals(Optional.of(OLD), announced(OLD.toFeature()));
        assertEquals(Optional.of(OLD), announced("joined 86400000 later words"));
    }

    @Test
    void shouldHaveTheDocumentedLayoutWhenEncoded() {
        assertEquals(
                "03 0000000000000001 fa0182030405 0000000000000007 01 000000000000000c 01 31 00"
                        .replace(" ", ""),
                HexFormat.of()
                        .formatHex(
                                new IdentityMessage.Challenge(1, NAME, NEW, "1", List.of())
                                        .encode()));
    }

    @Test
    void shouldRejectAMessageWhenItIsTruncated() {
        for (IdentityMessage message : MESSAGES) {
            byte[] bytes = message.encode();
            for (int length = 0; length < bytes.length; length++) {
                byte[] cut = Arrays.copyOf(bytes, length);
                assertThrows(WireException.class, () -> IdentityMessage.decode(cut));
            }
        }
    }

    @Test
    void shouldDecodeOrRejectWhenBytesAreDamaged() throws WireException {
        int accepted = 0;
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = damaged(MESSAGES.get(random.nextInt(MESSAGES.size())).encode());
            IdentityMessage message;
            try {
                message = IdentityMessage.decode(bytes);
            } catch (WireException expected) {
                continue;
            }
            accepted++;
            assertEquals(message, IdentityMessage.decode(message.encode()));
        }
        assertTrue(accepted > 1000, "accepted " + accepted);
    }

    @Test
    void shouldParseOrRejectWhenTheFeatureIsDamaged() {
        String alphabet = "0123456789 -+jé\n";
        for (int i = 0; i < 5_000; i++) {
            StringBuilder value = new StringBuilder("joined 99999999999999");
            for (int edits = random.nextInt(8); edits > 0; edits--) {
                char inserted = alphabet.charAt(random.nextInt(alphabet.length()));
                value.insert(random.nextInt(value.length() + 1), inserted);
            }
            try {
                long age = announced(value.toString()).orElseThrow().ageMillis();
                assertTrue(age >= 0 && age <= Incarnation.AGE_MAX, value.toString());
            } catch (WireException expected) {
                assertNotNull(expected.getMessage());
            }
        }
    }

    private byte[] damaged(byte[] bytes) {
        byte[] copy = Arrays.copyOf(bytes, Math.max(1, bytes.length + random.nextInt(-2, 40)));
        for (int edits = random.nextInt(4); edits > 0; edits--) {
            copy[random.nextInt(Math.min(copy.length, 64))] = (byte) random.nextInt();
        }
        return copy;
    }

    private static Optional<Incarnation> announced(String value) throws WireException {
        Map<String, String> others = Map.of(Incarnation.FEATURE, value);
        return Incarnation.of(
                Features.announced(NAME, "", OLD.uid(), 1, 1, false, List.of(), others));
    }
}
