package weave.tools.policy.report;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import weave.core.policy.Judgement;
import weave.core.policy.PolicyTables;
import weave.core.policy.PortSet;
import weave.core.policy.Remote;
import weave.core.policy.Side;
import weave.core.policy.Workload;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;

/**
 * Finds the cluster's policies that allow a container outside the cluster only because {@link
 * #FLAG} is off.
 */
public final class OutsiderFindings {
    public static final String FLAG = "--select-pods-only";

    private OutsiderFindings() {}

    /**
     * @param outsiders with {@link Workload#isOutsider} set
     */
    public static List<Finding> of(PolicyTables tables, Collection<Workload> outsiders) {
        Map<String, Finding> byPolicy = new TreeMap<>();
        for (Side side : tables.sides()) {
            for (Workload outsider : outsiders) {
                List<String> policies = policiesAllowing(side, outsider);
                policies.forEach(name -> byPolicy.putIfAbsent(name, finding(name, side, outsider)));
                if (!policies.isEmpty()) {
                    break;
                }
            }
        }
        return List.copyOf(byPolicy.values());
    }

    private static List<String> policiesAllowing(Side side, Workload outsider) {
        if (outsider.addresses().isEmpty()) {
            return List.of();
        }
        Remote selected = remote(outsider.asOutsider(false));
        PortSet extra = side.allowed(selected).minus(side.allowed(remote(outsider)));
        if (extra.isEmpty()) {
            return List.of();
        }
        PortSet port = Judgements.oneOf(extra);
        Judgement allowing = side.judge(selected, port);
        List<Judgement.Match> passesAnyway = side.judge(remote(outsider), port).passes();
        // A Pass may take the container past the rule that would deny it.
        return allowing.passes().stream()
                .filter(pass -> passesAnyway.stream().noneMatch(one -> one.tier() == pass.tier()))
                .findFirst()
                .map(pass -> List.of(pass.rule().policy()))
                .orElse(allowing.policies());
    }

    private static Remote remote(Workload workload) {
        return new Remote(workload.addresses().getFirst(), Optional.of(workload));
    }

    private static Finding finding(String policy, Side side, Workload outsider) {
        boolean isTiered = !side.isolatingPolicies().contains(policy);
        return Finding.warn(
                Reasons.SELECTOR_MATCHES_OUTSIDER,
                policy,
                "policy %s allows the container %s, which is not a pod of this cluster"
                        .formatted(policy, outsider.name()),
                (isTiered
                                ? "if that is intended, allow its address with networks, or with"
                                        + " an ipBlock that no Admin rule overrides, then set "
                                : "allow it with an ipBlock if that is intended, then set ")
                        + FLAG);
    }
}
