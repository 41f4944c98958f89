package weave.tools.weaved;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.UsageException;

/** Passwords as people mistype them. */
class SecretSyntaxTest {
    private static final Environment BARE = new Environment(Map.of(), "host1");

    @TempDir private Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--password = S3cret",
                "--password =S3cret",
                "--password= S3cret",
                "--password=two S3cret!",
                "--password=two -S3cret",
                "--password=two --S3cret",
                "--password=two @S3cret",
                "--password=two \\\n S3cret!",
                "--password=\u201Ctwo S3cret\u201D",
                "--password #S3cret\nhost2",
                "--password='S3cret",
                "--pasword=S3cret",
                "--pasword S3cret",
                "--pasword -S3cret",
                "--passwrod=S3cret",
                "--Password=S3cret",
                "--passwd S3cret",
                "--passwordS3cret",
                "--password:S3cret",
                "--password-S3cret",
                "--key=S3cret",
                "--key --S3cret",
                "-pS3cret",
                "-p S3cret",
                "'--password S3cret'",
                "password=S3cret",
                "password = S3cret",
                "password S3cret",
                "pasword S3cret",
                "password: S3cret",
                "WEAVE_PASSWORD=S3cret",
                "export WEAVE_PASSWORD=S3cret",
                "key=S3cret",
                "host2--password=S3cret",
                "--nickname=a--password=S3cret",
                "--nickname --pasword=S3cret",
                "--nickname --password=S3cret",
                "--port '7000 --password S3cret'",
                "--password-file=/etc/x--password=S3cret"
            })
    void shouldRefuseWithoutTheSecretWhenAPasswordIsMistyped(String text) {
        String message =
                assertThrows(UsageException.class, () -> parse(text).config(BARE)).getMessage();
        assertFalse(message.contains("S3cret"), message);
        assertEquals(1, message.lines().count(), message);
    }

    @Test
    void shouldNameTheLineWhenTheMistakeIsInAFile() {
        assertEquals(
                "@"
                        + folder.resolve("flags")
                        + ": line 3: Unknown option: '--pasword'; write --password='<text>'",
                assertThrows(UsageException.class, () -> parse("host2\n# x\n--pasword=x"))
                        .getMessage());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--password=S3cret\nother",
                "--password=S3cret # of ours\nother",
                "--password='S3cret' other",
                "--password \"S3cret\" other",
                "--password=S3cret --port=7000 other",
                "passport pass password.example.org --password=S3cret",
                "--nickname password other --password S3cret"
            })
    void shouldAcceptSilentlyWhenThePasswordIsUnambiguous(String text) throws IOException {
        Flags flags = parse(text);
        assertEquals("S3cret", new String(flags.config(BARE).node().password(), UTF_8));
        assertEquals(List.of(), flags.ignored());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--password=S3cret host2 other",
                "--password=S3cret unresolved",
                "--password S3cret 192.0.2.1",
                "--password=S3cret other:6783",
                "--password=S3cret other.example.org,more",
                "--password\nS3cret"
            })
    void shouldAcceptAndWarnWhenThePasswordIsAmbiguous(String text) throws IOException {
        Flags flags = parse(text);
        assertEquals("S3cret", new String(flags.config(BARE).node().password(), UTF_8));
        assertEquals(1, flags.ignored().size());
        assertFalse(flags.ignored().getFirst().contains("S3cret"));
    }

    @Test
    void shouldRecordAnEmptyPasswordWhenThereIsNoOther() {
        Environment blank = new Environment(Map.of("WEAVE_PASSWORD", " "), "host1");
        Environment set = new Environment(Map.of("WEAVE_PASSWORD", "x"), "host1");
        assertTrue(hasEmptyPassword(BARE, "--password=", "host2"));
        assertTrue(hasEmptyPassword(BARE, "--password", ""));
        assertTrue(hasEmptyPassword(blank));
        assertFalse(hasEmptyPassword(BARE));
        assertFalse(hasEmptyPassword(set, "--password="));
        assertFalse(hasEmptyPassword(blank, "--password=x"));
    }

    @Test
    void shouldLogOnlyTheFileWhenThePasswordsAreInOne() {
        assertEquals("map[password-file:/p]", Flags.parse("--password-file=/p").text(true));
        assertEquals(
                "map[password:<redacted> token:<redacted>]",
                Flags.parse("--password=x", "--token=y").text(false));
    }

    private static boolean hasEmptyPassword(Environment environment, String... arguments) {
        return Flags.parse(arguments).config(environment).node().control().hasEmptyPassword();
    }

    private Flags parse(String text) throws IOException {
        Path file = Files.writeString(folder.resolve("flags"), text);
        return Flags.parse("host2"::equals, "@" + file);
    }
}
