package weave.tools.weaved;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** Daemons that start, and are told to end or find another one. */
@Privileged
@Timeout(180)
class ShutdownTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir private Path folder;

    private NetworkNamespace host;

    @BeforeEach
    void createHost() {
        host = NetworkNamespace.create("host");
        host.ip("link set lo up");
    }

    @AfterEach
    void removeHost() {
        host.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Command line options", "Peer name", "Listening for HTTP"})
    void shouldEndWith0WhenToldToWhileItStarts(String said) throws Exception {
        Path log = folder.resolve("log");
        Process daemon = start(log);
        awaitLine(log, said);
        daemon.destroy();
        assertEquals(0, daemon.waitFor(), Files.readString(log));
        assertTrue(Files.readString(log).contains("*** exiting"), Files.readString(log));
        assertFalse(host.ip("link").contains("weave-tap"));
    }

    @Test
    void shouldNameAllThatIsTakenWhenAnotherDaemonRuns() throws Exception {
        Path log = folder.resolve("log");
        Process first = start(log);
        awaitLine(log, "Listening for status");
        Path other = folder.resolve("other");
        assertEquals(1, start(other).waitFor());
        String line = Files.readString(other).lines().toList().getLast();
        String prefix = folder + "/weave";
        assertTrue(
                line.endsWith(
                        "another weaved uses "
                                + prefix
                                + "; stop it first, or choose another --db-prefix;"
                                + " also taken: --interface=weave, --port=6783,"
                                + " --http-addr=127.0.0.1:6784,"
                                + " --status-addr=127.0.0.1:6782"),
                line);
        first.destroy();
        assertEquals(0, first.waitFor());
    }

    private Process start(Path log) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                ProcessHandle.current().info().command().orElseThrow(),
                                "-XX:TieredStopAtLevel=1",
                                "--enable-native-access=ALL-UNNAMED",
                                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Weaved.class.getName(),
                                "--interface=weave",
                                "--datapath=sleeve",
                                "--no-dns",
                                "--docker-api=",
                                "--db-prefix=" + folder + "/weave"));
        return host.start(log, command.toArray(String[]::new));
    }

    private static void awaitLine(Path log, String said) {
        Await.until(() -> said + " in " + text(log), SOON, () -> text(log).contains(said));
    }

    private static String text(Path log) {
        try {
            return Files.exists(log) ? Files.readString(log) : "";
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
