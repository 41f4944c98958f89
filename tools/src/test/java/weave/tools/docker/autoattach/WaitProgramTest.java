package weave.tools.docker.autoattach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.tools.support.HostException;

class WaitProgramTest {
    @TempDir Path folder;

    /** The daemon may be replaced while containers run. */
    @Test
    void shouldReplaceTheProgramWithoutTouchingTheOneThatRuns() throws Exception {
        Path program = Files.writeString(folder.resolve("program"), "old");
        Path installed = folder.resolve("wait/w");
        Path directory = WaitProgram.install(program, folder.resolve("wait"));
        assertEquals(folder.toRealPath().resolve("wait"), directory);
        Object running = Files.getAttribute(installed, "unix:ino");
        Files.writeString(program, "new");
        WaitProgram.install(program, folder.resolve("wait"));
        assertEquals("new", Files.readString(installed));
        assertTrue(!running.equals(Files.getAttribute(installed, "unix:ino")));
        for (Path file : new Path[] {installed, installed.getParent()}) {
            assertEquals(
                    "rwxr-xr-x",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
    }

    @Test
    void shouldSayInOneLineWhyThereIsNone() throws Exception {
        String absent = refusal(folder.resolve("absent"), folder.resolve("wait"));
        assertTrue(absent.contains("built without " + folder.resolve("absent")), absent);
        Path program = Files.writeString(folder.resolve("program"), "x");
        String noFolder = refusal(program, program.resolve("wait"));
        assertTrue(noFolder.contains("cannot write " + program), noFolder);
    }

    private static String refusal(Path program, Path folder) {
        String message =
                assertThrows(HostException.class, () -> WaitProgram.install(program, folder))
                        .getMessage();
        assertEquals(1, message.lines().count(), message);
        return message;
    }
}
