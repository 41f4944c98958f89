package weave.tools.packaged;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The Debian package of this machine's architecture that Maven has left. */
public final class BuiltPackage {
    private static final Path FOLDER = Path.of("target/package");
    private static final String SUFFIX =
            "_" + System.getProperty("os.arch").replace("aarch64", "arm64") + ".deb";

    private BuiltPackage() {}

    /** Finds it; without one, as after an offline build, the test is skipped. */
    public static Path find() throws IOException {
        return find(FOLDER);
    }

    static Path find(Path folder) throws IOException {
        List<Path> built = Files.isDirectory(folder) ? packages(folder) : List.of();
        assumeTrue(!built.isEmpty(), "no package: build it with -Ppackage");
        assertEquals(1, built.size(), () -> "which one? " + built);
        return built.getFirst();
    }

    private static List<Path> packages(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(SUFFIX)).toList();
        }
    }
}
