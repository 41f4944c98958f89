package weave.tools.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.core.peer.PeerName;
import weave.tools.support.HostException;

class KeyLogTest {
    private static final PeerName ONE = new PeerName(0x0200_0000_0001L);
    private static final PeerName TWO = new PeerName(0x0200_0000_0002L);

    @TempDir private Path folder;

    @Test
    void shouldAppendALineForEachKeyToAFileOfOurs() throws IOException {
        Path file = folder.resolve("keys");
        for (int run = 0; run < 2; run++) {
            try (KeyLog log = KeyLog.open(file)) {
                log.begun(new byte[32], new byte[] {(byte) 0xab}, ONE, TWO);
                log.esp("10.0.0.1", "10.0.0.2", 0x8000_0001, new byte[] {1, 2});
            }
        }

        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        List<String> lines =
                Files.readAllLines(file).stream().filter(line -> !line.startsWith("#")).toList();
        assertEquals(4, lines.size());
        assertEquals(
                "session " + "00".repeat(32) + " ab 02:00:00:00:00:01 02:00:00:00:00:02",
                lines.get(0));
        assertEquals(
                "\"IPv4\",\"10.0.0.1\",\"10.0.0.2\",\"0x80000001\",\"AES-GCM with 16 octet ICV"
                        + " [RFC4106]\",\"0x0102\",\"NULL\",\"\"",
                lines.get(3));
    }

    @Test
    void shouldNameTheFamilyWhenEspRunsOverIpv6() throws IOException {
        Path file = folder.resolve("keys");
        try (KeyLog log = KeyLog.open(file)) {
            log.esp("fd00::1", "fd00::2", 1, new byte[] {1, 2});
        }

        List<String> fields = List.of(Files.readAllLines(file).getLast().split(","));
        assertEquals(List.of("\"IPv6\"", "\"fd00::1\"", "\"fd00::2\""), fields.subList(0, 3));
    }

    @Test
    void shouldRefuseAFileThatLeadsToOthers() throws IOException {
        Path open = Files.createFile(folder.resolve("open"));
        Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rw-r-----"));
        Path target = folder.resolve("target");
        Path link = Files.createSymbolicLink(folder.resolve("link"), target);

        assertRefused(open, "is accessible to other users");
        assertRefused(link, "is a symbolic link");
        assertRefused(folder, "is not a regular file");
        assertRefused(Path.of("/dev/null"), "is not a regular file");
        assertRefused(folder.resolve("missing/keys"), "no such file or directory");
        assertTrue(Files.notExists(target));
        assertEquals(0, Files.size(open));
    }

    private static void assertRefused(Path file, String reason) {
        String message = assertThrows(HostException.class, () -> KeyLog.open(file)).getMessage();
        assertTrue(message.startsWith("cannot write " + file + ": " + reason), message);
        assertEquals(1, message.lines().count());
    }
}
