package weave.tools.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.tools.support.http.HttpAddress;

/** Where the live page can be opened. */
class DesktopTest {
    private static final HttpAddress.Tcp SERVED =
            (HttpAddress.Tcp) HttpAddress.parse("127.0.0.1:6784");

    private static Desktop desktop(String user, Map<String, String> environment) {
        return new Desktop(name -> environment.getOrDefault(name, ""), user);
    }

    @Test
    void shouldOpenABrowserOnlyWhereOneWouldStart() {
        assertTrue(desktop("ann", Map.of("DISPLAY", ":0")).isThere());
        assertTrue(desktop("ann", Map.of("WAYLAND_DISPLAY", "wayland-0")).isThere());
        assertFalse(desktop("root", Map.of("DISPLAY", ":0")).isThere());
        assertFalse(desktop("ann", Map.of()).isThere());
    }

    @Test
    void shouldSayHowToGetThereOverSsh() {
        Map<String, String> ssh =
                Map.of("SSH_CONNECTION", "192.0.2.7 51515 192.0.2.1 22", "SUDO_USER", "ann");
        assertEquals(
                Optional.of("ssh -N -L 6784:127.0.0.1:6784 ann@192.0.2.1"),
                desktop("root", ssh).forward(SERVED));
        assertEquals(Optional.empty(), desktop("ann", Map.of()).forward(SERVED));
    }

    @Test
    void shouldNameAnAddressThatBrowsersReach() {
        assertEquals("http://127.0.0.1:6784/", Desktop.page(SERVED));
        HttpAddress everywhere = HttpAddress.parse(":6784");
        assertEquals("http://127.0.0.1:6784/", Desktop.page((HttpAddress.Tcp) everywhere));
        HttpAddress six = HttpAddress.parse("[::1]:80");
        assertTrue(Desktop.page((HttpAddress.Tcp) six).startsWith("http://["));
    }
}
