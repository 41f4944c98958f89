package weave.tools.cli.top;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What the daemon tells while it answers. Its counters file has only what went through user space;
 * the kernel's part it has to be asked for.
 *
 * @param nickNames by peer name; may miss some
 * @param carried by the labels that the counters file has; empty if nobody answers
 */
public record Answer(Map<String, String> nickNames, Map<String, Long> carried) {
    /** Of no daemon. */
    public static final Answer NONE = new Answer(Map.of(), Map.of());

    private static final Pattern SERIES =
            Pattern.compile(
                    "weave_connection_(sent|received)_(bytes|datagrams)_total"
                            + "\\{.*peer=\"([0-9a-f:]+)\"\\} (\\S+)");

    /** Finds what connections have carried, by all overlays together, in a page of metrics. */
    public static Map<String, Long> carried(String metrics) {
        return metrics.lines()
                .map(SERIES::matcher)
                .filter(Matcher::matches)
                .collect(
                        Collectors.toMap(
                                Answer::label,
                                series -> (long) Double.parseDouble(series.group(4)),
                                Long::sum));
    }

    private static String label(Matcher series) {
        String kind = series.group(2) + "_" + series.group(1);
        return Rates.CONNECTION + series.group(3) + " " + kind.toUpperCase(Locale.ROOT);
    }
}
