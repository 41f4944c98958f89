package weave.tools.flows.model;

import java.util.List;

/**
 * What a flow's verdict does not say.
 *
 * @param audit the verdict that the flow would have if the audited policies were enforced; {@code
 *     ALLOWED} for a denied flow too
 * @param auditPolicies those that would deny it
 * @param isAnswerExpired whether its domain name is allowed, but the DNS answer had expired
 */
public record FlowRemarks(Flow.Verdict audit, List<String> auditPolicies, boolean isAnswerExpired) {
    public static final FlowRemarks NONE = new FlowRemarks(Flow.Verdict.ALLOWED, List.of(), false);

    public boolean wouldDeny() {
        return audit != Flow.Verdict.ALLOWED;
    }

    /** For a sum of flows. */
    public FlowRemarks withoutDetails() {
        return wouldDeny() ? new FlowRemarks(audit, List.of(), false) : NONE;
    }
}
