package weave.bench.hosts.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.bench.hosts.HostsResult;
import weave.bench.hosts.PathResult;
import weave.bench.hosts.TuningResult;
import weave.bench.hosts.agent.HostDescription;
import weave.bench.traffic.SaturatingTcpProbe;
import weave.bench.traffic.TcpProbe;

/** Renders a two-host result as one HTML file, without scripts or external resources. */
public final class HtmlReport {
    private static final String HEAD =
            """
            <!doctype html>
            <html lang="en"><head><meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta http-equiv="Content-Security-Policy"
              content="default-src 'none'; style-src 'unsafe-inline'">
            <style>
            :root { color-scheme: light dark; --rule: #8884 }
            body { font: 15px/1.45 system-ui, sans-serif; max-width: 1000px; margin: 2em auto;
              padding: 0 1em }
            h1 { font-size: 1.6em; overflow-wrap: anywhere }
            h2 { font-size: 1.2em; margin-top: 2em }
            .verdict { display: grid; grid-template-columns: auto 1fr; gap: .5em 1.2em;
              padding: 1em 1.2em; border-left: 5px solid #009e73; background: #8881 }
            .doubtful { border-color: #e69f00 }
            dt { font-weight: 600 }
            dd { margin: 0; overflow-wrap: anywhere }
            .table { overflow-x: auto }
            table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums }
            th, td { text-align: left; vertical-align: top; padding: .3em 1em .3em 0;
              border-bottom: 1px solid var(--rule) }
            td:first-child { white-space: nowrap }
            pre { background: var(--rule); padding: .7em 1em }
            .charts { display: grid; gap: 1.5em 2.5em;
              grid-template-columns: repeat(auto-fill, minmax(min(400px, 100%), 1fr)) }
            .charts + .table { margin-top: 1.5em }
            figure { margin: 0 }
            figcaption { font-weight: 600; margin-bottom: .4em }
            small { font-weight: 400; opacity: .75 }
            text { fill: currentColor; font-size: 12px }
            .interval { stroke: currentColor; fill: none }
            .grid { stroke: var(--rule) }
            polyline { fill: none; stroke-width: 2 }
            .legend { margin: .2em 0; font-size: 13px }
            .legend span { white-space: nowrap; margin-right: .8em }
            .legend i { display: inline-block; width: .8em; height: .8em; margin-right: .3em }
            summary { cursor: pointer; margin-top: 2em; font-weight: 600 }
            </style>
            """;

    private final HostsResult result;
    private final StringBuilder html = new StringBuilder(HEAD);

    private HtmlReport(HostsResult result) {
        this.result = result;
    }

    public static String render(HostsResult result) {
        return new HtmlReport(result).page();
    }

    static String escape(String text) {
        return Summaries.printable(text)
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("'", "&#39;");
    }

    private String page() {
        HostDescription client = result.hosts().client();
        HostDescription server = result.hosts().server();
        String title =
                "weave-bench: %s (%s) to %s (%s)"
                        .formatted(
                                client.hostname(),
                                client.address(),
                                server.hostname(),
                                server.address());
        element("title", title);
        html.append("</head><body>\n");
        element("h1", title);
        element("p", client.environment().time() + ", " + Summaries.plan(result) + ".");
        verdict();
        if (result.tuning() != null) {
            tuning(result.tuning());
        }
        charts();
        if (!result.bottlenecks().isEmpty()) {
            element("h2", "Bottlenecks");
            table(
                    List.of("path", "kind", "evidence", "remedy"),
                    result.bottlenecks().stream()
                            .map(one ->
                                    List.of(
                                            one.path(),
                                            one.kind().toString(),
                                            one.evidence(),
                                            one.remedy())));
        }
        element("h2", "Paths");
        table(
                List.of("path", "configuration"),
                result.paths().stream().map(one -> List.of(one.name(), Summaries.path(one))));
        hosts(client, server);
        html.append("<details><summary>All figures and ratios</summary>\n");
        table(HostsText.figures(result, false));
        element("p", Summaries.LATENCIES);
        html.append("</details>\n");
        element("p", Summaries.INTERVALS);
        result.notes().forEach(note -> element("p", "Note: " + note));
        return html.append("</body></html>\n").toString();
    }

    private void verdict() {
        boolean isDoubtful = result.incomplete() != null || !result.verdict().spoiled().isEmpty();
        html.append(isDoubtful ? "<dl class='verdict doubtful'>\n" : "<dl class='verdict'>\n");
        for (List<String> row : VerdictText.rows(result)) {
            element("dt", row.getFirst());
            element("dd", row.getLast());
        }
        html.append("</dl>\n");
    }

    private void tuning(TuningResult tuning) {
        element("h2", "Tuning for " + tuning.goal().quantity());
        element("p", Summaries.tuningOutcome(result));
        if (!tuning.lines().isEmpty()) {
            html.append(
                    tuning.lines().stream()
                            .map(HtmlReport::escape)
                            .collect(Collectors.joining("\n", "<pre>", "</pre>\n")));
        }
        tuning.caveats().forEach(caveat -> element("p", caveat));
        table(HostsText.trials(tuning));
    }

    private void charts() {
        section("Throughput", bars(Summaries.THROUGHPUTS));
        section(
                "Latency",
                Charts.curves(result, "latency", "Idle")
                        + Charts.curves(result, "loaded", "Beside a TCP stream"));
        latencies();
        section("CPU per byte", bars("tcp-cpu-(client|server)"));
    }

    /** The charts' figures, and the loss that they leave out. */
    private void latencies() {
        List<List<String>> rows = new ArrayList<>();
        for (String probe : List.of("latency", "loaded")) {
            for (PathResult path : result.paths()) {
                result.figure(path.name(), probe + "-lost")
                        .ifPresent(lost ->
                                rows.add(
                                        List.of(
                                                probe.equals("latency") ? "idle" : "beside TCP",
                                                path.name(),
                                                percentile(path, probe, 50),
                                                percentile(path, probe, 99),
                                                Summaries.loss(lost))));
            }
        }
        if (!rows.isEmpty()) {
            table(List.of("answered pings", "path", "median", "99 %", "lost pings"), rows.stream());
        }
    }

    private static String percentile(PathResult path, String probe, int percentile) {
        return path.latency().getOrDefault(probe, List.of()).stream()
                .filter(point -> point.percentile() == percentile)
                .map(point -> Summaries.number(point.micros()) + " µs")
                .findFirst()
                .orElse("");
    }

    private String bars(String metrics) {
        return Summaries.metrics(result).stream()
                .filter(metric -> metric.matches(metrics))
                .map(metric -> Charts.bars(result, metric, title(metric)))
                .collect(Collectors.joining());
    }

    private static String title(String metric) {
        if (metric.startsWith("udp-")) {
            String[] parts = metric.substring("udp-".length()).split("x", 2);
            return "UDP datagrams of "
                    + parts[0]
                    + " bytes"
                    + (parts.length == 1 ? "" : " in " + parts[1] + " flows");
        }
        if (metric.startsWith("tcp-cpu-")) {
            return "One stream, on the " + metric.substring("tcp-cpu-".length());
        }
        if (metric.equals("connections")) {
            return "New TCP connections";
        }
        if (metric.equals(SaturatingTcpProbe.NAME)) {
            return "As many TCP streams as help (n)";
        }
        String streams = metric.replaceAll("\\D", "");
        return (streams.isEmpty() ? "1 TCP stream" : streams + " TCP streams")
                + (metric.endsWith(TcpProbe.REVERSE) ? " to the client" : " to the server");
    }

    private void section(String title, String charts) {
        if (!charts.isEmpty()) {
            element("h2", title);
            html.append("<div class='charts'>\n").append(charts).append("</div>\n");
        }
    }

    private void hosts(HostDescription client, HostDescription server) {
        element("h2", "Hardware and settings");
        Map<String, String> ofClient = Summaries.settings(client);
        Map<String, String> ofServer = Summaries.settings(server);
        Set<String> labels = new LinkedHashSet<>(ofClient.keySet());
        labels.addAll(ofServer.keySet());
        table(
                List.of("setting", "client", "server"),
                labels.stream()
                        .map(label ->
                                List.of(
                                        label,
                                        ofClient.getOrDefault(label, ""),
                                        ofServer.getOrDefault(label, ""))));
        List<List<String>> advice = new ArrayList<>();
        client.advice().forEach(one -> advice.add(advice("client", one)));
        server.advice().forEach(one -> advice.add(advice("server", one)));
        if (!advice.isEmpty()) {
            element("h2", "Advice of weave tune");
            table(List.of("host", "finding", "change"), advice.stream());
        }
    }

    private static List<String> advice(String role, JsonNode advice) {
        String change =
                Stream.of("commands", "flags")
                        .flatMap(key -> advice.path(key).valueStream())
                        .map(JsonNode::asText)
                        .collect(Collectors.joining("; "));
        return List.of(role, advice.path("finding").asText(), change);
    }

    private void table(List<List<String>> rows) {
        table(rows.getFirst(), rows.stream().skip(1));
    }

    private void table(List<String> head, Stream<List<String>> rows) {
        html.append("<div class='table'><table>\n");
        row("th", head);
        rows.forEach(cells -> row("td", cells));
        html.append("</table></div>\n");
    }

    private void row(String tag, List<String> cells) {
        html.append("<tr>");
        cells.forEach(cell -> element(tag, cell));
        html.append("</tr>\n");
    }

    private void element(String tag, String text) {
        html.append("<%1$s>%2$s</%1$s>".formatted(tag, escape(text)));
    }
}
