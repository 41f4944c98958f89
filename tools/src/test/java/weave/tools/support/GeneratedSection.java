package weave.tools.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A part of a manual page that is generated from the code. */
public final class GeneratedSection {
    private GeneratedSection() {}

    /**
     * Compares the lines between {@code <!-- generated: NAME -->} and {@code <!-- end: NAME -->}
     * with the expected text, which gets a blank line on each side so that a table renders. With
     * {@code -Ddocs.write=true}, rewrites those lines instead.
     */
    public static void check(Path page, String name, String expected) {
        String start = "<!-- generated: " + name + " -->";
        String end = "<!-- end: " + name + " -->";
        String section = "\n\n" + expected.strip() + "\n\n";
        try {
            String text = Files.readString(page);
            int from = text.indexOf(start) + start.length();
            int to = text.indexOf(end, from);
            assertTrue(text.contains(start) && to >= 0, page + " lacks " + start + " … " + end);
            if (Boolean.getBoolean("docs.write")) {
                Files.writeString(page, text.substring(0, from) + section + text.substring(to));
                return;
            }
            assertEquals(
                    section,
                    text.substring(from, to),
                    "section '%s' of %s differs from the code: regenerate it with -Ddocs.write=true"
                            .formatted(name, page));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
