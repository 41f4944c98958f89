package weave.tools.hosts;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The statically linked BusyBox, which {@code tools/check} has put first on the {@code PATH}. */
final class Busybox {
    private Busybox() {}

    static Path program() {
        return Stream.of(System.getenv("PATH").split(":"))
                .map(folder -> Path.of(folder, "busybox"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no busybox: tools/check installs it"));
    }
}
