package weave.tools.discovery;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.gossip.store.StateStore;
import weave.testkit.Await;

class PeerSourcesTest {
    @TempDir Path folder;

    private CommandSource command(String script, Duration timeout) throws IOException {
        Path file = Files.writeString(folder.resolve("list"), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        return new CommandSource(file, timeout);
    }

    private static String failure(PeerSource source) {
        return assertThrows(IOException.class, source::read).getMessage();
    }

    @Test
    void shouldReadAFileWhenAnEditorSavedIt() throws IOException {
        String text = "# hosts\r\n10.0.0.1 # first\r\n\r\n a.test:7000,\tb\u00a0\r\nc";
        for (byte[] bytes : List.of(("\ufeff" + text).getBytes(UTF_8), text.getBytes(UTF_16))) {
            Path file = Files.write(folder.resolve("peers"), bytes);
            assertEquals(List.of("10.0.0.1", "a.test:7000", "b", "c"), new FileSource(file).read());
        }
    }

    @Test
    void shouldFailWhenTheFileIsNotRegular() {
        assertEquals("not a regular file", failure(new FileSource(folder)));
    }

    @Test
    void shouldReadTheOutputWhenTheCommandSucceeds() throws Exception {
        var source = command("echo noise >&2; printf 'a\\tb\\n'", CommandSource.TIMEOUT);
        assertEquals(List.of("a", "b"), source.read());
    }

    @ParameterizedTest
    @CsvSource({
        "echo a; exit 3, exit status 3",
        "yes a, the list is longer than 1 MiB",
        "echo a; echo 10.0.0.256, line 2: want host[:port]",
        "echo fe80::1, line 1: want host[:port]"
    })
    void shouldFailWhenTheCommandMisbehaves(String script, String start) throws IOException {
        String message = failure(command(script, CommandSource.TIMEOUT));
        assertTrue(message.startsWith(start), message);
    }

    @Test
    void shouldReadTheOutputWhenAChildKeepsItOpen() throws Exception {
        String script = "sleep 600 & echo $! >\"$0.pid\"; sleep 0.2; echo a; sleep 0.2";
        try {
            assertEquals(List.of("a"), command(script, CommandSource.TIMEOUT).read());
        } finally {
            long pid = Long.parseLong(Files.readString(folder.resolve("list.pid")).strip());
            ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void shouldKillTheCommandAndItsChildWhenItTimesOut() throws IOException {
        var source = command("sleep 600 & echo $! >\"$0.pid\"; wait", Duration.ofSeconds(2));
        assertEquals("timed out after 2 s", failure(source));
        long pid = Long.parseLong(Files.readString(folder.resolve("list.pid")).strip());
        Await.until(
                "the child is gone",
                CommandSource.TIMEOUT,
                () -> ProcessHandle.of(pid).flatMap(child -> child.info().command()).isEmpty());
    }

    @Test
    void shouldKeepTheLastListWhenTheSourceFailsOrIsEmpty() throws Exception {
        StateStore store = StateStore.open(folder + "/");
        Path file = Files.writeString(folder.resolve("peers"), "b a b");
        PolledSource polled = new PolledSource(new FileSource(file), store);
        polled.poll();
        for (String bad : List.of("", "# none", "a b:0")) {
            Files.writeString(file, bad);
            polled.poll();
            assertEquals(List.of("a", "b"), polled.peers());
            assertEquals("PeerSourceFailing", polled.finding().orElseThrow().reason());
        }
        assertEquals(List.of("a", "b"), new PolledSource(new FileSource(file), store).peers());
        assertEquals(List.of(), new PolledSource(new FileSource(folder), store).peers());
        Files.writeString(file, "c");
        polled.poll();
        assertEquals(List.of("c"), polled.peers());
        assertEquals(Optional.empty(), polled.finding());
    }
}
