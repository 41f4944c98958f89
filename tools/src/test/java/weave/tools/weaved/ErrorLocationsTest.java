package weave.tools.weaved;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Model.OptionSpec;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.UsageException;

/** Errors in weaved.conf name the file and the line. */
class ErrorLocationsTest {
    private static final String BEFORE =
            "# A comment\nhost1 --dns-allow=10.0.0.0/8\n\n--no-dns=no\n";
    private static final String AFTER = "\n--dns-allow=192.0.2.0/24 --no-dns=no\nhost2,host3\n";

    @TempDir Path folder;

    private static String error(String... arguments) {
        return assertThrows(UsageException.class, () -> configure(arguments)).getMessage();
    }

    private static void configure(String... arguments) {
        Flags.parse(_ -> false, arguments).config(new Environment(Map.of(), "host"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--mut=1400",
                "-x",
                "--mtu=large",
                "--mtu large",
                "--mtu",
                "--no-dns=perhaps",
                "--dns-allow=10.1.0.0/16,10.0.0.0/33",
                "--dns-allow",
                "--iprange=everything",
                "--nickname='open",
                "host:70000",
                "host4,ho$t",
                "--peers=fe80::1",
                "''",
                "mtu=1400",
                "@/does/not/exist",
                "--pasword=secret",
                "--cni-conf-dir=/etc/cni",
                "--identity-file=",
                "--no-fastdp --datapath=vxlan",
                "--resume",
                "--awsvpc"
            })
    void shouldNameTheLineWhenItIsWrong(String line) throws IOException {
        String text = BEFORE + line + AFTER;
        Path file = folder.resolve("weaved.conf");
        for (byte[] saved :
                List.of(
                        text.getBytes(UTF_8),
                        ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(UTF_8),
                        text.replace("\n", "\r\n").getBytes(UTF_16))) {
            String message = error("--handover", "@" + Files.write(file, saved));
            assertTrue(message.startsWith("@" + file + ": line 5: "), message);
            assertFalse(message.contains("secret") || message.contains("ho$t"), message);
        }
    }

    @Test
    void shouldNameTheLineWhenAnyFlagRefusesItsValue() throws IOException {
        Path file = folder.resolve("weaved.conf");
        List<String> unlocated = new ArrayList<>();
        for (OptionSpec option : Flags.spec().options()) {
            Files.writeString(file, "\n" + option.longestName() + "=?\n");
            try {
                configure("@" + file);
            } catch (UsageException e) {
                if (!e.getMessage().startsWith("@" + file + ": line 2: ")) {
                    unlocated.add(option.longestName() + " -> " + e.getMessage());
                }
            }
        }
        assertEquals(List.of(), unlocated);
    }

    @Test
    void shouldNotBlameTheFileWhenTheErrorIsElsewhere() throws IOException {
        Path inner = Files.writeString(folder.resolve("inner"), "\n\n--port=0x\n");
        Path file = Files.writeString(folder.resolve("outer"), "--mtu=1400\nhost1\n");
        assertTrue(error("@" + file, "--mtu=large").startsWith("--mtu: "));
        assertTrue(error("host:70000", "@" + file).startsWith("--peers: "));
        Files.writeString(file, "--port=7000\n@" + inner);
        assertTrue(error("@" + file).startsWith("@" + inner + ": line 3: --port"));
    }

    @Test
    void shouldNameTheLineWhenTheHostRefusesAValue() throws IOException {
        Path file = Files.writeString(folder.resolve("weaved.conf"), "\n--host=192.0.2.1\n");
        Flags flags = Flags.parse("@" + file);
        assertEquals("@" + file + ": line 2: --host: absent", flags.locate("--host: absent"));
        assertEquals("--port: in use; see --host", flags.locate("--port: in use; see --host"));
    }
}
