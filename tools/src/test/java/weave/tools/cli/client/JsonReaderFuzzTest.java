package weave.tools.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import weave.testkit.Seed;
import weave.tools.Mutations;

class JsonReaderFuzzTest {
    private static final List<String> TOKENS =
            List.of(
                    "[",
                    "{\"a\":",
                    "]",
                    "}",
                    "\"",
                    "\\",
                    "\\u",
                    ",",
                    "9",
                    "-",
                    "e2147483647",
                    "\0");

    private final Random random = new Random(Seed.next(JsonReaderFuzzTest.class));
    private final ObjectMapper jackson = new ObjectMapper();

    @Test
    void shouldReadWhatJacksonWrites() throws IOException {
        for (int round = 0; round < Seed.rounds(2_000); round++) {
            Object value = value(4);
            assertEquals(List.of(value), JsonReader.values(jackson.writeValueAsString(value)));
        }
    }

    @Test
    void shouldReadOrRefuseInOneLineWhenTextIsDamaged() throws IOException {
        for (int round = 0; round < Seed.rounds(10_000); round++) {
            String text = Mutations.of(jackson.writeValueAsString(value(3)), TOKENS, random);
            try {
                JsonReader.values(text);
            } catch (IOException refusal) {
                assertTrue(refusal.getMessage().matches("invalid JSON in the response.*"), text);
            }
        }
    }

    @Test
    void shouldRefuseWhenANumberIsHuge() {
        for (String number : List.of("9".repeat(100_000), "1e999999999", "1e-999999999")) {
            assertThrows(IOException.class, () -> JsonReader.values(number));
        }
    }

    private Object value(int depth) {
        return switch (random.nextInt(depth == 0 ? 4 : 6)) {
            case 0 -> random.nextBoolean();
            case 1 -> random.nextInt();
            case 2 -> random.nextLong(1L << 31, Long.MAX_VALUE);
            case 3 -> string();
            case 4 -> Stream.generate(() -> value(depth - 1)).limit(random.nextInt(4)).toList();
            default -> {
                Map<String, Object> fields = new LinkedHashMap<>();
                for (int i = random.nextInt(4); i > 0; i--) {
                    fields.put(string(), value(depth - 1));
                }
                yield fields;
            }
        };
    }

    private String string() {
        int[] points = random.ints(random.nextInt(6), 0, 300).toArray();
        return new String(points, 0, points.length);
    }
}
