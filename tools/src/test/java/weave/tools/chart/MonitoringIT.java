package weave.tools.chart;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.tools.support.metrics.AllMetrics;

/** The chart's alerts and dashboard, against promtool and the daemon's metrics. */
class MonitoringIT {
    private static final Path ALERTS = Chart.FOLDER.resolve("files/alerts.yaml");
    private static final Path DASHBOARD = Chart.FOLDER.resolve("files/dashboard.json");
    private static final Path CASES = Path.of("src/test/resources/chart/alerts-test.yaml");

    /** A name that is not a function, an operator, a string, a variable or part of a number. */
    private static final Pattern NAME =
            Pattern.compile("(?<![\\w$])(?!(?:or|sum|max|count)\\b)[a-z]\\w*+(?! ?\\()");

    private static final Pattern STRING = Pattern.compile("\"[^\"]*\"");
    private static final Pattern REASONS = Pattern.compile("reason=~?\"([^\"]+)\"");

    @TempDir private Path folder;

    private static JsonNode read(Path file) throws IOException {
        return (file.equals(DASHBOARD) ? new ObjectMapper() : new YAMLMapper())
                .readTree(file.toFile());
    }

    private static List<String> queries() throws IOException {
        List<String> queries = new ArrayList<>(read(ALERTS).findValuesAsText("expr"));
        queries.addAll(read(DASHBOARD).findValuesAsText("expr"));
        return queries;
    }

    /** The names in a query that are neither a metric nor a label of one of its metrics. */
    private static Set<String> unknownNames(String query) {
        Map<String, List<String>> metrics = new HashMap<>(Map.of("up", List.of()));
        AllMetrics.GROUPS.stream()
                .flatMap(group -> AllMetrics.seriesOf(group).stream())
                .forEach(series -> metrics.put(series.name(), series.labels()));
        Set<String> names = new HashSet<>();
        NAME.matcher(STRING.matcher(query).replaceAll(""))
                .results()
                .forEach(name -> names.add(name.group()));
        Set<String> known = new HashSet<>(Set.of("job", "instance"));
        for (String name : names) {
            if (metrics.containsKey(name)) {
                known.add(name);
                known.addAll(metrics.get(name));
            }
        }
        names.removeAll(known);
        return names;
    }

    @Test
    void shouldFireEachAlertOnlyWhenItsConditionLasts() throws IOException {
        Files.copy(ALERTS, folder.resolve("alerts.yaml"));
        Path cases = Files.copy(CASES, folder.resolve("test.yaml"));
        Chart.promtool("test", "rules", cases.toString()).orFail();
        assertEquals(
                Set.copyOf(read(ALERTS).findValuesAsText("alert")),
                Set.copyOf(read(CASES).findValuesAsText("alertname")));
    }

    @Test
    void shouldBeValidPromQlWhenTheDashboardsVariablesAreExpanded() throws IOException {
        List<Map<String, String>> rules = new ArrayList<>();
        for (String query : read(DASHBOARD).findValuesAsText("expr")) {
            String expanded = query.replace("$__rate_interval", "2m").replace("$node", ".*");
            rules.add(Map.of("record", "panel" + rules.size(), "expr", expanded));
        }
        assertFalse(rules.isEmpty());
        Path file = folder.resolve("panels.yaml");
        Object group = Map.of("name", "panels", "rules", rules);
        new YAMLMapper().writeValue(file.toFile(), Map.of("groups", List.of(group)));
        Chart.promtool("check", "rules", file.toString()).orFail();
    }

    @Test
    void shouldFindEveryMetricAndLabelWhenAQueryUsesIt() throws IOException {
        for (String query : queries()) {
            assertEquals(Set.of(), unknownNames(query), query);
        }
        assertEquals(
                Set.of("weave_peer", "reason"),
                unknownNames("sum by (reason) (rate(weave_ips{state=\"a\"}[5m])) or weave_peer"));
    }

    @Test
    void shouldFindEveryReasonInTheManualWhenAQuerySelectsIt() throws IOException {
        String manual = Files.readString(Path.of("../docs/operating/troubleshooting.md"));
        Set<String> reasons =
                REASONS.matcher(String.join("\n", queries()))
                        .results()
                        .flatMap(match -> Stream.of(match.group(1).split("\\|")))
                        .collect(toSet());
        assertFalse(reasons.isEmpty());
        reasons.forEach(reason -> assertTrue(manual.contains("| `" + reason + "` ("), reason));
    }
}
