package weave.tools.policy.report;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import weave.core.policy.Direction;
import weave.core.policy.Policies;
import weave.core.policy.Workload;
import weave.kernel.endpoint.WatchedNames;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.policy.file.PolicyMode;
import weave.tools.support.TerminalText;

/**
 * The policies that are audited. The kernel never has their rules: the daemon evaluates recorded
 * flows against them.
 *
 * @param names in alphabetical order
 * @param alone only the audited policies
 * @param ifEnforced all policies, as they would be without the annotations
 */
public record PolicyAudit(List<String> names, Policies alone, Policies ifEnforced) {
    private static final int NAMES_MAX = 20;

    /** For a host that audits nothing. */
    public static PolicyAudit none(Policies enforced) {
        return new PolicyAudit(List.of(), Policies.NONE, enforced);
    }

    public boolean isEmpty() {
        return names.isEmpty();
    }

    /** Whether an audited policy has a say in a container's connections. */
    public boolean selects(Workload workload, Direction direction) {
        return !isEmpty() && !alone.side(workload, direction).isOpen();
    }

    /**
     * What the ports must record, for the flows and for the time when the policies are enforced.
     */
    public WatchedNames watched(Map<Integer, Workload> localByPort) {
        Set<Integer> ports =
                localByPort.keySet().stream()
                        .filter(port -> selects(localByPort.get(port), Direction.EGRESS))
                        .collect(Collectors.toSet());
        return new WatchedNames(
                ports,
                alone.tieredRules()
                        .flatMap(rule -> rule.connections().patterns())
                        .collect(Collectors.toSet()));
    }

    /** The first names, in one line. */
    String listed() {
        return listed(names);
    }

    private static String listed(List<String> all) {
        return TerminalText.oneLine(String.join(", ", PolicyStatus.listed(all, NAMES_MAX)));
    }

    /**
     * @param olderHosts those that do not know audit mode
     */
    public Optional<Finding> finding(List<String> olderHosts) {
        if (isEmpty()) {
            return Optional.empty();
        }
        String message = "these policies are audited, not enforced: " + listed();
        String remedy =
                "review weave flows --would-deny, then remove the annotation "
                        + PolicyMode.ANNOTATION;
        if (!olderHosts.isEmpty()) {
            message +=
                    "; these hosts do not know audit mode, and enforce them if they have them: "
                            + listed(olderHosts);
            remedy = "upgrade those hosts; " + remedy;
        }
        return Optional.of(Finding.warn(Reasons.POLICIES_AUDITED, "policies", message, remedy));
    }
}
