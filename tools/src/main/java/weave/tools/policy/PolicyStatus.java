package weave.tools.policy;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.core.policy.Direction;
import weave.core.policy.Policies;
import weave.core.policy.Workload;

/** Renders the enforced policies for {@code weave status policy} and for the report. */
public final class PolicyStatus {
    private static final double NANOS_PER_MILLI = 1e6;

    /** All policies of a long file may select every container. */
    private static final int LISTED_MAX = 1000;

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
        for (PolicyReport.Container one : state.containers()) {
            page.append(
                    "  %s (%s)  incoming: %s  outgoing: %s%n"
                            .formatted(
                                    one.name(),
                                    String.join(", ", one.addresses()),
                                    names(one.ingress()),
                                    names(one.egress())));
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

    private static String names(List<String> policies) {
        return policies.isEmpty() ? "everything" : "by " + String.join(", ", policies);
    }

    /** The local containers, each with the policies that select it. */
    static List<PolicyReport.Container> containers(Policies policies, Collection<Workload> here) {
        return here.stream()
                .map(one ->
                        new PolicyReport.Container(
                                one.fullName(),
                                one.addresses().stream().map(Object::toString).toList(),
                                listed(policies.side(one, Direction.INGRESS).policies()),
                                listed(policies.side(one, Direction.EGRESS).policies())))
                .toList();
    }

    /** The first names, and a last entry that counts the rest. */
    static List<String> listed(List<String> names) {
        if (names.size() <= LISTED_MAX) {
            return names;
        }
        String rest = "and " + (names.size() - LISTED_MAX) + " more";
        return Stream.concat(names.stream().limit(LISTED_MAX), Stream.of(rest)).toList();
    }
}
