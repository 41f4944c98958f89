package weave.linux.sodium;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the build's script offline, with a cache of its own. */
class FetchLibsodiumTest {
    private static final Path SCRIPT = Path.of("src/main/build/fetch-libsodium");

    @TempDir private Path folder;
    private String output;

    @Test
    void shouldWarnAndGoOnWhenOfflineWithAnEmptyCache() throws Exception {
        assertEquals(0, fetch());
        assertTrue(
                output.contains("no libsodium for x86_64, because the build is offline"), output);
        assertFalse(Files.exists(folder.resolve("libraries/x86_64")));
    }

    @Test
    void shouldFailWhenTheChecksumDiffers() throws Exception {
        Matcher pin = Pattern.compile("linux-64 (\\S+) (\\S+)").matcher(Files.readString(SCRIPT));
        assertTrue(pin.find());
        Path cached =
                folder.resolve(
                        "weaved/libsodium-%s-%s-x86_64".formatted(pin.group(1), pin.group(2)));
        Files.writeString(Files.createDirectories(cached).resolve("libsodium.so.26"), "damaged");
        assertEquals(1, fetch());
        assertTrue(output.contains("does not have the pinned SHA-256"), output);
        assertFalse(Files.exists(folder.resolve("libraries/x86_64")));
    }

    private int fetch() throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(
                        SCRIPT.toString(),
                        folder.resolve("libraries").toString(),
                        "--offline=true");
        builder.environment().put("XDG_CACHE_HOME", folder.toString());
        Process process = builder.redirectErrorStream(true).start();
        output = new String(process.getInputStream().readAllBytes());
        return process.waitFor();
    }
}
