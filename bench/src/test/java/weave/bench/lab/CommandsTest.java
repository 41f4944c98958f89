package weave.bench.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandsTest {
    @Test
    void shouldReturnBothStreamsWhenAChildKeepsThemOpen(@TempDir Path folder) throws IOException {
        Path pid = folder.resolve("pid");
        String script = "sleep 600 & echo $! >\"$0\"; echo out; echo error >&2; sleep 0.2; exit 3";
        List<String> command = List.of("sh", "-c", script, pid.toString());
        try {
            assertEquals(
                    new Commands.Result(3, "out\n", "error\n"),
                    assertTimeoutPreemptively(Duration.ofSeconds(60), () -> Commands.run(command)));
        } finally {
            ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
                    .ifPresent(ProcessHandle::destroyForcibly);
        }
    }
}
