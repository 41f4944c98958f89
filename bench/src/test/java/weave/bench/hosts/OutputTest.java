package weave.bench.hosts;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.bench.hosts.PathResult.Percentile;
import weave.bench.hosts.output.HostsText;
import weave.bench.hosts.output.HtmlReport;
import weave.bench.hosts.output.ResultDiff;
import weave.bench.hosts.output.SavedResult;
import weave.bench.lab.BenchException;
import weave.bench.lab.Json;
import weave.bench.report.Report;

class OutputTest {
    @TempDir private Path folder;

    private static HostsResult result(String hostname, double gigabits, double micros) {
        List<Percentile> curve = List.of(new Percentile(50, 9), new Percentile(99, 300));
        return Samples.result(
                Samples.hosts(hostname),
                List.of(
                        Samples.figure("link", "tcp", around(gigabits)),
                        Samples.figure("link", "tcp-8", around(20)),
                        Samples.figure("link", "latency-p99", around(micros))),
                List.of(
                        new PathResult(
                                "link",
                                List.of(),
                                List.of(),
                                null,
                                Map.of(),
                                Map.of("latency", curve))));
    }

    private static double[] around(double value) {
        return new double[] {value - 1, value, value, value, value, value + 1};
    }

    private SavedResult saved(HostsResult result) throws IOException {
        String json =
                Json.render(new Report("hosts", result.hosts().client().environment(), result));
        return SavedResult.read(Files.writeString(folder.resolve("result.json"), json, UTF_16));
    }

    @Test
    void shouldKeepTextAsTextWhenAHostnameHasMarkupAndEscapes() {
        HostsResult result = result("<script>x</script>\u001b[2J", 10, 20);
        StringWriter text = new StringWriter();

        String html = HtmlReport.render(result);
        HostsText.print(result, new PrintWriter(text));

        assertTrue(
                html.contains("&lt;script&gt;")
                        && html.contains("<rect")
                        && html.contains("<polyline"));
        assertFalse(html.matches("(?s).*(<script|src=|href=|NaN).*"), html);
        assertFalse(text.toString().contains("\u001b"));
    }

    @Test
    void shouldCallOnlyDisjointIntervalsAChangeWhenResultsAreCompared() throws IOException {
        StringWriter text = new StringWriter();

        ResultDiff.print(
                saved(result("old", 10, 20)),
                saved(result("new", 20, 40).endedBy("interrupted")),
                true,
                new PrintWriter(text));

        for (String line :
                List.of(
                        "tcp .* 2.00x \\(1.73 to 2.33\\) +better",
                        "tcp-8 .* no clear change",
                        "latency-p99 .* worse",
                        "The second run ended early: interrupted",
                        "client host +old, 192.0.2.1 +new, 192.0.2.1")) {
            assertTrue(
                    text.toString().lines().anyMatch(one -> one.matches(".*" + line)),
                    text::toString);
        }
    }

    @Test
    void shouldCompareTheInstallationWithTheFirstOverlayWhenNoNameMatches() {
        SavedResult before =
                new SavedResult(
                        List.of(Samples.figure("vxlan", "tcp", 4), Samples.figure("esp", "tcp", 1)),
                        Map.of(),
                        List.of());
        SavedResult after =
                new SavedResult(
                        List.of(Samples.figure("installed", "tcp", 6)), Map.of(), List.of());
        StringWriter text = new StringWriter();

        ResultDiff.print(before, after, true, new PrintWriter(text));

        assertTrue(
                text.toString().matches("(?s).*vxlan -> installed .*1.50x.*first result: esp\n.*"),
                text::toString);
    }

    @Test
    void shouldNameTheFileWhenItIsNoResult() throws IOException {
        for (String text :
                List.of(
                        "",
                        "<html>",
                        "{\"results\": {\"figures\": [1]}}",
                        "{\"results\": {\"figures\": [{\"carrier\": \"x\"}]}}",
                        "[".repeat(5000))) {
            Path file = Files.writeString(folder.resolve("other.json"), text);
            String message =
                    assertThrows(BenchException.class, () -> SavedResult.read(file)).getMessage();
            assertTrue(
                    message.endsWith("other.json is not the --json file of weave-bench hosts"),
                    message);
        }
    }
}
