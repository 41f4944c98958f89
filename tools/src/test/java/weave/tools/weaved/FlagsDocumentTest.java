package weave.tools.weaved;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import weave.tools.support.GeneratedSection;

/** Keeps the flag tables of docs/operating/weaved.md equal to {@code weaved --help}. */
class FlagsDocumentTest {
    private static final Pattern DEFAULT = Pattern.compile("\\. \\[(.*)]$");

    /** A word, and the punctuation after it. */
    private static final Pattern WORD = Pattern.compile("(.*?(?:\\.\\.\\.)?)([.,;:]?)");

    /** Flags, paths, placeholders, patterns, variables and addresses. */
    private static final Pattern CODE = Pattern.compile("-.*|.*[/<\\[$*].*|[A-Z]{3,}_.*|.*\\..*");

    @Test
    void shouldMatchTheHelpWhenFlagsChange() {
        FlagHelp help = new FlagHelp();
        StringBuilder text = new StringBuilder();
        help.notes().forEach(note -> text.append("- ").append(wrapped(note)).append('\n'));
        for (FlagSection section : FlagSection.values()) {
            text.append("\n### ").append(section.title()).append("\n\n");
            text.append("| flag | meaning |\n|---|---|\n");
            help.items(section).forEach(item -> text.append(row(item)));
        }
        GeneratedSection.check(Path.of("../docs/operating/weaved.md"), "flags", text.toString());
    }

    private static String row(FlagHelp.Item item) {
        String meaning = DEFAULT.matcher(item.description()).replaceFirst(". Default: $1.");
        return "| `" + item.syntax().replace("|", "\\|") + "` | " + markdown(meaning) + " |\n";
    }

    /** A list item, with lines of at most 120 columns. */
    private static String wrapped(String note) {
        return markdown(note).replaceAll("(?=.{119})(.{1,118}) ", "$1\n  ");
    }

    private static String markdown(String text) {
        return Stream.of(text.split(" ", -1))
                .map(WORD::matcher)
                .filter(Matcher::matches)
                .map(word -> code(word.group(1)) + word.group(2))
                .collect(Collectors.joining(" "));
    }

    private static String code(String word) {
        return CODE.matcher(word).matches() ? "`" + word + "`" : word;
    }
}
