package weave.tools.cli.flows;

import java.io.PrintWriter;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowCounts;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.FlowRemarks;
import weave.tools.policy.source.ResolverSettings;
import weave.tools.support.TerminalText;

/** Prints flows in columns. Later calls continue the table, and may widen its columns. */
public final class FlowTable {
    private static final List<String> HEADER =
            List.of(
                    "LAST (UTC)",
                    "SOURCE",
                    "DESTINATION",
                    "PORT",
                    "CONNS",
                    "FAILED",
                    "PACKETS",
                    "BYTES",
                    "VERDICT");
    private static final int FIRST_NUMBER = HEADER.indexOf("CONNS");
    private static final int VERDICT = HEADER.indexOf("VERDICT");

    /** A longer name shifts only its own row. */
    private static final int WIDTH_MAX = 64;

    private static final String PREFIXES = "kMGTPE";
    private static final int STEP = 1000;

    private final PrintWriter out;
    private final int[] widths = new int[VERDICT];
    private boolean hasHeader;

    public FlowTable(PrintWriter out) {
        this.out = out;
    }

    /** Prints the header before the first flow. */
    public void print(List<Flow> flows) {
        List<List<String>> rows = new ArrayList<>();
        if (!hasHeader && !flows.isEmpty()) {
            rows.add(HEADER);
            hasHeader = true;
        }
        flows.forEach(flow -> rows.add(cells(flow)));
        for (List<String> row : rows) {
            Arrays.setAll(widths, i -> Math.clamp(row.get(i).length(), widths[i], WIDTH_MAX));
        }
        rows.forEach(row -> out.print(line(row)));
        out.flush();
    }

    private String line(List<String> row) {
        StringJoiner line = new StringJoiner("  ");
        for (int i = 0; i < VERDICT; i++) {
            String cell = row.get(i);
            String padding = " ".repeat(Math.max(0, widths[i] - cell.length()));
            line.add(i < FIRST_NUMBER ? cell + padding : padding + cell);
        }
        return TerminalText.oneLine(line.add(row.get(VERDICT)).toString()) + "\n";
    }

    private static List<String> cells(Flow flow) {
        FlowCounts counts = flow.counts();
        boolean isIndirect =
                !flow.service().isEmpty()
                        && !flow.service().equals(flow.destination().displayName());
        return List.of(
                LocalTime.ofInstant(Coverage.instant(flow.lastSeen()), ZoneOffset.UTC)
                        .format(DateTimeFormatter.ISO_LOCAL_TIME),
                source(flow),
                destination(flow) + (isIndirect ? " via " + flow.service() : ""),
                port(flow),
                Long.toString(counts.connections()),
                Long.toString(counts.failed()),
                Long.toString(counts.packets()),
                bytes(counts.bytes()),
                verdict(flow) + remarks(flow.remarks()) + gateways(flow));
    }

    private static String destination(Flow flow) {
        FlowEnd end = flow.destination();
        if (flow.domain().isEmpty()) {
            return name(end);
        }
        return end.name().isEmpty() ? flow.domain() : flow.domain() + " (" + name(end) + ")";
    }

    private static String gateways(Flow flow) {
        List<String> names = flow.gateways().all().map(FlowTable::name).toList();
        return names.isEmpty() ? "" : " (through " + String.join(", ", names) + ")";
    }

    private static String source(Flow flow) {
        String source = name(flow.source());
        return source
                + flow.masqueradedAs()
                        .map(FlowTable::name)
                        .map(host -> host.equals(source) ? " (forwarded)" : " as " + host)
                        .orElse("");
    }

    private static String name(FlowEnd end) {
        return switch (end.kind()) {
            case HOST -> "host " + end.displayName();
            case SERVICE -> "service " + end.displayName();
            default -> end.displayName();
        };
    }

    private static String port(Flow flow) {
        if (flow.isOverflow()) {
            return "(many)";
        }
        return flow.port() == 0 ? flow.protocol() : flow.protocol() + "/" + flow.port();
    }

    private static String bytes(long bytes) {
        double scaled = (double) bytes;
        int prefix = -1;
        while (scaled >= STEP) {
            scaled /= STEP;
            prefix++;
        }
        return prefix < 0
                ? Long.toString(bytes)
                : String.format(Locale.ROOT, "%.1f%c", scaled, PREFIXES.charAt(prefix));
    }

    private static String remarks(FlowRemarks remarks) {
        String side = remarks.audit() == Flow.Verdict.DENIED_AT_EGRESS ? "egress" : "ingress";
        String by =
                remarks.auditPolicies().isEmpty()
                        ? ""
                        : " by " + String.join(", ", remarks.auditPolicies());
        return (remarks.wouldDeny() ? "; WOULD BE DENIED at " + side + by : "")
                + (remarks.isAnswerExpired()
                        ? " (its DNS answer has expired; see " + ResolverSettings.GRACE_FLAG + ")"
                        : "");
    }

    private static String verdict(Flow flow) {
        String verdict =
                switch (flow.verdict()) {
                    case ALLOWED -> "allowed";
                    case DENIED_AT_EGRESS -> "DENIED at egress";
                    case DENIED_AT_INGRESS -> "DENIED at ingress";
                };
        return flow.policies().isEmpty()
                ? verdict
                : verdict + " by " + String.join(", ", flow.policies());
    }
}
