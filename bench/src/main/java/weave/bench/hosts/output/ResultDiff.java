package weave.bench.hosts.output;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import weave.bench.compare.Figure;
import weave.bench.compare.Spread;
import weave.bench.hosts.FlagSearch;
import weave.bench.hosts.PathResult;
import weave.bench.lab.BenchException;
import weave.bench.traffic.Metric;

/**
 * Compares two saved results. Their rounds are not paired, so a change needs disjoint intervals.
 */
public final class ResultDiff {
    private ResultDiff() {}

    /**
     * @param isBrief whether to print the main metrics only
     */
    public static void print(
            SavedResult before, SavedResult after, boolean isBrief, PrintWriter out) {
        Map<String, Figure> later =
                after.figures().stream()
                        .collect(Collectors.toMap(ResultDiff::key, one -> one, (one, _) -> one));
        Map<String, String> pairs = pairs(paths(before), paths(after));
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("path", "metric", "before", "after", "after / before", "verdict"));
        for (Figure old : before.figures()) {
            Figure now = later.get(pairs.get(old.carrier()) + " " + old.metric());
            if (now != null && (!isBrief || Summaries.isMain(old.metric()))) {
                rows.add(row(old, now));
            }
        }
        if (rows.size() == 1) {
            throw new BenchException(
                    "the results have no metric in common; use the same --measure");
        }
        HostsText.table(rows, out);
        printUnmatched("first", before, pairs.keySet(), out);
        printUnmatched("second", after, pairs.values(), out);
        before.doubts()
                .forEach(doubt -> out.println(Summaries.printable("The first run " + doubt)));
        after.doubts()
                .forEach(doubt -> out.println(Summaries.printable("The second run " + doubt)));
        printSettings(before, after, out);
        out.println(
                "Other load on the hosts or the network changes figures too: see whether the link"
                        + " has moved.");
    }

    /** Pairs paths by name. If no overlay has a partner, each run's main one is compared. */
    private static Map<String, String> pairs(List<String> before, List<String> after) {
        Map<String, String> pairs = new HashMap<>();
        before.stream().filter(after::contains).forEach(path -> pairs.put(path, path));
        if (pairs.keySet().stream().allMatch(PathResult.LINK::equals)) {
            mainOverlay(before)
                    .ifPresent(old -> mainOverlay(after).ifPresent(now -> pairs.put(old, now)));
        }
        return pairs;
    }

    /** The installation, or else the first: the defaults, or the baseline of a search. */
    private static Optional<String> mainOverlay(List<String> paths) {
        return paths.contains(PathResult.INSTALLED)
                ? Optional.of(PathResult.INSTALLED)
                : paths.stream().filter(path -> !path.equals(PathResult.LINK)).findFirst();
    }

    private static String key(Figure figure) {
        return figure.carrier() + " " + figure.metric();
    }

    private static List<String> row(Figure figure, Figure now) {
        Spread after = now.spread();
        Spread before = figure.spread();
        return List.of(
                figure.carrier()
                        + (figure.carrier().equals(now.carrier()) ? "" : " -> " + now.carrier()),
                figure.metric(),
                Summaries.number(before.median()),
                Summaries.number(after.median()) + " " + figure.unit(),
                before.low() > 0
                        ? Summaries.ratio(
                                after.median() / before.median(),
                                after.low() / before.high(),
                                after.high() / before.low())
                        : "",
                verdict(figure.better(), before, after));
    }

    private static String verdict(String better, Spread before, Spread after) {
        if (better.equals(Metric.NEITHER)) {
            return "";
        }
        if (Math.min(before.count(), after.count()) < FlagSearch.ROUNDS_MIN) {
            return "needs " + FlagSearch.ROUNDS_MIN + " rounds";
        }
        boolean hasRisen = after.low() > before.high();
        if (!hasRisen && after.high() >= before.low()) {
            return "no clear change";
        }
        return hasRisen == better.equals(Metric.HIGHER) ? "better" : "worse";
    }

    private static void printUnmatched(
            String which, SavedResult result, Collection<String> matched, PrintWriter out) {
        List<String> paths = new ArrayList<>(paths(result));
        paths.removeAll(matched);
        if (!paths.isEmpty()) {
            String line = "Only in the " + which + " result: " + String.join(", ", paths);
            out.println(Summaries.printable(line));
        }
    }

    private static List<String> paths(SavedResult result) {
        return result.figures().stream().map(Figure::carrier).distinct().toList();
    }

    private static void printSettings(SavedResult before, SavedResult after, PrintWriter out) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("changed setting", "before", "after"));
        after.settings()
                .forEach((label, value) -> {
                    String old = before.settings().getOrDefault(label, "-");
                    if (!old.equals(value)) {
                        rows.add(List.of(label, old, value));
                    }
                });
        if (rows.size() > 1) {
            HostsText.table(rows, out);
        }
    }
}
