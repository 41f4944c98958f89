package weave.kernel.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.kernel.endpoint.ResolvingPort.RESOLVER;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import weave.core.policy.AddressPrefix;
import weave.testkit.Privileged;
import weave.testkit.Seed;

/** Compares the programs' parser with an independent one, on generated and damaged answers. */
@Privileged
@Tag("bpf-loop")
class AnswerParserTest {
    private static final List<String> NAMES =
            List.of(
                    "api.example.com",
                    "A.b.Example.org",
                    "example.org",
                    "x|y.example.org",
                    "other.net",
                    "alias.example.net",
                    "edge.other.net");

    private static final int TYPE_DNAME = 39;

    private final Random random = new Random(Seed.next(AnswerParserTest.class));
    private final ResolvingPort client = new ResolvingPort();
    private int aliased;

    @BeforeEach
    void allowNames() {
        client.allow("api.example.com:443", "*.example.org:443");
    }

    @AfterEach
    void close() {
        client.close();
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private String anyName() {
        return NAMES.get(random.nextInt(NAMES.size()));
    }

    /** Most records continue the chain from the question. */
    private byte[] intactMessage(int id, int recordsMax) {
        String last = anyName();
        AnswerWriter writer = new AnswerWriter(random, id, last);
        for (int i = random.nextInt(recordsMax); i > 0; i--) {
            String owner = random.nextInt(5) > 0 ? last : anyName();
            int ttl = random.nextInt();
            switch (random.nextInt(8)) {
                case 0 -> writer.other(owner, random.nextInt(30), ttl, bytes(random.nextInt(20)));
                case 1 -> writer.other(owner, DnsMessages.TYPE_AAAA, ttl, bytes(16));
                case 2 -> writer.named(owner, TYPE_DNAME, ttl, anyName());
                case 3, 4 -> {
                    last = anyName();
                    writer.alias(owner, ttl, last);
                }
                default -> writer.other(owner, DnsMessages.TYPE_A, ttl, bytes(4));
            }
        }
        return writer.message();
    }

    /** Half of them are damaged, but not in their ID. */
    private byte[] message(int id, int recordsMax) {
        byte[] message = intactMessage(id, recordsMax);
        if (random.nextBoolean()) {
            return message;
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            message[random.nextInt(2, message.length)] =
                    (byte) (random.nextInt(4) == 0 ? 0xC0 : random.nextInt());
        }
        return random.nextBoolean()
                ? message
                : Arrays.copyOf(message, random.nextInt(message.length + 20));
    }

    private void assertLearned(DomainStatus.Counts before, List<byte[]> messages, byte[] input) {
        Supplier<String> hex = () -> HexFormat.of().formatHex(input);
        List<AnswerModel> models = messages.stream().map(AnswerModel::new).toList();
        List<AddressPrefix> allowed = models.stream().flatMap(one -> one.allowed.stream()).toList();
        DomainStatus.Counts after = client.counts();
        assertEquals(allowed.size(), after.learned() - before.learned(), hex);
        assertEquals(
                models.stream().mapToInt(one -> one.incomplete).sum(),
                after.incompleteAnswers() - before.incompleteAnswers(),
                hex);
        for (AddressPrefix address : Set.copyOf(allowed)) {
            assertEquals(
                    !ResolvingPort.DENIED_RANGE.contains(address),
                    client.connects(address, 443),
                    hex);
        }
        for (AnswerModel model : models) {
            model.others.forEach(address -> assertFalse(client.connects(address, 443), hex));
            aliased += model.aliased;
        }
    }

    @Test
    void shouldLearnWhatTheModelDoesWhenDatagramsAreGeneratedAndDamaged() {
        for (int round = Seed.rounds(10_000); round > 0; round--) {
            byte[] message = message(client.ask(RESOLVER, "a"), 8);
            DomainStatus.Counts before = client.counts();
            client.receive(RESOLVER, message);
            assertLearned(before, List.of(message), message);
        }
        assertTrue(aliased > Seed.rounds(200), aliased + " addresses of aliases");
    }

    @Test
    void shouldLearnWhatTheModelDoesWhenAStreamIsSplitRepeatedAndReordered() {
        for (int round = Seed.rounds(300); round > 0; round--) {
            List<byte[]> messages =
                    Stream.generate(() -> message(0, random.nextBoolean() ? 12 : 200))
                            .limit(4)
                            .toList();
            byte[] stream =
                    Packets.joined(
                            messages.stream().map(DnsMessages::framed).toArray(byte[][]::new));
            DomainStatus.Counts before = client.counts();
            int first = random.nextBoolean() ? random.nextInt() : -random.nextInt(3000);
            client.connectToResolver(first);

            int segmentMax = random.nextInt(8) == 0 ? 7 : 1400;
            for (int read = 0; read < stream.length; ) {
                int from =
                        Math.clamp(
                                read + (random.nextBoolean() ? 0 : random.nextInt(-9, 9)),
                                0,
                                stream.length - 1);
                int to = Math.min(stream.length, from + 1 + random.nextInt(segmentMax));
                byte[] data = Arrays.copyOfRange(stream, from, to);
                assertEquals(from <= read, client.segment(Packets.ACK, first + from, data));
                read = from <= read ? Math.max(read, to) : read;
            }

            assertLearned(before, messages, stream);
        }
        assertTrue(aliased > Seed.rounds(100), aliased + " addresses of aliases");
    }
}
