package weave.tools.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonReaderTest {
    @Test
    void shouldReadValuesOfEveryKind() throws IOException {
        assertEquals(
                List.of(
                        Map.of("a", List.of(), "b c", Map.of()),
                        Arrays.asList(1, -2_147_483_649L, null, true, false),
                        new BigDecimal("-0.5e3"),
                        new BigInteger("18446744073709551615")),
                JsonReader.values(
                        """
                        {"a":[], "b c" : { }}[1,-2147483649, null ,true,false]
                        -0.5e3 18446744073709551615
                        """));
        assertEquals(List.of(), JsonReader.values(" \n"));
    }

    @Test
    void shouldReadWhatStringsEscape() throws IOException {
        assertEquals(
                List.of("", "\"\\/\b\f\n\r\t é€😀"),
                JsonReader.values("\"\"\"\\\"\\\\\\/\\b\\f\\n\\r\\t \\u00e9€\\uD83D\\uDE00\""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{",
                "[1",
                "[1,]",
                "[1 2]",
                "{\"a\"}",
                "{\"a\":}",
                "{a:1}",
                "{,}",
                "\"a",
                "\"\\",
                "\"\\x\"",
                "\"\\u12g4\"",
                "tru",
                "-",
                "1.2.3",
                "]",
                "<html>",
                "weaved"
            })
    void shouldRefuseWhatIsNoJson(String text) {
        assertThrows(IOException.class, () -> JsonReader.values(text));
    }

    @Test
    void shouldRefuseToGoTooDeep() throws IOException {
        assertEquals(1, JsonReader.values("[".repeat(100) + "]".repeat(100)).size());
        assertThrows(IOException.class, () -> JsonReader.values("[".repeat(1_000_000)));
    }
}
