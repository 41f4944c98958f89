package weave.core.policy;

import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A ClusterNetworkPolicy.
 *
 * @param priority within the tier; lower numbers are evaluated first, and equal ones by name
 * @param rules of both directions, in order
 */
public record TieredPolicy(String name, Tier tier, int priority, List<ClusterRule> rules) {
    /** The order of evaluation. */
    public static final Comparator<TieredPolicy> PRECEDENCE =
            Comparator.comparing(TieredPolicy::tier)
                    .thenComparingInt(TieredPolicy::priority)
                    .thenComparing(TieredPolicy::name);

    /** The same policy with each rule replaced. */
    public TieredPolicy mapRules(UnaryOperator<ClusterRule> replacement) {
        return new TieredPolicy(name, tier, priority, rules.stream().map(replacement).toList());
    }

    /** Where a policy is evaluated: before the NetworkPolicies, or after them. */
    public enum Tier {
        ADMIN,
        BASELINE
    }
}
