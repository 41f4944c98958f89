package weave.tools.support.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpAddressTest {
    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:6784, 127.0.0.1:6784",
        ":65535, 0.0.0.0:65535",
        "[0:0:0:0:0:0:0:1]:0, [::1]:0",
        "/run/weave.sock, /run/weave.sock",
        "' ', off"
    })
    void shouldReadAddressesPathsAndNothing(String text, String expected) {
        assertEquals(expected, HttpAddress.parse(text).toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "127.0.0.1",
                "127.0.0.1:",
                "127.0.0.1:65536",
                "127.0.0.1:100000",
                "127.0.0.1:x",
                "::1:80",
                "[::1:80",
                "::1]:80",
                "run/weave.sock"
            })
    void shouldSayWhatIsAcceptedWhenItIsNone(String text) {
        String message =
                assertThrows(IllegalArgumentException.class, () -> HttpAddress.parse(text))
                        .getMessage();
        assertTrue(message.startsWith("\"" + text + "\" is no address: want host:port"), message);
    }

    @Test
    void shouldTakeThePathOfASocketThatTheKernelTakes() {
        String longest = "/" + "s".repeat(HttpAddress.UNIX_PATH_LENGTH_MAX - 1);
        assertEquals(longest, HttpAddress.parse(longest).toString());
        assertThrows(IllegalArgumentException.class, () -> HttpAddress.parse(longest + "s"));
        assertThrows(IllegalArgumentException.class, () -> HttpAddress.parse("/a\0b"));
    }
}
