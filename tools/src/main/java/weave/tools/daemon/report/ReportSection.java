package weave.tools.daemon.report;

/** A feature's part of the report: a record that Jackson renders below {@link #key}. */
public interface ReportSection {
    /** The key in the JSON report. */
    String key();

    /** Its paragraph of {@code weave status}, beginning with an empty line; empty for none. */
    default String overview(FindingLines findings) {
        return "";
    }

    /** Its lines at the end of {@code weave status connections}. */
    default String connections() {
        return "";
    }
}
