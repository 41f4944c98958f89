package weave.tools.membership;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import weave.tools.support.TerminalText;

/** Formats names, times and tables for people. */
public final class Listing {
    private static final int NAMES_MAX = 5;
    private static final int TASKS_MAX = 50;

    private Listing() {}

    /** The first few names, and the number of the others. */
    public static String some(List<String> names) {
        return first(names, NAMES_MAX);
    }

    /** The same for hosts that the operator must visit. */
    public static String many(List<String> names) {
        return first(names, TASKS_MAX);
    }

    private static String first(List<String> names, int count) {
        String first = names.stream().sorted().limit(count).collect(Collectors.joining(", "));
        int more = names.size() - count;
        return TerminalText.oneLine(more > 0 ? first + " and " + more + " more" : first);
    }

    /** Such as " in groups db, web"; nothing without groups. */
    static String inGroups(List<String> groups) {
        return groups.isEmpty()
                ? ""
                : (groups.size() == 1 ? " in group " : " in groups ") + String.join(", ", groups);
    }

    /** A duration, rounded to one unit. */
    static String rough(Duration time) {
        long seconds = Math.max(0, time.toSeconds());
        if (seconds < 90) {
            return seconds + " s";
        }
        if (seconds < 90 * 60 && seconds != 3600) {
            return (seconds + 30) / 60 + " min";
        }
        long hours = (seconds + 1800) / 3600;
        return hours < 48 ? hours + " h" : (hours + 12) / 24 + " days";
    }

    /** Leaves out the columns that have only a heading. */
    static List<List<String>> withoutEmptyColumns(List<List<String>> rows) {
        int[] used =
                IntStream.range(0, rows.getFirst().size())
                        .filter(i -> rows.stream().skip(1).anyMatch(row -> !row.get(i).isEmpty()))
                        .toArray();
        return rows.stream().map(row -> Arrays.stream(used).mapToObj(row::get).toList()).toList();
    }

    /** Aligns rows of equal length. */
    public static String table(List<List<String>> rows) {
        int[] widths = new int[rows.getFirst().size()];
        for (List<String> row : rows) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                line.append(row.get(i)).repeat(' ', widths[i] - row.get(i).length() + 2);
            }
            text.append(TerminalText.oneLine(line.toString().stripTrailing())).append('\n');
        }
        return text.toString();
    }
}
