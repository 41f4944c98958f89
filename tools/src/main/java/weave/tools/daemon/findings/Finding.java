package weave.tools.daemon.findings;

/**
 * A problem that an operator should know of.
 *
 * @param reason the stable code by which scripts, alerts and Kubernetes events select it, such as
 *     {@code DuplicateAddress}; a released code never changes
 * @param subject the affected object: an address, a peer or a service
 * @param message one line
 * @param remedy what to do; empty if the message says it
 */
public record Finding(
        String reason, Severity severity, String subject, String message, String remedy) {
    /** Whether something is broken. */
    public enum Severity {
        /** Degraded, or at risk. */
        WARN,
        /** Broken. */
        FAIL
    }

    public static Finding warn(String reason, String subject, String message, String remedy) {
        return new Finding(reason, Severity.WARN, subject, message, remedy);
    }

    public static Finding fail(String reason, String subject, String message, String remedy) {
        return new Finding(reason, Severity.FAIL, subject, message, remedy);
    }
}
