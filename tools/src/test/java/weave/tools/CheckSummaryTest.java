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
    @Test
    void shouldNameOnlyTheClassWithoutAReportWhenOtherOutputRunsIntoTheLog(@TempDir Path top)
            throws IOException, InterruptedException {
        Path reports = Files.createDirectories(top.resolve("tools/target/failsafe-reports"));
        Files.createFile(reports.resolve("TEST-weave.FirstIT.xml"));
        Files.createFile(reports.resolve("TEST-weave.SecondIT.xml"));
        Files.writeString(
                Files.createDirectory(top.resolve("work")).resolve("maven.1.log"),
                """
                [INFO] Running weave.FirstIT
                [INFO] Running weave.SecondITattempt 1
                [INFO] Running weave.DeadIT
                [INFO] Tests run: 1, Failures: 0 -- in weave.FirstITattempt 2
                [INFO] Tests run: 1, Failures: 0 -- in weave.SecondIT
                """);

        assertEquals(List.of("weave.DeadIT"), CheckScript.runIn(top, "unfinished_classes"));
    }
}
