package weave.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The project's pages: links to them resolve, the index has them all, and they stay few. */
class DocsTest {
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern ADDRESS = Pattern.compile("[a-z]+:.*");
    private static final Pattern LINKED_TEXT = Pattern.compile("\\[([^]]*)]\\([^)]*\\)");

    private static final Pattern PAGE_NAME =
            Pattern.compile("\\b(docs/|operating/)[a-z0-9/-]+\\.md");
    private static final int OPERATING_PAGES_MAX = 26;

    private static final Path TOP = TidyTest.top();
    private static final Path INDEX = TOP.resolve("docs/README.md");
    private static List<Path> pages;

    @BeforeAll
    static void findPages() throws IOException {
        try (Stream<Path> files = Files.walk(TOP)) {
            pages =
                    files.filter(file -> file.toString().endsWith(".md"))
                            .filter(file -> !file.toString().contains("/target/"))
                            .toList();
        }
        assertTrue(pages.contains(INDEX), pages.toString());
    }

    @Test
    void shouldLinkToWhatIsThere() throws IOException {
        Set<String> broken = new TreeSet<>();
        for (Path page : pages) {
            for (String link : links(page)) {
                String[] parts = link.split("#", 2);
                Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
                if (!Files.exists(target)
                        || parts.length == 2 && !headings(target).contains(parts[1])) {
                    broken.add(TOP.relativize(page) + ": " + link);
                }
            }
        }
        assertEquals(Set.of(), broken);
    }

    @Test
    void shouldHaveEveryPageInTheIndex() throws IOException {
        Set<Path> missing = new TreeSet<>();
        for (Path page : pages) {
            if (page.startsWith(INDEX.getParent())) {
                missing.add(page);
            }
        }
        missing.remove(INDEX);
        for (String link : links(INDEX)) {
            missing.remove(INDEX.resolveSibling(link).normalize());
        }
        assertEquals(Set.of(), missing);
    }

    @Test
    void shouldNameAnExistingPageWhenAMessageOrCommentNamesOne() throws IOException {
        Set<String> broken = new TreeSet<>();
        List<Path> sources;
        try (Stream<Path> files = Files.walk(TOP)) {
            sources =
                    files.filter(file -> TOP.relativize(file).toString().matches("[^/]+/src/.*"))
                            .filter(Files::isRegularFile)
                            .toList();
        }
        for (Path source : sources) {
            PAGE_NAME
                    .matcher(Files.readString(source, StandardCharsets.ISO_8859_1))
                    .results()
                    .map(name -> name.group().replaceFirst("^docs/", ""))
                    .filter(name -> !Files.exists(INDEX.resolveSibling(name)))
                    .forEach(name -> broken.add(TOP.relativize(source) + ": " + name));
        }
        assertEquals(Set.of(), broken);
    }

    @Test
    void shouldKeepFewOperatingPagesWhenFeaturesAreAdded() {
        Path folder = INDEX.resolveSibling("operating");
        long operating = pages.stream().filter(page -> page.startsWith(folder)).count();
        assertTrue(operating <= OPERATING_PAGES_MAX, operating + " operating pages: merge some");
    }

    /** Those within the project. */
    private static List<String> links(Path page) throws IOException {
        return LINK.matcher(Files.readString(page))
                .results()
                .map(MatchResult::group)
                .map(link -> link.substring(2, link.length() - 1))
                .filter(link -> !ADDRESS.matcher(link).matches())
                .toList();
    }

    /** As links name them: in small letters, with dashes for blanks and without punctuation. */
    private static Set<String> headings(Path page) throws IOException {
        Set<String> headings = new HashSet<>();
        boolean isText = true;
        for (String line : Files.readAllLines(page)) {
            if (line.startsWith("```")) {
                isText = !isText;
            } else if (isText && line.startsWith("#")) {
                String text = LINKED_TEXT.matcher(line.replaceFirst("#+ ", "")).replaceAll("$1");
                headings.add(
                        text.toLowerCase(Locale.ROOT)
                                .replaceAll("[^\\p{L}\\p{N} _-]", "")
                                .replace(' ', '-'));
            }
        }
        return headings;
    }
}
