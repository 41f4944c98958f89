package weave.bench.chart;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import weave.bench.goals.GoalResult;

/**
 * What a chart shows of a result of {@code weave-bench goals}.
 *
 * @param rows the goals that are ratios
 * @param machine the CPU, the kernel, the date, and a warning if the machine was busy
 */
public record ChartData(List<Row> rows, String machine) {
    /**
     * One goal.
     *
     * @param interval {@code null} if it was not measured
     */
    record Row(String title, boolean atMost, double target, double aim, Interval interval) {
        boolean isMet() {
            return atMost ? interval.median <= target : interval.median >= target;
        }
    }

    record Interval(double median, double low, double high, int rounds) {}

    /**
     * Reads a result.
     *
     * @throws IllegalArgumentException with what is wrong, if the file is not such a result
     */
    public static ChartData read(Path file) throws IOException {
        ObjectMapper mapper =
                new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        try (InputStream json = Files.newInputStream(file)) {
            return of(mapper.readTree(json));
        } catch (JsonProcessingException e) {
            JsonLocation at = e.getLocation();
            throw new IllegalArgumentException(
                    "invalid JSON" + (at == null ? "" : " in line " + at.getLineNr()), e);
        }
    }

    private static ChartData of(JsonNode report) {
        JsonNode goals = report.at("/results/goals");
        require(goals.isArray(), "/results/goals is not a list");
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < goals.size(); i++) {
            String goal = "/results/goals/" + i;
            if (text(report, goal + "/unit").equals(GoalResult.RATIO)) {
                rows.add(row(report, goal));
            }
        }
        require(!rows.isEmpty(), "no goal is a ratio");
        String machine =
                Math.round(number(report, "/environment/cores"))
                        + " x "
                        + text(report, "/environment/cpu")
                        + ", "
                        + text(report, "/environment/kernel")
                        + ", "
                        + text(report, "/environment/time").split("T", 2)[0]
                        + (report.at("/environment/busy").asBoolean()
                                ? "; the machine was busy with other work"
                                : "");
        return new ChartData(rows, machine);
    }

    private static Row row(JsonNode report, String goal) {
        // Results of earlier releases have no titles.
        String title = text(report, goal + (report.at(goal).has("title") ? "/title" : "/goal"));
        String better = text(report, goal + "/better");
        require(better.matches("higher|lower"), goal + "/better is neither higher nor lower");
        double target = number(report, goal + "/bound");
        require(target > 0, goal + "/bound is not positive");
        String spread = goal + "/spread";
        Interval interval =
                report.at(spread).isNull()
                        ? null
                        : new Interval(
                                number(report, spread + "/median"),
                                number(report, spread + "/low"),
                                number(report, spread + "/high"),
                                (int) number(report, spread + "/count"));
        return new Row(
                title, better.equals("lower"), target, number(report, goal + "/aim"), interval);
    }

    private static String text(JsonNode report, String pointer) {
        JsonNode node = report.at(pointer);
        require(node.isTextual(), pointer + " is not a string");
        return node.asText();
    }

    private static double number(JsonNode report, String pointer) {
        JsonNode node = report.at(pointer);
        require(node.isNumber() && Double.isFinite(node.asDouble()), pointer + " is not a number");
        return node.asDouble();
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
