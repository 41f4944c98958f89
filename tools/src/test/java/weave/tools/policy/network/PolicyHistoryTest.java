package weave.tools.policy.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import weave.gossip.membership.SignedDocument;
import weave.tools.policy.Texts;
import weave.tools.policy.file.PolicyException;
import weave.tools.policy.network.PolicyHistory.Version;

class PolicyHistoryTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private final Random random = new Random(1);

    private PolicyText text(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return PolicyText.of("f", bytes);
    }

    private static PolicyHistory applying(List<PolicyText> texts) {
        PolicyHistory history = new PolicyHistory(List.of());
        for (int i = 0; i < texts.size(); i++) {
            byte[] body = PolicyHistory.encode(texts.get(i), history.versions());
            assertTrue(body.length <= SignedDocument.BODY_MAX);
            history = PolicyHistory.decode(i + 1, NOW, body);
        }
        return history;
    }

    private List<Long> kept(int count, int length) {
        return applying(Stream.generate(() -> text(length)).limit(count).toList())
                .versions()
                .stream()
                .map(Version::number)
                .toList();
    }

    @Test
    void shouldDropTheOldestVersionsWhenTheyAreTooManyOrTooLarge() {
        assertEquals(1 + PolicyHistory.EARLIER_MAX, kept(20, 100).size());
        assertEquals(List.of(5L, 4L, 3L), kept(5, 300_000));
        assertEquals(List.of(3L, 2L), kept(3, 2_000_000));
        assertEquals(List.of(2L), kept(2, 4_100_000));
        assertThrows(PolicyException.class, () -> text(SignedDocument.BODY_MAX));
    }

    @Test
    void shouldSkipEqualContentWhenChoosingThePreviousVersion() {
        PolicyText first = text(10);
        PolicyText second = text(10);
        assertEquals(
                Optional.of(new Version(1, NOW, first)),
                applying(List.of(first, second, second)).previous());
        assertEquals(Optional.empty(), applying(List.of(first, first)).previous());
    }

    @Test
    void shouldThrowOnlyPolicyExceptionsWhenTheBodyIsDamaged() {
        PolicyText text = PolicyText.of("f", Texts.file("a", "b", "{}").getBytes(UTF_8));
        byte[] body = PolicyHistory.encode(text, List.of(new Version(1, NOW, text)));
        int refused = 0;
        for (int round = 0; round < 2000; round++) {
            byte[] damaged =
                    Arrays.copyOf(
                            body,
                            random.nextBoolean() ? body.length : 1 + random.nextInt(body.length));
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            try {
                for (Version one : PolicyHistory.decode(2, NOW, damaged).versions()) {
                    assertEquals(1, one.text().load("f").policies().size());
                }
            } catch (PolicyException _) {
                refused++;
            }
        }
        assertTrue(refused > 1000);
    }
}
