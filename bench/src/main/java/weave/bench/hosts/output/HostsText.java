package weave.bench.hosts.output;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import weave.bench.hosts.Bottleneck;
import weave.bench.hosts.HostsResult;
import weave.bench.hosts.PathResult;
import weave.bench.hosts.TuningResult;
import weave.bench.hosts.agent.HostDescription;

/** Prints a two-host result for the terminal, with the verdict first. */
public final class HostsText {
    private HostsText() {}

    public static void print(HostsResult result, PrintWriter out) {
        out.println("Verdict");
        table(VerdictText.rows(result), out);
        List<List<String>> head = new ArrayList<>();
        head.add(List.of("client", host(result.hosts().client())));
        head.add(List.of("server", host(result.hosts().server())));
        head.add(List.of("plan", Summaries.plan(result)));
        result.paths().forEach(path -> head.add(List.of(path.name(), Summaries.path(path))));
        table(head, out);
        table(figures(result, true), out);
        out.println(Summaries.INTERVALS);
        if (result.paths().stream().anyMatch(path -> !path.latency().isEmpty())) {
            out.println(Summaries.LATENCIES);
        }
        result.notes().forEach(note -> out.println(Summaries.printable("note: " + note)));
        if (!result.bottlenecks().isEmpty()) {
            out.printf("%nBottlenecks%n");
            List<List<String>> rows = new ArrayList<>();
            for (Bottleneck one : result.bottlenecks()) {
                rows.add(List.of(one.path(), one.kind().toString(), one.evidence()));
                rows.add(List.of("", "", "remedy: " + one.remedy()));
            }
            table(rows, out);
        }
        if (result.tuning() != null) {
            tuning(result, out);
        }
    }

    private static String host(HostDescription host) {
        Map<String, String> settings = Summaries.settings(host);
        return String.join(
                "; ",
                settings.get("host"),
                settings.get("kernel"),
                settings.get("CPUs"),
                settings.getOrDefault("NIC", String.join(", ", host.devices())));
    }

    /** With a head row. */
    static List<List<String>> figures(HostsResult result, boolean isBrief) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("metric", "path", "median", "interval", "ratio to the link"));
        for (String metric : Summaries.metrics(result)) {
            if (isBrief && !Summaries.isMain(metric)) {
                continue;
            }
            for (PathResult path : result.paths()) {
                result.figure(path.name(), metric)
                        .ifPresent(figure ->
                                rows.add(
                                        List.of(
                                                metric,
                                                path.name(),
                                                Summaries.number(figure.spread().median())
                                                        + " "
                                                        + figure.unit(),
                                                Summaries.interval(figure.spread()),
                                                result.ratio(path.name(), metric)
                                                        .map(one -> Summaries.ratio(one.spread()))
                                                        .orElse(""))));
            }
        }
        return rows;
    }

    /** With a head row. */
    static List<List<String>> trials(TuningResult tuning) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("step", "candidate", "gain", "verdict", "flags"));
        tuning.trials().forEach(trial -> rows.add(Summaries.trial(trial)));
        return rows;
    }

    private static void tuning(HostsResult result, PrintWriter out) {
        TuningResult tuning = result.tuning();
        out.println("Tuning for " + tuning.goal().quantity());
        table(trials(tuning), out);
        out.println(Summaries.tuningOutcome(result));
        tuning.lines().forEach(line -> out.println(Summaries.printable("    " + line)));
        tuning.caveats().forEach(out::println);
    }

    /** Prints aligned columns, and an empty line. */
    static void table(List<List<String>> rows, PrintWriter out) {
        int[] widths = new int[rows.getFirst().size()];
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                line.append(row.get(i)).repeat(' ', widths[i] - row.get(i).length() + 2);
            }
            out.println(Summaries.printable(line.toString().stripTrailing()));
        }
        out.println();
    }
}
