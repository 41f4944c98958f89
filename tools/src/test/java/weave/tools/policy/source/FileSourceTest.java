package weave.tools.policy.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.core.policy.NamespacePolicy;
import weave.testkit.Await;
import weave.tools.policy.Texts;
import weave.tools.policy.file.PolicyException;
import weave.tools.policy.file.PolicyFile;
import weave.tools.support.task.TestScheduler;

class FileSourceTest {
    @TempDir private Path folder;
    private Path file;
    private FileSource source;

    @BeforeEach
    void open() throws IOException {
        file = write("policy.yaml", "first");
        source = new FileSource(file);
        assertForce("first");
    }

    private Path write(String name, String policy) throws IOException {
        return Files.writeString(folder.resolve(name), Texts.file("default", policy, "{}"));
    }

    /** Polls until the file is unchanged between two polls. */
    private void look() {
        source.poll();
        source.poll();
    }

    private void assertForce(String policy) {
        assertEquals(
                List.of("default/" + policy),
                source.snapshot().policies().stream().map(NamespacePolicy::fullName).toList());
        assertEquals(Optional.empty(), source.trouble());
    }

    private void assertTrouble(String begin) {
        String trouble = source.trouble().orElseThrow();
        assertTrue(trouble.startsWith(file + begin), trouble);
        assertTrue(trouble.endsWith("; the old policies stay in force"), trouble);
        assertEquals(1, source.snapshot().policies().size());
    }

    @Test
    void shouldReloadWhenWritingInPlaceHasFinished() throws IOException {
        Files.writeString(file, "kind: Netw");
        source.poll();
        write("policy.yaml", "second");
        source.poll();
        assertForce("first");
        source.poll();
        assertForce("second");
    }

    @Test
    void shouldReloadWhenTheFileIsReplacedByRename() throws IOException {
        // The same size and modification time.
        Path next = write("next", "secnd");
        Files.setLastModifiedTime(next, Files.getLastModifiedTime(file));
        Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
        look();
        assertForce("secnd");
    }

    @Test
    void shouldReloadWhenASymlinkIsRedirected() throws IOException {
        Files.createDirectory(folder.resolve("one"));
        Files.createDirectory(folder.resolve("two"));
        write("one/policy.yaml", "old");
        write("two/policy.yaml", "new");
        Path data = Files.createSymbolicLink(folder.resolve("data"), Path.of("one"));
        Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("data/policy.yaml"));
        source = new FileSource(link);
        assertForce("old");
        Path turned = Files.createSymbolicLink(folder.resolve("turned"), Path.of("two"));
        Files.move(turned, data, StandardCopyOption.ATOMIC_MOVE);
        look();
        assertForce("new");
    }

    @Test
    void shouldKeepTheOldPoliciesWhileTheFileIsGoneOrBroken() throws IOException {
        Path away = Files.move(file, folder.resolve("away"));
        look();
        assertTrouble(": there is no such file");
        Files.move(away, file);
        look();
        assertForce("first");
        Files.writeString(file, "kind: Pod");
        look();
        assertTrouble(", line 1: kind is \"Pod\"");
        Files.writeString(file, "");
        look();
        assertTrouble(" is blank");
        Files.writeString(file, "\n");
        look();
        assertTrouble(" is blank");
        assertEquals("PolicyFileRejected", source.findings().getFirst().reason());
        write("policy.yaml", "third");
        look();
        assertForce("third");
    }

    @Test
    void shouldTryAgainWhenTheFileCouldNotBeReadAndLooksUnchanged() throws IOException {
        String right = Files.readString(file);
        Files.writeString(file, "x".repeat(right.length()));
        FileTime time = FileTime.fromMillis(1);
        Files.setLastModifiedTime(file, time);
        look();
        assertTrouble("");
        Files.writeString(file, right);
        Files.setLastModifiedTime(file, time);
        look();
        assertForce("first");
    }

    @Test
    void shouldReportEachChangeOnce() throws IOException {
        AtomicInteger changes = new AtomicInteger();
        source.begin(TestScheduler.SHARED, changes::incrementAndGet);
        try {
            write("policy.yaml", "second");
            Await.until("a change", Duration.ofSeconds(30), () -> changes.get() > 0);
            assertForce("second");
            look();
            assertEquals(1, changes.get());
        } finally {
            source.close();
        }
    }

    @Test
    void shouldNotBeReadyWhileTheFileHasBeenBlankSinceTheStart() throws IOException {
        Files.writeString(file, "\n");
        source = new FileSource(file);
        look();
        assertFalse(source.isReady());
        assertEquals("PolicyFileRejected", source.findings().getFirst().reason());
        Files.writeString(file, PolicyFile.NO_POLICIES);
        look();
        assertTrue(source.isReady());
        assertEquals(List.of(), source.findings());
    }

    @Test
    void shouldNotBeginWithABrokenFile() throws IOException {
        Files.writeString(file, "kind: Pod");
        assertThrows(PolicyException.class, () -> new FileSource(file));
    }
}
