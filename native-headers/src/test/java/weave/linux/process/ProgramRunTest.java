package weave.linux.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.linux.process.ProgramResult.Ending;
import weave.testkit.Await;

class ProgramRunTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    /** More than a pipe holds. */
    private static final int LONG = 1 << 20;

    /** Starts a child that holds all three streams, and records it and the pipes. */
    private static final String HELPER =
            """
            exec 3<&0
            echo "$(readlink /proc/$$/fd/0 /proc/$$/fd/1 /proc/$$/fd/2)" >pipes
            helper() { "$@" <&3 & echo $! >pid; }
            """;

    @TempDir private Path folder;

    @AfterEach
    void endHelper() {
        helper().ifPresent(ProcessHandle::destroyForcibly);
    }

    @Test
    void shouldReturnAllOutputAndKeepTheHelperWhenItHoldsTheStreams() throws Exception {
        String script = "helper sleep 600; sleep 0.2; head -c 1M /dev/zero; echo why >&2; exit 3";

        ProgramResult result = shell(script, SOON).withInput(new byte[LONG]).run();

        assertEquals(3, result.status());
        assertEquals(LONG, result.outputBytes().length);
        assertEquals("why\n", result.errors());
        assertTrue(helper().isPresent());
        assertEquals(List.of(), descriptors(ProcessHandle.current()));
    }

    @Test
    void shouldLetTheHelperWriteWhenTheProgramHasExited() throws Exception {
        String script =
                """
                write() { head -c 1000000 /dev/zero; }
                later() { until [ -e go ]; do sleep 0.1; done; write && write >&2 && touch done; }
                helper later; echo early
                """;

        assertEquals("early\n", shell(script, SOON).run().output());

        Files.createFile(folder.resolve("go"));
        Await.until("the helper has written", SOON, () -> Files.exists(folder.resolve("done")));
        Await.until(
                "no process holds the pipes",
                SOON,
                () -> ProcessHandle.allProcesses().allMatch(each -> descriptors(each).isEmpty()));
    }

    @Test
    void shouldReturnTheOutputWhenAHelperFloodsStderr() throws Exception {
        String script = "helper yes >&2; head -c 2000000 /dev/zero >&2; echo list";

        ProgramResult result = shell(script, SOON).run();

        assertEquals(0, result.status());
        assertEquals("list\n", result.output());
        assertTrue(helper().isPresent());
    }

    @Test
    void shouldPassAllInputWhenTheProgramWritesMeanwhile() throws Exception {
        ProgramResult result = shell("tee /dev/stderr", SOON).withInput(new byte[LONG]).run();

        assertEquals(LONG, result.output().length());
        assertEquals(LONG, result.errors().length());
    }

    @Test
    void shouldKeepEarlierOutputWhenTheProgramReopensStdout() throws Exception {
        assertEquals("a\nb\n", shell("echo a; echo b >/dev/stdout", SOON).run().output());
    }

    @Test
    void shouldKillTheProgramAndItsChildWhenTheOutputIsTooLong() throws Exception {
        ProgramResult result = shell("helper sleep 600; yes", SOON).run();

        assertEquals(Ending.TOO_LONG, result.ending());
        assertEquals(LONG + 1, result.outputBytes().length);
        Await.until("the child has ended", SOON, () -> helper().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"helper sleep 600; wait", "(helper sleep 600); sleep 600"})
    void shouldCloseThePipesWhenTheProgramTimesOut(String script) throws Exception {
        ProgramRun run = shell("echo begun; " + script, Duration.ofSeconds(3));

        ProgramResult result = run.withInput(new byte[LONG]).run();

        assertEquals(Ending.TIMED_OUT, result.ending());
        assertEquals("begun\n", result.output());
        assertEquals(List.of(), descriptors(ProcessHandle.current()));
    }

    @Test
    void shouldKillTheChildWhenInterrupted() throws InterruptedException {
        Thread caller = Thread.currentThread();
        Runnable interrupt =
                () -> {
                    Await.until("the child runs", SOON, () -> helper().isPresent());
                    caller.interrupt();
                };
        Thread interrupter = Thread.ofPlatform().start(interrupt);

        assertThrows(InterruptedException.class, shell("helper sleep 600; wait", SOON)::run);

        interrupter.join();
        Await.until("the child has ended", SOON, () -> helper().isEmpty());
    }

    @Test
    void shouldFinishAndKeepTheInterruptWhenUninterruptible() throws IOException {
        Thread.currentThread().interrupt();

        ProgramResult result = shell("sleep 0.2; echo end", SOON).runUninterruptibly();

        assertTrue(Thread.interrupted());
        assertEquals("end\n", result.output());
    }

    @Test
    void shouldCloseThePipesWhenTheProgramIsMissing() {
        ProcessBuilder missing = new ProcessBuilder(folder.resolve("missing").toString());

        assertThrows(IOException.class, new ProgramRun(missing, SOON, LONG)::run);

        assertFalse(target(missing.redirectOutput().file().toPath()).startsWith("pipe:"));
    }

    private ProgramRun shell(String script, Duration timeout) {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", HELPER + script);
        return new ProgramRun(builder.directory(folder.toFile()), timeout, LONG);
    }

    /** Empty for a zombie too, which has no command. */
    private Optional<ProcessHandle> helper() {
        return lines("pid").stream()
                .findFirst()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)))
                .filter(process -> process.info().command().isPresent());
    }

    /** Those that the process has for the program's pipes. */
    private List<Path> descriptors(ProcessHandle process) {
        List<String> pipes = lines("pipes");
        assertEquals(3, pipes.stream().filter(name -> name.startsWith("pipe:")).distinct().count());
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + process.pid() + "/fd"))) {
            return descriptors.filter(each -> pipes.contains(target(each))).toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }

    private List<String> lines(String file) {
        try {
            return Files.readAllLines(folder.resolve(file));
        } catch (IOException _) {
            return List.of();
        }
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException _) {
            return "";
        }
    }
}
