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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code stage} checks before it makes a package, and which glibc that needs. */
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

    /** On amd64 without micromamba, with JDKs that only have version names and are not linked. */
    private static final String WITH_JDKS =
            """
            set -euo pipefail
            program=stage source=$1/src/main/package home=$PWD jdk=$PWD/build
            . "$1/setup.sh"; for part in runtime machine-code glibc; do . "$source/$part.sh"; done
            unset WEAVED_JDK_AMD64 WEAVED_JDK_ARM64
            JDK_FOLDERS=(opt) architecture=amd64 machine=x86_64 is_native=yes
            arm64() { architecture=arm64 machine=aarch64 is_native=no; }
            command() { [ "$2" != micromamba ] && builtin command "$@"; }
            link_runtime() { echo "${1##*/}"; }
            cached_runtime() { echo "${2##*/}"; }
            say() { :; }
            # jdk FOLDER ARCHITECTURE GLIBC [VERSION [LIBC]]
            jdk() {
                install -D /dev/null "$1/bin/javac"; mkdir -p "$1/lib/server"
                touch "$1"/{bin/java,lib/lib{java,jli,net,nio}.so}
                echo "GLIBC_$3" >"$1/lib/server/libjvm.so"
                printf '%s="%s"\\n' OS_ARCH "$2" JAVA_VERSION "${4:-25.0.1}" LIBC "${5:-gnu}" \\
                    >"$1/release"
            }
            sodium() { install -D <(echo "GLIBC_$1") "libexec/$machine/libsodium.so.26"; }
            jdk build x86_64 2.38
            """;

    @TempDir Path folder;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true | build
                    jdk opt/old x86_64 2.17 | old
                    jdk opt/old x86_64 2.17; jdk build x86_64 2.28 | build
                    jdk opt/a aarch64 2.17; jdk opt/b x86_64 2.17 21.0.1 | build
                    jdk opt/a x86_64 2.17 25 musl; jdk opt/b x86_64 ABI_DT_RELR | build
                    jdk opt/old x86_64 2.17; WEAVED_JDK_AMD64=build | build
                    arm64; jdk opt/a x86_64 2.17; jdk opt/b aarch64 2.17 | b
                    arm64; jdk 'my jdk' aarch64 2.38; WEAVED_JDK_ARM64='my jdk' | my jdk
                    """)
    void shouldLinkFromTheNamedJdkOrOneForAnOldGlibcWhenThereIsOne(String setUp, String expected)
            throws Exception {
        assertEquals(expected, run(0, WITH_JDKS + setUp + "; check_named_jdks; make_runtime out"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "jdk x x86_64 2.17", "jdk x aarch64 2.17 21"})
    void shouldFailWhenTheNamedJdkDoesNotFit(String setUp) throws Exception {
        String said = run(1, WITH_JDKS + setUp + "; WEAVED_JDK_ARM64=x; check_named_jdks");

        assertTrue(said.matches("stage: WEAVED_JDK_ARM64: /.*/x is not a JDK 25 .*"), said);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    sodium 2.14; describe_glibc 2.17 2.17 | 2.17, which excludes no current .*
                    sodium 2.33; describe_glibc 2.33 2.17 | on Debian 11 .*micromamba.* run: build
                    sodium 2.14; describe_glibc 2.35 2.35 | 2023 .*micromamba.* run: build
                    arm64; sodium 2.17; describe_glibc 2.38 2.38 \
                    | on Debian 11, RHEL 9, Amazon Linux 2023, Ubuntu 22.04, Debian 12 to build \
                    .* unpack Temurin.* aarch64 .* run: WEAVED_JDK_ARM64=/path/to/jdk build
                    arm64; sodium 2.33; describe_glibc 2.38 2.38 | micromamba.*, unpack Temurin.*
                    """)
    void shouldNameExcludedDistributionsAndTheRemedyWhenAFileNeedsANewGlibc(
            String call, String expected) throws Exception {
        String said = run(0, WITH_JDKS + call + " build").replace('\n', ' ');

        assertTrue(said.matches(".*" + expected), said);
    }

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
