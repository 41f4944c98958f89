package weave.bench.chart;

import java.util.IntSummaryStatistics;
import java.util.Locale;
import java.util.Objects;
import weave.bench.chart.ChartData.Interval;
import weave.bench.chart.ChartData.Row;

/**
 * Draws a bar for each goal. All bars start at zero, and each is scaled by its own target, so that
 * the targets line up. The same data always gives the same bytes.
 */
public final class GoalChart {
    private static final int WIDTH = 760;
    private static final int MARGIN = 20;
    private static final int PLOT_WIDTH = 540;
    private static final int ROW_HEIGHT = 86;
    private static final int BAR_HEIGHT = 22;
    private static final int FOOTER_HEIGHT = 44;

    /** Fewer rounds have no 95 % interval. */
    private static final int ROUNDS_MIN = 6;

    /** It has its own background, as a page's theme need not be the browser's. */
    private static final String STYLE =
            """
            <style>
            text { font: 12px system-ui, sans-serif; fill: #57606a }
            .title, .median { font-size: 14px; font-weight: 600; fill: #1f2328 }
            .page { fill: #ffffff; stroke: #d0d7de }
            .met { fill: #6cb0f5 }
            .missed { fill: #f0a860 }
            path { fill: none; stroke: #1f2328; stroke-width: 1.5 }
            .aim { stroke-dasharray: 3 3; stroke-width: 1 }
            @media (prefers-color-scheme: dark) {
              text { fill: #9da7b3 }
              .title, .median { fill: #e6edf3 }
              .page { fill: #0d1117; stroke: #30363d }
              .met { fill: #1f6feb }
              .missed { fill: #b05a14 }
              path { stroke: #e6edf3 }
            }
            </style>
            """;

    private final ChartData data;
    private final StringBuilder svg = new StringBuilder();

    /** The length of a bar that just meets its target. */
    private final double targetLength;

    private GoalChart(ChartData data) {
        this.data = data;
        double longest = 1;
        for (Row row : data.rows()) {
            double high = row.interval() == null ? 0 : row.interval().high();
            longest = Math.max(longest, Math.max(high, row.aim()) / row.target());
        }
        targetLength = PLOT_WIDTH / longest;
    }

    public static String svg(ChartData data) {
        return new GoalChart(data).draw();
    }

    private String draw() {
        int top = MARGIN;
        int height = top + data.rows().size() * ROW_HEIGHT + FOOTER_HEIGHT;
        line(
                "<svg xmlns='http://www.w3.org/2000/svg' width='%1$d' height='%2$d' viewBox='0 0"
                        + " %1$d %2$d' role='img'>",
                WIDTH, height);
        line("<title>The speed of weaved against its targets</title>");
        svg.append(STYLE);
        line(
                "<rect class='page' x='0.5' y='0.5' width='%d' height='%d' rx='6'/>",
                WIDTH - 1, height - 1);
        for (Row row : data.rows()) {
            row(row, top);
            top += ROW_HEIGHT;
        }
        text("", MARGIN, top + 10, method());
        text("", MARGIN, top + 28, data.machine());
        line("</svg>");
        return svg.toString();
    }

    private void row(Row row, int top) {
        int barTop = top + 24;
        int figures = MARGIN + PLOT_WIDTH + 72;
        text(
                " class='title'",
                MARGIN,
                top + 12,
                row.title() + (row.atMost() ? " (lower is better)" : ""));
        Interval interval = row.interval();
        if (interval == null) {
            text("", figures, barTop + 15, "not measured");
        } else {
            String verdict = row.isMet() ? "met" : "missed";
            line(
                    "<rect class='%s' x='%d' y='%d' width='%.1f' height='%d'/>",
                    verdict, MARGIN, barTop, x(row, interval.median()) - MARGIN, BAR_HEIGHT);
            line(
                    "<path d='M%1$.1f %3$dv10m0 -5H%2$.1fm0 -5v10'/>",
                    x(row, interval.low()), x(row, interval.high()), barTop + 6);
            text(
                    " class='median'",
                    figures,
                    barTop + 9,
                    number(interval.median()) + "x, " + verdict);
            text(
                    "",
                    figures,
                    barTop + 25,
                    number(interval.low()) + " to " + number(interval.high()));
        }
        boolean isAimRight = row.aim() >= row.target();
        limit(row, "target", row.target(), barTop, !isAimRight);
        limit(row, "aim", row.aim(), barTop, isAimRight);
    }

    /** The labels of target and aim point away from each other, so that they never overlap. */
    private void limit(Row row, String name, double value, int barTop, boolean isLabelRight) {
        double x = x(row, value);
        line("<path class='%s' d='M%.1f %dv%d'/>", name, x, barTop - 4, BAR_HEIGHT + 22);
        String label = name + " " + number(value) + "x";
        int baseline = barTop + BAR_HEIGHT + 18;
        text(
                isLabelRight ? "" : " text-anchor='end'",
                x + (isLabelRight ? 4 : -4),
                baseline,
                label);
    }

    private double x(Row row, double value) {
        return MARGIN + Math.clamp(value / row.target() * targetLength, 0, PLOT_WIDTH);
    }

    private String method() {
        IntSummaryStatistics rounds =
                data.rows().stream()
                        .map(Row::interval)
                        .filter(Objects::nonNull)
                        .mapToInt(Interval::rounds)
                        .summaryStatistics();
        if (rounds.getCount() == 0) {
            return "Nothing was measured.";
        }
        return "Bars: the median of "
                + (rounds.getMin() == rounds.getMax() ? "" : rounds.getMin() + " to ")
                + rounds.getMax()
                + (rounds.getMax() == 1 ? " round" : " rounds")
                + ", scaled by the target. Whiskers: "
                + (rounds.getMin() >= ROUNDS_MIN
                        ? "its 95 % interval."
                        : "too few rounds for a 95 % interval.");
    }

    private void text(String attributes, double x, int y, String content) {
        line("<text%s x='%.1f' y='%d'>%s</text>", attributes, x, y, escaped(content));
    }

    private void line(String format, Object... arguments) {
        svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }

    /** Returns ASCII, with a question mark for each character that XML does not allow. */
    private static String escaped(String text) {
        StringBuilder escaped = new StringBuilder();
        for (int c : text.codePoints().toArray()) {
            if (c < ' '
                    || Character.getType(c) == Character.SURROGATE
                    || c == 0xFFFE
                    || c == 0xFFFF) {
                escaped.append('?');
            } else if (c > '~' || c == '<' || c == '>' || c == '&') {
                escaped.append("&#").append(c).append(';');
            } else {
                escaped.append((char) c);
            }
        }
        return escaped.toString();
    }
}
