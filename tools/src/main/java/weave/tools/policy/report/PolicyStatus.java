package weave.tools.policy.report;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.Direction;
import weave.core.policy.Policies;
import weave.core.policy.Side;
import weave.core.policy.TieredPolicy.Tier;
import weave.core.policy.Workload;
import weave.tools.policy.source.LocalEndpoint;

/** Renders the enforced policies for {@code weave status policy} and for the report. */
public final class PolicyStatus {
    private static final double NANOS_PER_MILLI = 1e6;

    /** All policies of a long file may select every container. */
    private static final int LISTED_MAX = 1000;

    /** Tiered policies often select every container, so the page repeats only the first. */
    private static final int SHOWN_PER_TIER = 5;

    private PolicyStatus() {}

    /** The status page: totals, then one line for each local container. */
    public static String of(PolicyState state, Optional<String> trouble) {
        StringBuilder page = new StringBuilder();
        page.append(
                "policies: %d, in force within %.0f ms; containers: %d here, %d known in all%n"
                        .formatted(
                                state.policies().count(),
                                state.applyNanos() / NANOS_PER_MILLI,
                                state.localByPort().size(),
                                state.workloads().size()));
        trouble.ifPresent(why -> page.append("trouble: ").append(why).append('\n'));
        if (!state.audit().isEmpty()) {
            page.append("audited, not enforced: ").append(state.audit().listed()).append('\n');
        }
        for (PolicyReport.Container one : state.containers()) {
            page.append(
                    "  %s (%s)  incoming: %s  outgoing: %s%n"
                            .formatted(
                                    one.name(),
                                    String.join(", ", one.addresses()),
                                    names(one.ingress(), one.ingressTiers()),
                                    names(one.egress(), one.egressTiers())));
        }
        state.unknown().forEach(one -> page.append("  ").append(unknown(one)).append('\n'));
        return page.toString();
    }

    private static String unknown(LocalEndpoint one) {
        String name = one.name().isEmpty() ? one.ident() : one.name();
        String when =
                one.isUnidentifiedPod()
                        ? "while any policy exists"
                        : "where a policy could select it";
        return name + ": not known yet, so blocked " + when;
    }

    private static String names(List<String> isolating, Map<String, List<String>> tiers) {
        String tiered =
                tiers.entrySet().stream()
                        .map(tier -> names(tier.getKey(), tier.getValue()))
                        .collect(Collectors.joining("; "));
        if (isolating.isEmpty()) {
            return tiers.isEmpty() ? "everything" : "allowed unless denied by " + tiered;
        }
        return "by " + String.join(", ", isolating) + (tiers.isEmpty() ? "" : "; after " + tiered);
    }

    private static String names(String tier, List<String> policies) {
        return tier
                + (policies.size() == 1 ? " policy " : " policies ")
                + String.join(", ", listed(policies, SHOWN_PER_TIER));
    }

    /** The local containers, each with the policies that select it. */
    public static List<PolicyReport.Container> containers(
            Policies policies, Collection<Workload> here) {
        return here.stream().map(one -> container(policies, one)).toList();
    }

    private static PolicyReport.Container container(Policies policies, Workload one) {
        Side ingress = policies.side(one, Direction.INGRESS);
        Side egress = policies.side(one, Direction.EGRESS);
        return new PolicyReport.Container(
                one.fullName(),
                one.addresses().stream().map(Object::toString).toList(),
                listed(ingress.isolatingPolicies()),
                listed(egress.isolatingPolicies()),
                tiers(ingress),
                tiers(egress));
    }

    private static Map<String, List<String>> tiers(Side side) {
        Map<String, List<String>> tiers = new LinkedHashMap<>();
        for (Tier tier : Tier.values()) {
            tiers.put(RuleText.of(tier), side.policies(tier));
        }
        tiers.values().removeIf(List::isEmpty);
        return tiers;
    }

    /** The first names, and a last entry that counts the rest. */
    public static List<String> listed(List<String> names) {
        return listed(names, LISTED_MAX);
    }

    static List<String> listed(List<String> names, int limit) {
        if (names.size() <= limit) {
            return names;
        }
        String rest = "and " + (names.size() - limit) + " more";
        return Stream.concat(names.stream().limit(limit), Stream.of(rest)).toList();
    }
}
