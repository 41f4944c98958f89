package weave.tools.daemon.config;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.tools.weaved.Flags;

class IdentityFlagTest {
    private static final Path KEY = Path.of("/var/lib/weave/weaveidentity");

    @TempDir Path folder;

    static Stream<Arguments> savedFiles() {
        return Stream.of(
                        "# peers\nhost2\n",
                        "# Zürich\r\n--password='a b'\r\n",
                        "--nickname=Zürich",
                        "host2 # the last line",
                        "# old\rhost2\r",
                        "--password=secret \\\n",
                        "#--identity-file=/old\n",
                        "host2 # not --identity-file=/old\n")
                .flatMap(text ->
                        Stream.of(
                                Arguments.of(text, "UTF-8"),
                                Arguments.of(text, "ISO-8859-1"),
                                Arguments.of(text, "UTF-16LE"),
                                Arguments.of("\uFEFF" + text, "UTF-8"),
                                Arguments.of("\uFEFF" + text, "UTF-16LE"),
                                Arguments.of("\uFEFF" + text, "UTF-16BE")));
    }

    @ParameterizedTest
    @MethodSource("savedFiles")
    void shouldChangeNothingElseWhenAddingAndRemoving(String text, Charset charset)
            throws IOException {
        byte[] saved = text.getBytes(charset);
        Path file = Files.write(folder.resolve("weaved.conf"), saved);
        List<String> before = arguments(file);

        assertTrue(IdentityFlag.add(file, KEY));
        assertFalse(IdentityFlag.add(file, KEY));
        List<String> expected = new ArrayList<>(before);
        expected.add("--identity-file=" + KEY);
        assertEquals(expected, arguments(file));
        assertEquals(List.of(), Flags.parse("@" + file).ignored());

        assertTrue(IdentityFlag.remove(file));
        assertFalse(IdentityFlag.remove(file));
        assertEquals(before, arguments(file));
        assertArrayEquals(saved, Arrays.copyOf(Files.readAllBytes(file), saved.length));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a --identity-file=/k b",
                "a --identity-file /k b",
                "a\n  --identity-file='/k k' # mine\nb",
                "a \"--identity-file=/k\" b",
                "--identity-file=/j\r\na\r\n--identity-file=\"/k\"\r\nb"
            })
    void shouldRemoveTheFlagWhenItWasWrittenByHand(String text) throws IOException {
        Path file = Files.writeString(folder.resolve("weaved.conf"), text);
        assertTrue(IdentityFlag.remove(file));
        assertEquals(List.of("a", "b"), arguments(file));
    }

    @Test
    void shouldKeepLinkAndModeWhenTheFileIsASymbolicLink() throws IOException {
        Path real = Files.writeString(folder.resolve("real"), "");
        Files.setPosixFilePermissions(real, PosixFilePermissions.fromString("rw-r-----"));
        Path link = Files.createSymbolicLink(folder.resolve("weaved.conf"), real);
        Path odd = Path.of("/srv/my \"state\" #1/key");

        IdentityFlag.add(link, odd);
        assertEquals(odd, config("@" + link).identity().file());
        assertEquals(link, config("@" + link).identity().flagsFile().orElseThrow());
        IdentityFlag.remove(link);

        assertTrue(Files.isSymbolicLink(link));
        assertEquals("", Files.readString(real));
        assertEquals(
                "rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(real)));
    }

    @Test
    void shouldLeaveTheFileAloneWhenTheFlagIsIncludedOrWouldBeAPeer() throws IOException {
        Path included = Files.writeString(folder.resolve("more"), "--identity-file=" + KEY);
        Path file = Files.writeString(folder.resolve("weaved.conf"), "@" + included);
        assertFalse(IdentityFlag.add(file, KEY));
        assertThrows(IOException.class, () -> IdentityFlag.remove(file));

        Files.writeString(file, "-- host2");
        assertThrows(IOException.class, () -> IdentityFlag.add(file, KEY));
        assertEquals("-- host2", Files.readString(file));
    }

    @Test
    void shouldEncryptWhenTheFlagIsGivenOrTheDefaultFileExists() throws IOException {
        String prefix = "--db-prefix=" + folder + "/weave";
        assertFalse(config(prefix, "--encryption-transition").isEncrypted());
        assertTrue(config(prefix, "--identity-file=/missing").isEncrypted());
        Files.createSymbolicLink(folder.resolve("weaveidentity"), folder.resolve("unmounted"));
        assertTrue(config(prefix).isEncrypted());
        assertThrows(UsageException.class, () -> config("--identity-file="));
        UsageException refused =
                assertThrows(
                        UsageException.class, () -> config("--identity-file=/k", "--kubernetes"));
        assertTrue(refused.getMessage().contains("not with --kubernetes"));
    }

    private static NodeConfig config(String... flags) {
        return Flags.parse(flags).config(new Environment(Map.of(), "host")).node();
    }

    private static List<String> arguments(Path file) {
        return WrittenArguments.read("@" + file).texts();
    }
}
