package weave.tools.released;

import static java.util.Objects.requireNonNullElse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import weave.tools.support.GeneratedSection;

/** Generates the manual's tables of reason codes from the comments of their constants. */
class FindingsDocumentTest {
    private static final Path PAGE = Path.of("../docs/operating/troubleshooting.md");
    private static final List<String> CATALOGUES = List.of("Reasons.java", "IpamReasons.java");

    /** A table's line comments, or a constant with its Javadoc. */
    private static final Pattern ITEM =
            Pattern.compile(
                    "^ +// (?<heading>.+)\n(?<introduction>( +// .+\n)*)"
                            + "|(^ +/\\*\\*(?<javadoc>(?s:.*?))\\*/\\s+)?"
                            + "(public )?static final String \\w+ =\\s+\"(?<code>\\w+)\";",
                    Pattern.MULTILINE);

    private static final Pattern DESCRIPTION = Pattern.compile("(Warn|Fail|Warn or fail): (.+)");
    private static final Pattern PAGE_NAME = Pattern.compile("docs/(operating/)?([\\w-]+)\\.md");

    private record Row(String heading, String code, String severity, String text) {}

    /** By heading, in the order of the source. */
    private final Map<String, String> introductions = new LinkedHashMap<>();

    private final List<Row> rows =
            CATALOGUES.stream().flatMap(file -> read(file).stream()).toList();

    @Test
    void shouldDescribeAReasonCodeExactlyWhenAFindingHasIt() {
        assertEquals(
                List.copyOf(new TreeSet<>(ReasonCodes.all())),
                rows.stream().map(Row::code).sorted().toList(),
                "each code that is raised, and no other, needs a constant in " + CATALOGUES);
    }

    @Test
    void shouldStateTheSeverityWhenAFindingIsCreatedWithIt() {
        for (String severity : List.of("warn", "fail")) {
            List<String> raised = ReasonCodes.createdBy("Finding\\." + severity);
            rows.stream()
                    .filter(row -> raised.contains(row.code()))
                    .forEach(row -> assertTrue(row.severity().contains(severity), row.toString()));
        }
    }

    @Test
    void shouldMatchTheManualWhenTheTablesAreGenerated() {
        StringBuilder tables = new StringBuilder();
        introductions.forEach((heading, introduction) -> {
            tables.append("### " + heading + "\n\n");
            tables.append(introduction.isEmpty() ? "" : introduction + "\n\n");
            tables.append("| reason | meaning and remedy |\n|---|---|\n");
            for (Row row : rows) {
                if (row.heading().equals(heading)) {
                    tables.append(
                            "| `%s` (%s) | %s |\n"
                                    .formatted(row.code(), row.severity(), row.text()));
                }
            }
            tables.append('\n');
        });
        GeneratedSection.check(PAGE, "findings", tables.toString());
    }

    private List<Row> read(String file) {
        JavaSource catalogue =
                JavaSource.ALL.stream()
                        .filter(source -> source.file().endsWith(file))
                        .findFirst()
                        .orElseThrow();
        List<Row> found = new ArrayList<>();
        String heading = "";
        for (MatchResult item : ITEM.matcher(catalogue.text()).results().toList()) {
            if (item.group("heading") != null) {
                heading = item.group("heading");
                introductions.putIfAbsent(heading, markdown(item.group("introduction")));
                continue;
            }
            String code = item.group("code");
            String javadoc = requireNonNullElse(item.group("javadoc"), "");
            Matcher description = DESCRIPTION.matcher(markdown(javadoc).replace('\n', ' '));
            assertTrue(description.matches(), code + " needs a Javadoc of the form " + DESCRIPTION);
            String severity = description.group(1).toLowerCase(Locale.ROOT);
            found.add(new Row(heading, code, severity, description.group(2)));
        }
        return found;
    }

    private static String markdown(String comment) {
        String text =
                comment.replaceAll("(?m)^ +(\\*|//) ", "")
                        .replaceAll("\\{@code\\s([^}]+)}", "`$1`")
                        .strip();
        return PAGE_NAME
                .matcher(text)
                .replaceAll(page -> "[$2.md](" + (page.group(1) == null ? "../" : "") + "$2.md)");
    }
}
