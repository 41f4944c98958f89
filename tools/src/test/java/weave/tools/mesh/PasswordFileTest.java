package weave.tools.mesh;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.gossip.crypto.Password;

class PasswordFileTest {
    @TempDir Path folder;

    @Test
    void shouldReadTheSamePasswordsWhenEditorsSaveTheFileDifferently() throws IOException {
        String clean = "# both\nfür dich\n\nnew#1\n";
        for (byte[] saved :
                List.of(
                        clean.getBytes(UTF_8),
                        clean.strip().getBytes(UTF_8),
                        clean.getBytes(UTF_16),
                        clean.getBytes(ISO_8859_1),
                        ("\uFEFF" + clean.replace("\n", "\r\n")).getBytes(UTF_16LE),
                        ("\uFEFF" + clean.replace("\n", " \u00A0\r\n\t")).getBytes(UTF_8))) {
            assertEquals(
                    List.of("line 2=für dich", "line 4=new#1"),
                    texts(PasswordFile.read(Files.write(file(), saved), false).passwords()));
        }
    }

    @Test
    void shouldKeepEveryByteWhenASecretIsMounted() throws IOException {
        Path data = Files.createDirectory(folder.resolve("..2026_01_01"));
        Files.createSymbolicLink(folder.resolve("..data"), data.getFileName());
        Files.writeString(data.resolve("weave-passwd"), " two\nlines\n");
        Files.writeString(data.resolve("next"), "#new");
        Files.writeString(data.resolve("cleared"), "\n");
        for (String key : List.of("weave-passwd", "next", "cleared")) {
            Files.createSymbolicLink(folder.resolve(key), Path.of("..data", key));
        }
        Files.writeString(folder.resolve("next~"), "an editor's backup");

        assertEquals(
                List.of("weave-passwd= two\nlines\n", "next=#new"),
                texts(PasswordFile.read(folder, false).passwords()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", " \r\n", "# secret\n"})
    void shouldRefuseWhenThereIsNoPassword(String text) throws IOException {
        assertRefused("contains no password", Files.writeString(file(), text));
    }

    @Test
    void shouldDropThePasswordsWhenAMembersFileIsEmptyButNotWhenItIsMissing() throws IOException {
        try (PasswordWatch watch = new PasswordWatch(Files.writeString(file(), "old\n"), false)) {
            watch.becameMember();
            Files.delete(file());
            watch.poll();
            watch.poll();
            assertEquals(List.of("line 1=old"), texts(watch.current().passwords()));

            Files.writeString(file(), "# none\n");
            watch.poll();
            watch.poll();
            assertEquals(List.of(), watch.current().passwords());
            assertEquals(Optional.empty(), watch.failure());
        }
    }

    @Test
    void shouldNameTheCauseAndNoPasswordWhenTheFileIsUnusable() throws IOException {
        assertRefused("no such file or directory", file());
        assertRefused("contains no password", folder);
        assertRefused("is not a regular file", Path.of("/dev/zero"));
        assertRefused(
                "contains more than 16 passwords", Files.writeString(file(), "pw\n".repeat(17)));
        assertRefused("is longer than 65536 bytes", Files.writeString(file(), "x".repeat(65_537)));
        assertRefused(
                "line 2 contains a control character", Files.writeString(file(), "pw\np\033w"));
    }

    @Test
    void shouldBeExposedOnlyWhenOthersCanReachAndReadIt() throws IOException {
        Files.writeString(file(), "pw");
        assertTrue(isExposed("rwxr-xr-x", "rw-r--r--"));
        assertFalse(isExposed("rwxr-xr-x", "rw-r-----"));
        assertFalse(isExposed("rwx------", "rw-r--r--"));
    }

    @Test
    void shouldRefuseWhenEveryUserCanAddAPassword() throws IOException {
        String reason = "every local user can change it; remove that with chmod o-w";
        Files.writeString(file(), "pw");
        assertFalse(isExposed("rwx------", "rw-rw-rw-"));

        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertRefused(reason, file());
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
        assertRefused(reason, folder);
    }

    private boolean isExposed(String ofFolder, String ofFile) throws IOException {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString(ofFolder));
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString(ofFile));
        return PasswordFile.read(file(), false).isExposed();
    }

    @Test
    void shouldIgnoreAHalfWrittenFileWhenItChangesBeforeTheNextPoll() throws IOException {
        List<List<String>> changes = new ArrayList<>();
        try (PasswordWatch watch = new PasswordWatch(Files.writeString(file(), "old\n"), false)) {
            watch.onChange(passwords -> changes.add(texts(passwords)));
            for (String content : List.of("", "ol", "old\nnew\n")) {
                Files.writeString(file(), content);
                watch.poll();
            }
            assertEquals(List.of(), changes);
            watch.poll();
            watch.poll();
        }
        assertEquals(List.of(List.of("line 1=old", "line 2=new")), changes);
    }

    @Test
    void shouldKeepThePasswordsWhileTheFileIsMissing() throws IOException {
        try (PasswordWatch watch = new PasswordWatch(Files.writeString(file(), "old\n"), false)) {
            Files.delete(file());
            watch.poll();
            watch.poll();
            assertEquals(Optional.of(file() + ": no such file or directory"), watch.failure());
            assertEquals(List.of("line 1=old"), texts(watch.current().passwords()));

            Files.writeString(file(), "old\n");
            watch.poll();
            watch.poll();
            assertEquals(Optional.empty(), watch.failure());
        }
    }

    private Path file() {
        return folder.resolve("passwords");
    }

    private static void assertRefused(String reason, Path path) {
        IOException refusal = assertThrows(IOException.class, () -> PasswordFile.read(path, false));
        assertEquals(path + ": " + reason, refusal.getMessage());
    }

    private static List<String> texts(List<Password> passwords) {
        return passwords.stream()
                .map(password -> password.label() + "=" + new String(password.bytes(), UTF_8))
                .toList();
    }
}
