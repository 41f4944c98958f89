package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.NetworkNamespace.Result;
import weave.testkit.Privileged;

/** The program that waits in containers, in a namespace without any. */
@Privileged
class WaitProgramIT {
    private static final Path PROGRAM =
            Host.DIST
                    .resolve("libexec")
                    .resolve(System.getProperty("os.arch").replace("amd64", "x86_64"))
                    .resolve("weavewait");

    @RegisterExtension final Lab lab = new Lab();
    private NetworkNamespace container;

    @BeforeEach
    void makeContainer() {
        container = lab.namespace("box");
    }

    @Test
    void shouldBecomeTheProgramOnceAllIsThere() throws Exception {
        Process waiting = start("sh", "-c", "echo $0 $1; exit 3", "a b", "c");
        plugIn();
        assertTrue(waiting.isAlive());
        container.ip("link set ethwe alias weave");
        assertEquals("a b c\n", new String(waiting.getInputStream().readAllBytes()));
        assertEquals(3, waiting.waitFor());
        // Somebody else who attaches containers notes nothing.
        container.ip("link set ethwe alias other");
        assertEquals(0, run("true").exit());
    }

    @Test
    void shouldEndWhenItIsToldWhileItWaits() throws Exception {
        Process waiting = start("sleep", "100");
        Await.until("it handles signals", Host.SOON, () -> handlesSignals(waiting.pid()));
        waiting.destroy();
        assertEquals(128 + 15, waiting.waitFor());
    }

    private static boolean handlesSignals(long pid) {
        try {
            return Files.readAllLines(Path.of("/proc/" + pid + "/status")).stream()
                    .anyMatch(line -> line.matches("SigCgt:.*[1-9a-f].*"));
        } catch (java.io.IOException e) {
            return false;
        }
    }

    @Test
    void shouldSayInOneLineWhatCannotBeRun() throws Exception {
        plugIn();
        container.ip("link set ethwe alias weave");
        Path text = Files.writeString(lab.folder().resolve("text"), "no program");
        Path orphan = Files.writeString(lab.folder().resolve("orphan"), "#!/no/interpreter\n");
        for (Path file : List.of(text, orphan)) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        assertRefused(126, "exec " + text + ": exec format error", text.toString());
        assertRefused(126, "exec " + orphan + ": no such file or directory", orphan.toString());
        assertRefused(126, "exec: \"/tmp\": permission denied", "/tmp");
        assertRefused(127, "exec: \"nosuch\": executable file not found in $PATH", "nosuch");
        assertRefused(
                127, "exec: \"/no/such\": stat /no/such: no such file or directory", "/no/such");
        assertRefused(126, "weave: No command specified");
    }

    private void assertRefused(int status, String reason, String... command) {
        Result refused = run(command);
        assertEquals(status, refused.exit(), refused.stderr());
        assertEquals(reason + "\n", refused.stderr());
    }

    private void plugIn() {
        container.ip("link add ethwe type veth peer name other");
        container.ip("link set other up");
        container.ip("link set ethwe up");
    }

    private Result run(String... command) {
        return container.run(whole(command).toArray(String[]::new));
    }

    private Process start(String... command) throws Exception {
        List<String> all =
                new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + container.name()));
        all.addAll(whole(command));
        Process started = new ProcessBuilder(all).start();
        Await.until(
                "it waits",
                Host.SOON,
                () -> started.info().command().filter(PROGRAM.toString()::equals).isPresent());
        return started;
    }

    private static List<String> whole(String... command) {
        List<String> all = new ArrayList<>(List.of(PROGRAM.toString()));
        all.addAll(List.of(command));
        return all;
    }
}
