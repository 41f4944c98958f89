package weave.tools.daemon.findings;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * An entry of the daemon's list of findings: a {@link Finding} and where it comes from. Its texts
 * have no control characters, so that a nickname cannot add lines or drive a terminal.
 *
 * @param severity {@code warn} or {@code fail}
 * @param area {@link #DAEMON}, {@link #CONNECTION}, {@link #HOST}, or the name of a service
 * @param peer the name of the other peer that it concerns; empty if there is none or it is unknown
 * @param connections the addresses in {@code weave status connections} that it accounts for
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record FindingReport(
        String reason,
        String severity,
        String subject,
        String message,
        String remedy,
        String area,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String peer,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> connections) {
    public static final String DAEMON = "daemon";
    public static final String CONNECTION = "connection";
    public static final String HOST = "host";

    /** The service that reports open security settings. */
    public static final String HARDENING = "hardening";

    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]");

    public FindingReport {
        subject = printable(subject);
        message = printable(message);
        remedy = printable(remedy);
        connections = List.copyOf(connections);
    }

    /** A finding about this host. */
    public static FindingReport of(String area, Finding finding) {
        return of(area, finding, "", List.of());
    }

    /** A finding about another host, or the connection to it. */
    public static FindingReport of(
            String area, Finding finding, String peer, List<String> connections) {
        return new FindingReport(
                finding.reason(),
                finding.severity().name().toLowerCase(Locale.ROOT),
                finding.subject(),
                finding.message(),
                finding.remedy(),
                area,
                peer,
                connections);
    }

    /** Whether something is broken, not just degraded. */
    public boolean fails() {
        return severity.equalsIgnoreCase(Finding.Severity.FAIL.name());
    }

    /**
     * Whether this is an advisory: a warning about an open security setting, while nothing is
     * degraded. Healthy daemons with default flags have some, so every view lists them last.
     */
    public boolean advises() {
        return area.equals(HARDENING) && !fails();
    }

    /** Whether this is the finding that a service shows as {@code text}. */
    public boolean matches(String service, String text) {
        return area.equals(service) && message.equals(printable(text));
    }

    private static String printable(String text) {
        return CONTROL.matcher(text).replaceAll("?");
    }
}
