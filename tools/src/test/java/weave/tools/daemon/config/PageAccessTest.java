package weave.tools.daemon.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.tools.support.http.HttpAddress;

/** At which addresses the live page is. */
class PageAccessTest {
    private final Arguments arguments = new Arguments(new Environment(Map.of(), "host1"));

    @ParameterizedTest
    @CsvSource({
        "loopback, true, false, true",
        "everywhere, true, true, true",
        "off, false, false, false",
    })
    void shouldShowThePageWhereItIsWanted(
            String given, boolean atLoopback, boolean atAll, boolean atSocket) {
        PageAccess page = arguments.page(given);
        assertEquals(atLoopback, page.isAt(HttpAddress.parse("127.0.0.1:6784")));
        assertEquals(atAll, page.isAt(HttpAddress.parse(":6784")));
        assertEquals(atSocket, page.isAt(HttpAddress.parse("/run/weaved.sock")));
        assertFalse(page.isAt(HttpAddress.parse("")));
    }

    @Test
    void shouldShowItToThisHostUnlessToldOtherwise() {
        assertEquals(PageAccess.LOOPBACK, arguments.page(null));
        assertEquals(
                "--page: \"anybody\": want loopback, everywhere or off",
                assertThrows(UsageException.class, () -> arguments.page("anybody")).getMessage());
    }
}
