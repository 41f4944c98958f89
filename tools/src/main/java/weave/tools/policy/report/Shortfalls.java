package weave.tools.policy.report;

import java.util.List;
import java.util.Map;
import weave.core.policy.PolicyTables;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;

/** Finds the valid policies that this host cannot enforce as written. */
public final class Shortfalls {
    private Shortfalls() {}

    /**
     * The worst reason for each, by the policy's name.
     *
     * @param aboutNames the findings about domain names
     */
    public static Map<String, Finding> of(PolicyState state, List<Finding> aboutNames) {
        PolicyTables tables = state.enforced().tables();
        Map<String, Finding> all = ServiceFindings.byPolicy(state.enforced().network(), tables);
        for (Finding finding : aboutNames) {
            if (finding.reason().equals(Reasons.DOMAIN_NAMES_UNSUPPORTED)) {
                tables.sides().stream()
                        .flatMap(side -> side.domainPolicies().stream())
                        .forEach(name -> all.put(name, finding));
            }
        }
        state.trouble()
                .map(why -> Finding.warn(Reasons.SERVICE_TROUBLE, "policy", why, ""))
                .ifPresent(finding ->
                        tables.sides().stream()
                                .flatMap(side -> side.policies().stream())
                                .forEach(name -> all.put(name, finding)));
        return all;
    }
}
