package weave.linux.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import weave.testkit.Privileged;

/**
 * The golden files are what the C headers say, of this machine and of arm64. Needs gcc, its cross
 * compiler and qemu-user, not root.
 */
@Privileged
class GoldenLayoutsTest {
    static Stream<String> architectures() {
        return Stream.of(System.getProperty("os.arch"), "aarch64").distinct();
    }

    @ParameterizedTest
    @MethodSource("architectures")
    void shouldBeTheSameWhenPrintedAnew(String architecture, @TempDir Path into) throws Exception {
        String machine = architecture.replace("amd64", "x86_64");
        Process regenerate =
                new ProcessBuilder("src/test/c/regenerate", into.toString(), machine)
                        .redirectErrorStream(true)
                        .start();
        String output = new String(regenerate.getInputStream().readAllBytes());

        assertEquals(0, regenerate.waitFor(), output + "\n(gcc and the kernel headers are needed)");
        Map<String, String> printed = contents(into);
        assertTrue(printed.size() > 10, "only " + printed.keySet());
        assertEquals(contents(Path.of("src/test/resources/layouts")), printed);
        assertEquals(BpfCall.number(architecture), value(output, "SYS_bpf"));
        assertEquals(Memory.LOCKED_MEMORY, value(output, "RLIMIT_MEMLOCK"));
        assertTrue(value(output, "sizeof(struct epoll_event)") <= Polling.EPOLL_EVENT_SIZE_MAX);
        assertEquals(
                Polling.EPOLL_EVENTS_OFFSET, value(output, "offsetof(struct epoll_event, events)"));
    }

    private static long value(String output, String name) {
        return output.lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " is not in " + output));
    }

    private static Map<String, String> contents(Path directory) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                contents.put(file.getFileName().toString(), Files.readString(file));
            }
        }
        return contents;
    }
}
