package weave.core.policy;

import java.util.List;
import java.util.Optional;

/**
 * What policies say of a connection at one of its ends.
 *
 * @param isAllowed whether it passes there
 * @param policies who decided: the one that has a rule for it, or all that isolate the container
 *     and have none; empty if no policy concerns it
 * @param decision the tiered rule that decided; empty if NetworkPolicies did, or nothing
 * @param passes the Pass rules that matched, in order
 */
public record Judgement(
        boolean isAllowed, List<String> policies, Optional<Match> decision, List<Match> passes) {
    /** A verdict that no tiered rule took part in. */
    public Judgement(boolean isAllowed, List<String> policies) {
        this(isAllowed, policies, Optional.empty(), List.of());
    }

    /**
     * A tiered rule that matches a connection.
     *
     * @param domain present if it matches only by a domain name
     */
    public record Match(TieredPolicy.Tier tier, ClusterRule rule, Optional<DomainMatch> domain) {}

    /** A resolved name, and the rule's pattern that it matches. */
    public record DomainMatch(String name, DomainPattern pattern) {}
}
