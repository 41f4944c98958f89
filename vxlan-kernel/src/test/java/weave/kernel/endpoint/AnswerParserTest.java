package weave.kernel.endpoint;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.kernel.endpoint.ResolvingPort.RESOLVER;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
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
                    "other.net");

    private static final Set<AddressPrefix> EXCLUDED =
            ResolvingPort.compile("a.b:1").domains().excluded();

    private final Random random = new Random(Seed.next(AnswerParserTest.class));
    private final ResolvingPort client = new ResolvingPort();

    @BeforeEach
    void allowNames() {
        client.allow("api.example.com:443", "*.example.org:443");
    }

    @AfterEach
    void close() {
        client.close();
    }

    /** The addresses of a message up to its first fault. */
    private static List<AddressPrefix> expected(byte[] message) {
        List<AddressPrefix> found = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(message);
        try {
            in.getShort();
            int flags = in.getShort();
            int questions = in.getShort();
            int answers = in.getChar();
            in.getInt();
            if ((flags & 0xF80F) != 0x8000
                    || questions != 1
                    || !isAllowed(in)
                    || (short) in.getInt() != 1) {
                return found;
            }
            for (int i = 0; i < answers && skipName(in); i++) {
                int typeAndClass = in.getInt();
                in.getInt();
                byte[] data = new byte[in.getChar()];
                in.get(data);
                if (typeAndClass == (data.length == 4 ? 0x1_0001 : 0x1C_0001)) {
                    AddressPrefix.of(data)
                            .filter(AnswerParserTest::isOutside)
                            .ifPresent(found::add);
                }
            }
        } catch (BufferUnderflowException truncated) {
            return found;
        }
        return found;
    }

    private static boolean isOutside(AddressPrefix address) {
        return EXCLUDED.stream().noneMatch(range -> range.contains(address));
    }

    private static boolean isAllowed(ByteBuffer in) {
        List<String> labels = new ArrayList<>();
        for (int length = in.get() & 0xFF; length != 0; length = in.get() & 0xFF) {
            byte[] label = new byte[length];
            in.get(label);
            String text = new String(label, ISO_8859_1);
            if (length > 63 || text.contains(".") || text.contains("\0")) {
                return false;
            }
            labels.add(text.toLowerCase(Locale.ROOT));
        }
        String name = String.join(".", labels);
        return name.length() <= 253
                && (name.equals("api.example.com") || name.endsWith(".example.org"));
    }

    private static boolean skipName(ByteBuffer in) {
        for (int length = in.get() & 0xFF; length != 0; length = in.get() & 0xFF) {
            if (length > 63) {
                in.get();
                return length >= 0xC0;
            }
            in.get(new byte[length]);
        }
        return true;
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private byte[] record() {
        byte[] owner =
                random.nextBoolean()
                        ? DnsMessages.toQuestion()
                        : DnsMessages.name("edge.example.net");
        return switch (random.nextInt(5)) {
            case 0 ->
                    DnsMessages.record(
                            owner, random.nextInt(30), random.nextInt(), bytes(random.nextInt(20)));
            case 1 -> DnsMessages.record(owner, DnsMessages.TYPE_AAAA, random.nextInt(), bytes(16));
            default -> DnsMessages.record(owner, DnsMessages.TYPE_A, random.nextInt(), bytes(4));
        };
    }

    /** Half of them are damaged, but not in their ID. */
    private byte[] message(int id, int recordsMax) {
        List<byte[]> records =
                Stream.generate(this::record).limit(random.nextInt(recordsMax)).toList();
        byte[] message =
                DnsMessages.message(
                        id, DnsMessages.ANSWER, NAMES.get(random.nextInt(NAMES.size())), records);
        if (random.nextBoolean()) {
            return message;
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            message[random.nextInt(2, message.length)] = (byte) random.nextInt();
        }
        return random.nextBoolean()
                ? message
                : Arrays.copyOf(message, random.nextInt(message.length + 20));
    }

    private void assertLearned(long before, List<AddressPrefix> addresses, byte[] input) {
        Supplier<String> hex = () -> HexFormat.of().formatHex(input);
        assertEquals(addresses.size(), client.counts().learned() - before, hex);
        for (AddressPrefix address : addresses) {
            assertEquals(
                    !ResolvingPort.DENIED_RANGE.contains(address),
                    client.connects(address, 443),
                    hex);
        }
    }

    @Test
    void shouldLearnWhatTheModelDoesWhenDatagramsAreGeneratedAndDamaged() {
        for (int round = Seed.rounds(10_000); round > 0; round--) {
            byte[] message = message(client.ask(RESOLVER, "a"), 8);
            long before = client.counts().learned();

            client.receive(RESOLVER, message);

            assertLearned(before, expected(message), message);
        }
        assertTrue(client.counts().learned() > Seed.rounds(1000));
    }

    @Test
    void shouldLearnWhatTheModelDoesWhenAStreamIsSplitRepeatedAndReordered() {
        for (int round = Seed.rounds(300); round > 0; round--) {
            List<byte[]> messages = Stream.generate(() -> message(0, 200)).limit(4).toList();
            byte[] stream =
                    Packets.joined(
                            messages.stream().map(DnsMessages::framed).toArray(byte[][]::new));
            long before = client.counts().learned();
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

            assertLearned(
                    before,
                    messages.stream().flatMap(one -> expected(one).stream()).toList(),
                    stream);
        }
        assertEquals(0, client.counts().incompleteAnswers());
        assertTrue(client.counts().learned() > Seed.rounds(1000));
    }
}
