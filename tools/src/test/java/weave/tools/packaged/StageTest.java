package weave.tools.packaged;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code stage} checks before it makes a package for arm64. */
class StageTest {
    private static final short X86_64 = 62;
    private static final short AARCH64 = 183;

    private static final String CHECK_MACHINE_CODE =
            """
            set -euo pipefail
            program=stage architecture=arm64 machine=aarch64 jdk=$JAVA_HOME
            . "$1/setup.sh"; . "$1/src/main/package/machine-code.sh"
            check_machine_code "$PWD/root" "$PWD/jars"
            """;

    @TempDir Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {"weave-cni", "weave-netavark", "weavewait", "weave-status", "libsodium"})
    void shouldFailWhenOnlyTheOtherArchitectureHasAFile(String name) throws Exception {
        String said =
                run(
                        1,
                        """
                        mkdir -p tools/target/dist/libexec/{x86_64,aarch64}; cd tools
                        (cd "$1"; cp -r --parents setup.sh src/debian.sh src/main/package "$OLDPWD")
                        touch target/toolchain.txt
                        echo code | tee target/dist/libexec/{x86_64,aarch64}/\\
                        {weave-cni,weave-netavark,weavewait,weave-status,libsodium.so.26} >/dev/null
                        rm target/dist/libexec/aarch64/%s*
                        src/main/package/stage 1.0 arm64 2025-01-01T00:00:00Z
                        """
                                .formatted(name));

        assertTrue(said.startsWith("stage: no " + name + " for arm64: "), said);
        assertFalse(Files.exists(folder.resolve("tools/target/package")));
    }

    @Test
    void shouldNameTheNewestGlibcWhenALibraryInAJarNeedsIt() throws Exception {
        write(elf(AARCH64, "GLIBC_2.9"), elf(AARCH64, "GLIBC_2.38"));

        assertEquals("2.38", run(0, CHECK_MACHINE_CODE));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFailWhenAFileIsForAnotherArchitecture(boolean inJar) throws Exception {
        write(elf(inJar ? AARCH64 : X86_64, ""), elf(inJar ? X86_64 : AARCH64, ""));

        String said = run(1, CHECK_MACHINE_CODE);

        assertTrue(said.endsWith((inJar ? "libnative.so" : "program") + " is not for arm64"), said);
    }

    private void write(byte[] program, byte[] library) throws Exception {
        Path home = Files.createDirectory(folder.resolve("root"));
        Files.write(home.resolve("program"), program);
        Files.writeString(home.resolve("notes"), "GLIBC_2.99");
        try (var jar = new ZipOutputStream(Files.newOutputStream(home.resolve("some.jar")))) {
            jar.putNextEntry(new ZipEntry("META-INF/native/libnative.so"));
            jar.write(library);
        }
    }

    /** An ELF header's magic number and machine, then a symbol version. */
    private static byte[] elf(short machine, String version) {
        return ByteBuffer.allocate(128)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put("\177ELF".getBytes(StandardCharsets.US_ASCII))
                .putShort(18, machine)
                .put(64, version.getBytes(StandardCharsets.US_ASCII))
                .array();
    }

    private String run(int status, String script) throws Exception {
        String module = Path.of("").toAbsolutePath().toString();
        ProcessBuilder shell = new ProcessBuilder(List.of("bash", "-c", script, "bash", module));
        shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = shell.directory(folder.toFile()).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(status, process.waitFor(), said);
        return said.strip();
    }
}
