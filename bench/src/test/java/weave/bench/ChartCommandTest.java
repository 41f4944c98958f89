package weave.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ChartCommandTest {
    private static final Path DOCS = Path.of("../docs");
    private static final String RESULT =
            """
            {"environment": {"time": "2026-01-02T03:04:05Z", "kernel": "Linux",
              "cpu": "A9", "cores": 2},
             "results": {"goals": [
              {"title": "fast", "unit": "x", "better": "higher", "bound": 2, "aim": 4,
               "spread": {"median": 3, "low": 1, "high": 3.5, "count": 31}},
              {"goal": "late", "unit": "x", "better": "lower", "bound": 1, "aim": 0.5,
               "spread": {"median": 1.25, "low": 0.9, "high": 1.5, "count": 31}},
              {"goal": "absent", "unit": "x", "better": "higher", "bound": 1, "aim": 1,
               "spread": null},
              {"goal": "heap", "unit": "B"}]}}
            """;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir private Path folder;

    @Test
    void shouldEqualTheCommittedChartWhenGivenTheCommittedResult() throws IOException {
        Path svg = folder.resolve("goals.svg");
        assertEquals(
                0, run("chart", DOCS + "/goals.json", "--output", svg.toString()), err::toString);
        assertEquals(
                Files.readString(svg),
                Files.readString(DOCS.resolve("goals.svg")),
                "run weave-bench chart docs/goals.json --output docs/goals.svg");
    }

    @Test
    void shouldNameNoAbsolutePathWhenTheResultIsCommitted() throws IOException {
        String json = Files.readString(DOCS.resolve("goals.json"));
        assertEquals(List.of(), matches("([\"=: ]/\\w\\S*)", json));
    }

    @Test
    void shouldScaleEachBarByItsTargetWhenGoalsDiffer() throws IOException {
        assertEquals(0, chart(RESULT), err::toString);
        String svg = out.toString();
        // The longest, an aim of twice the target, spans the plot's 540 pixels from x = 20.
        assertEquals(List.of("290.0", "290.0", "290.0"), matches("class='target' d='M(\\S+)", svg));
        assertEquals(List.of("405.0"), matches("class='met'.* width='(.*?)'", svg));
        assertEquals(List.of("337.5"), matches("class='missed'.* width='(.*?)'", svg));
        assertTrue(svg.matches("(?s).*d='M155.0 [^']*H492.5m.*"), svg);
        for (String text :
                List.of(
                        "3.00x, met",
                        "1.00 to 3.50",
                        "late (lower is better)",
                        "1.25x, missed",
                        "not measured",
                        "2 x A9, Linux, 2026-01-02")) {
            assertTrue(svg.contains(">" + text + "<"), text);
        }
        assertFalse(svg.contains("heap"), svg);
        assertTrue(svg.contains("31 rounds") && svg.contains("its 95 % interval"), svg);
    }

    @Test
    void shouldClaimNoConfidenceWhenRoundsAreFew() throws IOException {
        assertEquals(0, chart(RESULT.replace("31", "5")));
        assertTrue(out.toString().contains("too few rounds"), out::toString);
    }

    @Test
    void shouldWarnWhenTheMachineWasBusy() throws IOException {
        assertEquals(0, chart(RESULT.replace("\"cores\"", "\"busy\": true, \"cores\"")));
        assertTrue(out.toString().contains("was busy with other work"), out::toString);
    }

    @Test
    void shouldEscapeTextWhenItHasMarkup() throws IOException {
        assertEquals(0, chart(RESULT.replace("fast", "<b>&%s \\u00b5\\u0000\\ud800")));
        assertTrue(out.toString().contains(">&#60;b&#62;&#38;%s &#181;??<"), out::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "[]", "null", "{} {}", "<svg/>", "{\"results\": [1]}"})
    void shouldRefuseInOneLineWhenTheFileIsNoResult(String json) throws IOException {
        assertRefused(json, "goals.json: ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    "median": 3 | "median": "NaN" | /results/goals/0/spread/median is not a number
                    "high": 3.5 | "high": 1e999   | /results/goals/0/spread/high is not a number
                    "bound": 2  | "bound": 0      | /results/goals/0/bound is not positive
                    "lower"     | "less"          | /results/goals/1/better is neither
                    "cpu"       | "gpu"           | /environment/cpu is not a string
                    "x"         | "ms"            | no goal is a ratio
                    """)
    void shouldNameTheFieldWhenItIsWrong(String good, String bad, String message)
            throws IOException {
        assertRefused(RESULT.replace(good, bad), message);
    }

    @Test
    void shouldFailWhenTheImageCannotBeWritten() {
        assertEquals(1, run("chart", DOCS + "/goals.json", "--output", "/nowhere/goals.svg"));
        assertEquals(
                "weave-bench: --output: cannot write /nowhere/goals.svg: no such file or"
                        + " directory\n",
                err.toString());
    }

    private void assertRefused(String json, String message) throws IOException {
        assertEquals(2, chart(json));
        assertEquals(1, err.toString().lines().count(), err::toString);
        assertTrue(err.toString().contains(message), err::toString);
        assertEquals("", out.toString());
    }

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
    }

    private int chart(String json) throws IOException {
        return run("chart", Files.writeString(folder.resolve("goals.json"), json).toString());
    }

    private int run(String... arguments) {
        return WeaveBench.run(arguments, new PrintWriter(out, true), new PrintWriter(err, true));
    }
}
