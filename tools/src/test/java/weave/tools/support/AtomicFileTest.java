package weave.tools.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AtomicFileTest {
    @TempDir Path folder;

    @Test
    void shouldReplaceTheFileWhenAKilledProcessHasLeftItsAttempt() throws IOException {
        Path file = Files.writeString(folder.resolve("state"), "old");
        Files.writeString(folder.resolve("state.new"), "half");

        AtomicFile.replace(file, next -> Files.writeString(Files.createFile(next), "new"));

        assertEquals("new", Files.readString(file));
    }

    @Test
    void shouldKeepOnlyTheOldFileWhenWritingFails() throws IOException {
        Path file = Files.writeString(folder.resolve("state"), "old");
        AtomicFile.Content failing =
                next -> {
                    Files.writeString(next, "half");
                    throw new IOException("No space left on device");
                };

        assertThrows(IOException.class, () -> AtomicFile.replace(file, failing));

        assertEquals("old", Files.readString(file));
        assertFalse(Files.exists(folder.resolve("state.new")));
    }
}
