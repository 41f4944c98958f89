package weave.tools.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A golden file in {@code src/test/resources/released}: names that users' programs rely on, one a
 * line. {@code -Dreleased.add=true} adds new names to the files; nothing ever removes one.
 */
public final class ReleasedNames {
    private static final Path FOLDER = Path.of("src/test/resources/released");

    private final Path file;

    ReleasedNames(Path file) {
        this.file = file;
    }

    public static ReleasedNames of(String kind) {
        return new ReleasedNames(FOLDER.resolve(kind + ".txt"));
    }

    public SortedSet<String> read() throws IOException {
        return new TreeSet<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
    }

    /** Fails if a released name is missing from {@code current}, or a current one is unrecorded. */
    public void assertSameAs(Collection<String> current) throws IOException {
        assertKeptIn(current);
        assertEquals(
                "",
                difference(current, read()),
                "new names: record them in " + file + " with -Dreleased.add=true");
    }

    /** Fails if a released name is missing from {@code current}, which may have more. */
    public void assertKeptIn(Collection<String> current) throws IOException {
        SortedSet<String> released = read();
        if (Boolean.getBoolean("released.add") && released.addAll(current)) {
            Files.write(file, released);
        }
        assertEquals(
                "",
                difference(released, current),
                "released names of " + file + " are gone: keep them working");
    }

    private static String difference(Collection<String> names, Collection<String> others) {
        SortedSet<String> rest = new TreeSet<>(names);
        rest.removeAll(new TreeSet<>(others));
        return String.join("\n", rest);
    }
}
