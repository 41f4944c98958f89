package weave.tools.daemon.report;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import weave.tools.daemon.findings.FindingReport;

/**
 * Renders each finding once in the status overview. A finding that has a {@code Trouble:} or {@code
 * Warning:} line gets its reason and remedy below that line; the others follow at the end.
 */
public final class FindingLines {
    /** An isolated host has a finding for every peer; the overview is to stay readable. */
    private static final int PARAGRAPHS_MAX = 10;

    private final List<FindingReport> remaining;

    public FindingLines(List<FindingReport> findings) {
        remaining = new ArrayList<>(findings);
    }

    /** The lines that follow a service's trouble or warning. */
    public String below(String service, String text) {
        return take(finding -> finding.matches(service, text));
    }

    /** The lines that follow a peer's trouble. */
    String below(Report.PeerTrouble trouble) {
        return take(finding ->
                finding.area().equals(FindingReport.CONNECTION)
                        && finding.subject().equals(trouble.peer()));
    }

    /** A paragraph for each finding that has not been rendered yet. */
    String rest() {
        StringBuilder text = new StringBuilder();
        for (FindingReport finding : remaining.stream().limit(PARAGRAPHS_MAX).toList()) {
            text.append("\n        Finding: ").append(finding.message()).append('\n');
            text.append(details(finding));
        }
        int more = remaining.size() - PARAGRAPHS_MAX;
        if (more > 0) {
            text.append("\n       Findings: ").append(more).append(" more; see weave check\n");
        }
        return text.toString();
    }

    private String take(Predicate<FindingReport> isWanted) {
        for (int i = 0; i < remaining.size(); i++) {
            if (isWanted.test(remaining.get(i))) {
                return details(remaining.remove(i));
            }
        }
        return "";
    }

    private static String details(FindingReport finding) {
        String reason = "         Reason: " + finding.reason() + " (" + finding.severity() + ")\n";
        return finding.remedy().isEmpty()
                ? reason
                : reason + "         Remedy: " + finding.remedy() + "\n";
    }
}
