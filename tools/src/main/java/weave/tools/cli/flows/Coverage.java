package weave.tools.cli.flows;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowReport;
import weave.tools.support.Plural;
import weave.tools.support.TerminalText;

/** Describes the traffic that a report covers, and the traffic that it misses. */
public final class Coverage {
    private Coverage() {}

    /** For example {@code 2026-01-05T10:00:00Z to 2026-01-05T10:05:00Z (5m) on 2 hosts}. */
    public static String period(FlowReport report) {
        Instant from = instant(report.from());
        Instant to = instant(report.to());
        String length = Duration.between(from, to).toString().substring("PT".length());
        return "%s to %s (%s) on %s"
                .formatted(
                        from,
                        to,
                        length.toLowerCase(Locale.ROOT),
                        Plural.count(report.hosts(), "host"));
    }

    /** One line for each reason why the report is incomplete. */
    public static List<String> warnings(FlowReport report) {
        List<String> lines = new ArrayList<>();
        report.gaps().forEach(gap -> lines.add("incomplete: " + describe(gap)));
        if (report.omitted() > 0) {
            lines.add(
                    "incomplete: "
                            + Plural.count(report.omitted(), "flow")
                            + " exceeded the report's size; narrow it with --namespace or --since");
        }
        if (report.lostPackets() > 0) {
            lines.add(
                    "overflow: a full table missed "
                            + Plural.count(report.lostPackets(), "packet"));
        }
        long summed = report.flows().stream().filter(Flow::isOverflow).count();
        if (summed > 0) {
            lines.add(
                    "overflow: "
                            + Plural.count(summed, "flow")
                            + " had too many ports or peers to record separately");
        }
        return lines;
    }

    /** The error for a report to which no host has contributed. Each reason appears once. */
    public static String unavailable(FlowReport report) {
        Map<String, String> byReason = new LinkedHashMap<>();
        report.gaps().forEach(gap -> byReason.putIfAbsent(gap.reason(), describe(gap)));
        return "flows are unavailable: "
                + (byReason.isEmpty()
                        ? "no host records them"
                        : String.join("; ", byReason.values()));
    }

    static Instant instant(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
    }

    private static String describe(FlowReport.Gap gap) {
        return TerminalText.oneLine(gap.host() + ": " + gap.reason());
    }
}
