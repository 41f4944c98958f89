package weave.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.testkit.Await;

/** The part of {@code tools/check} that ends what a run has started. */
class CheckSupervisorTest {
    private static final int SIGTERM_STATUS = 143;

    /**
     * Prints the pids of a detached process, one that ignores SIGTERM, and one without the mark.
     */
    private static final String RUN =
            """
            set -euo pipefail
            program=test work=$2 GRACE_SECONDS=1
            . "$1/tools/setup.sh"
            . "$1/tools/src/check/processes.sh"
            main() {
                setsid -f sh -c 'echo $$; exec sleep 600'
                sh -c 'trap "" TERM; echo $$; exec sleep 600' &
                env -i /bin/sh -c 'echo $$; exec sleep 600'
            }
            supervise main
            """;

    @Test
    void shouldEndEverythingItStartedWhenItGetsSigterm(@TempDir Path work)
            throws IOException, InterruptedException {
        Process check =
                new ProcessBuilder(
                                "bash",
                                "-c",
                                RUN,
                                "bash",
                                TidyTest.top().toString(),
                                work.toString())
                        .start();
        List<ProcessHandle> started =
                check.inputReader()
                        .lines()
                        .limit(3)
                        .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow())
                        .toList();
        try {
            check.toHandle().destroy();
            assertEquals(SIGTERM_STATUS, check.waitFor());
            assertEquals(3, started.size());
            Await.until(
                    () -> "all have ended: " + started,
                    Duration.ofSeconds(60),
                    () -> started.stream().noneMatch(ProcessHandle::isAlive));
        } finally {
            started.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
