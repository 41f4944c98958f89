package weave.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The part of {@code tools/check} that finds the classes whose JVM hung or died. */
class CheckSummaryTest {
    private static final String RUN =
            """
            set -euo pipefail
            top=$2 work=$2
            . "$1/tools/src/check/summary.sh"
            unfinished_classes
            """;

    @Test
    void shouldNameOnlyTheClassWithoutAReportWhenOtherOutputRunsIntoTheLog(@TempDir Path work)
            throws IOException, InterruptedException {
        Path reports = Files.createDirectories(work.resolve("tools/target/failsafe-reports"));
        Files.createFile(reports.resolve("TEST-weave.FirstIT.xml"));
        Files.createFile(reports.resolve("TEST-weave.SecondIT.xml"));
        Files.writeString(
                work.resolve("maven.1.log"),
                """
                [INFO] Running weave.FirstIT
                [INFO] Running weave.SecondITattempt 1
                [INFO] Running weave.DeadIT
                [INFO] Tests run: 1, Failures: 0 -- in weave.FirstITattempt 2
                [INFO] Tests run: 1, Failures: 0 -- in weave.SecondIT
                """);

        String top = TidyTest.top().toString();
        Process check = new ProcessBuilder("bash", "-c", RUN, "bash", top, work.toString()).start();

        assertEquals(List.of("weave.DeadIT"), check.inputReader().lines().toList());
        assertEquals(0, check.waitFor());
    }
}
