package weave.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Background work belongs in a task of the scheduler; see CONTRIBUTING.md. */
class ThreadCreationTest {
    private static final Pattern CREATION =
            Pattern.compile(
                    "Thread\\s*\\.of(Virtual|Platform)|startVirtualThread|new (Thread|Timer)\\("
                            + "|extends Thread\\b|Executors\\s*\\.new|new \\w*ThreadPoolExecutor"
                            + "|Namespace\\.visitor");

    private static final Set<String> CREATORS =
            Set.of(
                    // For tasks, and for single jobs.
                    "SystemClock",
                    "Threads",
                    // Each blocks in a system call for the daemon's lifetime.
                    "HostMonitor",
                    "HandoverListener",
                    "EchoService",
                    // Its threads enter containers' namespaces.
                    "PluginSocket",
                    // Shutdown hooks.
                    "Shutdown",
                    "CaptureCommand",
                    "JoinProcedure",
                    "Pinger");

    @Test
    void shouldFindOnlyTheListedCreatorsWhenReadingTheSources() throws IOException {
        assertEquals(new TreeSet<>(CREATORS), classesWith(CREATION));
    }

    /** The classes of this module's main code whose source has a match. */
    static Set<String> classesWith(Pattern pattern) throws IOException {
        Set<String> found = new TreeSet<>();
        try (Stream<Path> files = Files.walk(TidyTest.top().resolve("tools/src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (pattern.matcher(Files.readString(file)).find()) {
                    found.add(file.getFileName().toString().replace(".java", ""));
                }
            }
        }
        return found;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Thread.ofVirtual().start(job)",
                "supplyAsync(job, Thread::startVirtualThread)",
                "new Thread(job)",
                "Executors\n    .newCachedThreadPool()",
                "new ScheduledThreadPoolExecutor(1)"
            })
    void shouldRecogniseACreationWhenItHasAnyUsualForm(String source) {
        assertTrue(CREATION.matcher(source).find());
    }
}
