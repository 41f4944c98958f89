package weave.bench.hosts.output;

import static weave.bench.hosts.output.HtmlReport.escape;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import weave.bench.compare.Figure;
import weave.bench.compare.Spread;
import weave.bench.hosts.HostsResult;
import weave.bench.hosts.PathResult;
import weave.bench.hosts.PathResult.Percentile;

/** Draws the report's charts as inline SVG. A path has the same colour in all of them. */
final class Charts {
    /** Grey for the link, then colours that colour-blind readers can tell apart. */
    private static final List<String> COLOURS =
            List.of(
                    "#8a8f98", "#0072b2", "#e69f00", "#009e73", "#cc79a7", "#d55e00", "#56b4e9",
                    "#b8a800");

    private static final int WIDTH = 460;
    private static final int LABELS = 120;
    private static final int BARS = 265;
    private static final int ROW = 24;
    private static final int PLOT_LEFT = 52;
    private static final int PLOT_WIDTH = 380;
    private static final int PLOT_TOP = 10;
    private static final int PLOT_HEIGHT = 200;
    private static final List<String> NINES = List.of("0", "90", "99", "99.9", "99.99");

    private final HostsResult result;
    private final StringBuilder svg = new StringBuilder();

    private Charts(HostsResult result) {
        this.result = result;
    }

    /** A bar for each path's median, with its interval. */
    static String bars(HostsResult result, String metric, String title) {
        List<Figure> figures =
                result.figures().stream().filter(one -> one.metric().equals(metric)).toList();
        Charts chart = new Charts(result);
        double max = figures.stream().mapToDouble(one -> one.spread().high()).max().orElseThrow();
        for (int i = 0; i < figures.size(); i++) {
            chart.bar(figures.get(i), i * ROW + ROW / 2, max > 0 ? BARS / max : 0);
        }
        Figure first = figures.getFirst();
        String unit = first.unit() + ", " + first.better() + " is better";
        return chart.figure(title, unit, figures.size() * ROW, "");
    }

    private void bar(Figure figure, int y, double scale) {
        Spread spread = figure.spread();
        text(LABELS - 8, y + 4, "end", figure.carrier());
        add(
                "<rect x='%d' y='%d' width='%.1f' height='16' fill='%s'/>",
                LABELS, y - 8, spread.median() * scale, colour(figure.carrier()));
        add(
                "<path class='interval' d='M%.1f %d v8 v-4 H%.1f v-4 v8'/>",
                LABELS + spread.low() * scale, y - 4, LABELS + spread.high() * scale);
        String streams =
                result.figure(figure.carrier(), figure.metric() + "-streams")
                        .map(count -> " (" + Math.round(count.spread().median()) + ")")
                        .orElse("");
        text(
                LABELS + spread.high() * scale + 6,
                y + 4,
                "start",
                Summaries.number(spread.median()) + streams);
    }

    /** The latency of each path by percentile, with both axes logarithmic. */
    static String curves(HostsResult result, String probe, String title) {
        List<PathResult> paths =
                result.paths().stream()
                        .filter(path -> !path.latency().getOrDefault(probe, List.of()).isEmpty())
                        .toList();
        if (paths.isEmpty()) {
            return "";
        }
        DoubleSummaryStatistics decades =
                paths.stream()
                        .flatMap(path -> path.latency().get(probe).stream())
                        .mapToDouble(Charts::decade)
                        .summaryStatistics();
        int low = (int) Math.floor(decades.getMin());
        int high = Math.max(low + 1, (int) Math.ceil(decades.getMax()));
        Charts chart = new Charts(result);
        chart.axes(low, high);
        StringBuilder legend = new StringBuilder();
        for (PathResult path : paths) {
            chart.curve(path, probe, low, high);
            legend.append(
                    "<span><i style='background:%s'></i>%s</span> "
                            .formatted(chart.colour(path.name()), escape(path.name())));
        }
        return chart.figure(
                title,
                "answered pings, one way, in µs, by percentile",
                PLOT_TOP + PLOT_HEIGHT + ROW,
                "<p class='legend'>" + legend + "</p>");
    }

    private static double decade(Percentile point) {
        return Math.log10(Math.max(0.1, point.micros()));
    }

    private static double x(double nines) {
        return PLOT_LEFT + PLOT_WIDTH * nines / (NINES.size() - 1);
    }

    private static double y(double decade, int low, int high) {
        return PLOT_TOP + PLOT_HEIGHT * (high - decade) / (high - low);
    }

    private void axes(int low, int high) {
        for (int decade = low; decade <= high; decade++) {
            double y = y(decade, low, high);
            add("<path class='grid' d='M%d %.1f h%d'/>", PLOT_LEFT, y, PLOT_WIDTH);
            String label = decade < 0 ? "0.1" : Long.toString(Math.round(Math.pow(10, decade)));
            text(PLOT_LEFT - 6, y + 4, "end", label);
        }
        for (int i = 0; i < NINES.size(); i++) {
            add("<path class='grid' d='M%.1f %d v%d'/>", x(i), PLOT_TOP, PLOT_HEIGHT);
            text(x(i), PLOT_TOP + PLOT_HEIGHT + 17, "middle", NINES.get(i) + " %");
        }
    }

    private void curve(PathResult path, String probe, int low, int high) {
        String points =
                path.latency().get(probe).stream()
                        .map(point ->
                                String.format(
                                        Locale.ROOT,
                                        "%.1f,%.1f",
                                        x(-Math.log10(1 - point.percentile() / 100)),
                                        y(decade(point), low, high)))
                        .collect(Collectors.joining(" "));
        boolean repeatsColour = result.paths().indexOf(path) >= COLOURS.size();
        add(
                "<polyline points='%s' stroke='%s'%s><title>%s</title></polyline>",
                points,
                colour(path.name()),
                repeatsColour ? " stroke-dasharray='5 3'" : "",
                escape(path.name()));
    }

    private String colour(String path) {
        int index = result.paths().stream().map(PathResult::name).toList().indexOf(path);
        return COLOURS.get(index % COLOURS.size());
    }

    private void text(double x, double y, String anchor, String text) {
        add("<text x='%.1f' y='%.1f' text-anchor='%s'>%s</text>", x, y, anchor, escape(text));
    }

    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values));
    }

    private String figure(String title, String unit, int height, String legend) {
        return """
        <figure><figcaption>%1$s <small>%2$s</small></figcaption>
        <svg viewBox='0 0 %3$s %4$s' role='img' aria-label='%1$s'>%5$s</svg>%6$s</figure>
        """
                .formatted(escape(title), escape(unit), WIDTH, height, svg, legend);
    }
}
