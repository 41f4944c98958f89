package weave.tools.cli.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.tools.cli.command.CommandException;

class NamespaceResolverTest {
    private static final List<String> SETTINGS =
            List.of("nameserver 10.32.0.1", "search weave.local");

    @TempDir Path etc;

    private final List<String> notes = new ArrayList<>();
    private NamespaceResolver resolver;
    private Path folder;

    @BeforeEach
    void create() throws IOException {
        Files.writeString(etc.resolve("resolv.conf"), "nameserver 127.0.0.53\n");
        resolver = new NamespaceResolver(etc, "box");
        folder = etc.resolve("netns/box");
    }

    private List<String> active(String file) throws IOException {
        return Files.readAllLines(folder.resolve(file)).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    @Test
    void shouldLeaveNothingWhenRestored() throws IOException {
        Files.writeString(etc.resolve("nsswitch.conf"), "hosts: files dns # resolve\n");
        resolver.write(List.of("nameserver 10.32.0.9"), notes::add);
        resolver.write(SETTINGS, notes::add);
        assertEquals(SETTINGS, active("resolv.conf"));
        assertFalse(Files.exists(folder.resolve("nsswitch.conf")));
        resolver.restore("retry", notes::add);
        assertFalse(Files.exists(folder));
        assertEquals(List.of(), notes);
    }

    @Test
    void shouldKeepTheUsersSettingsWhenTheFileExists() throws IOException {
        String own = "# mine\r\nnameserver 192.0.2.1\r\noptions ndots:2\n";
        Path file = Files.writeString(Files.createDirectories(folder).resolve("resolv.conf"), own);
        Object inode = Files.getAttribute(file, "unix:ino");
        resolver.write(SETTINGS, notes::add);
        resolver.write(SETTINGS, notes::add);
        assertEquals(
                List.of(SETTINGS.get(0), SETTINGS.get(1), "options ndots:2"),
                active("resolv.conf"));
        assertEquals(inode, Files.getAttribute(file, "unix:ino"));
        assertEquals(1, notes.size(), notes.toString());
        resolver.restore("retry", notes::add);
        assertEquals(own, Files.readString(file));
    }

    @ParameterizedTest
    @CsvSource({
        "files myhostname resolve [!UNAVAIL=return] dns, files myhostname dns",
        "files mdns4_minimal [NOTFOUND=return] dns mdns4, files dns",
        "mymachines resolve [!UNAVAIL=return] files, mymachines files dns"
    })
    void shouldUseResolvConfWhenTheHostAsksADaemon(String modules, String expected)
            throws IOException {
        Files.writeString(
                etc.resolve("nsswitch.conf"), "passwd: files sss\nhosts: " + modules + "\n");
        resolver.write(SETTINGS, notes::add);
        resolver.write(SETTINGS, notes::add);
        assertEquals(List.of("hosts: " + expected, "passwd: files sss"), active("nsswitch.conf"));
        resolver.restore("retry", notes::add);
        assertFalse(Files.exists(folder));
    }

    @Test
    void shouldRefuseWhenTheFileIsALinkOrTheHostHasNone() throws IOException {
        Files.createSymbolicLink(
                Files.createDirectories(folder).resolve("resolv.conf"), etc.resolve("resolv.conf"));
        assertTrue(
                assertThrows(CommandException.class, resolver::check)
                        .getMessage()
                        .contains("is a link"));
        Files.delete(etc.resolve("resolv.conf"));
        assertTrue(
                assertThrows(CommandException.class, resolver::check)
                        .getMessage()
                        .contains("is missing"));
    }
}
