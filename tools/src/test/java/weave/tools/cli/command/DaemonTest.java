package weave.tools.cli.command;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import weave.testkit.Await;

class DaemonTest {
    @Test
    void shouldCountAProcessAsEndedWhenItsParentDoesNotAskForItsStatus() throws IOException {
        // The shell becomes a program that never waits for the child that the shell had.
        Process parent =
                new ProcessBuilder("sh", "-c", "sleep 0.2 & echo $!; exec sleep 1000").start();
        try {
            long child = Long.parseLong(parent.inputReader().readLine());
            Await.until("it has ended", Duration.ofSeconds(20), () -> Daemon.hasEnded(child));
            assertTrue(ProcessHandle.of(child).isPresent(), "it is a zombie");
            assertFalse(Daemon.hasEnded(parent.pid()));
        } finally {
            parent.destroy();
        }
    }
}
