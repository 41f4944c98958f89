package weave.tools.policy.file;

import java.util.List;
import java.util.stream.Stream;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.TieredPolicy;

/** The policies that their {@link PolicyMode} keeps from being enforced. */
public record AuditedPolicies(List<NamespacePolicy> policies, List<TieredPolicy> tiered) {
    public static final AuditedPolicies NONE = new AuditedPolicies(List.of(), List.of());

    public boolean isEmpty() {
        return policies.isEmpty() && tiered.isEmpty();
    }

    /** In alphabetical order. */
    public List<String> names() {
        return Stream.concat(
                        policies.stream().map(NamespacePolicy::fullName),
                        tiered.stream().map(TieredPolicy::name))
                .distinct()
                .sorted()
                .toList();
    }

    public AuditedPolicies plus(AuditedPolicies more) {
        return new AuditedPolicies(andPolicies(more.policies), andTiered(more.tiered));
    }

    /** Its NetworkPolicies, and others. */
    public List<NamespacePolicy> andPolicies(List<NamespacePolicy> others) {
        return Stream.concat(others.stream(), policies.stream()).toList();
    }

    /** Its ClusterNetworkPolicies, and others. */
    public List<TieredPolicy> andTiered(List<TieredPolicy> others) {
        return Stream.concat(others.stream(), tiered.stream()).toList();
    }
}
