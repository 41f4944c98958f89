package weave.core.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import weave.core.policy.Judgement.DomainMatch;
import weave.core.policy.Judgement.Match;
import weave.core.policy.TieredPolicy.Tier;

/**
 * What policies say of a container's connections in one direction. Two containers of which they say
 * the same have equal sides.
 *
 * <pre>
 *   admin ──pass, nothing──▶ policies of the namespace, if any isolates it
 *                       └──▶ baseline, if none does ──▶ allowed
 * </pre>
 */
public final class Side {
    private final Direction direction;
    private final List<ClusterRule> admin;
    private final List<NamespacePolicy> isolating;
    private final List<ClusterRule> baseline;

    /** The names of the container's own ports, as far as rules use names. */
    private final List<Workload.NamedPort> ports;

    private final Map<String, Map<String, String>> namespaces;
    private final int hash;

    Side(
            Workload workload,
            Direction direction,
            List<ClusterRule> admin,
            List<NamespacePolicy> isolating,
            List<ClusterRule> baseline,
            Map<String, Map<String, String>> namespaces) {
        this.direction = direction;
        this.admin = admin;
        this.isolating = isolating;
        this.baseline = baseline;
        this.namespaces = namespaces;
        this.ports =
                direction == Direction.INGRESS && hasPortNames() ? workload.ports() : List.of();
        this.hash = Objects.hash(direction, admin, isolating, baseline, ports);
    }

    /** What a list of rules leaves over. */
    private record Outcome(PortSet accepted, PortSet left) {}

    public Direction direction() {
        return direction;
    }

    /** Whether no policy says anything. */
    public boolean isOpen() {
        return admin.isEmpty() && isolating.isEmpty() && baseline.isEmpty();
    }

    /** Whether rules are tried in an order; else all that is allowed adds up. */
    boolean isOrdered() {
        return !admin.isEmpty() || !baseline.isEmpty();
    }

    /** The names of all policies that say something. */
    public List<String> policies() {
        return Stream.of(
                        admin.stream().map(ClusterRule::policy),
                        isolating.stream().map(NamespacePolicy::fullName),
                        baseline.stream().map(ClusterRule::policy))
                .flatMap(names -> names)
                .distinct()
                .toList();
    }

    /** The names of a tier's policies that can decide, in the order of evaluation. */
    public List<String> policies(Tier tier) {
        List<ClusterRule> last = isolating.isEmpty() ? baseline : List.of();
        return (tier == Tier.ADMIN ? admin : last)
                .stream().map(ClusterRule::policy).distinct().toList();
    }

    /** The names of the NetworkPolicies that isolate the container. */
    public List<String> isolatingPolicies() {
        return isolating.stream().map(NamespacePolicy::fullName).distinct().toList();
    }

    /** Whether one of its rules has a domain name. */
    public boolean hasDomainNames() {
        return domainRules().findAny().isPresent();
    }

    /** The names of the policies that have those rules. */
    public List<String> domainPolicies() {
        return domainRules().map(ClusterRule::policy).distinct().toList();
    }

    /** The rules with domain names that can take effect. */
    Stream<ClusterRule> domainRules() {
        return Stream.concat(
                        admin.stream(), isolating.isEmpty() ? baseline.stream() : Stream.empty())
                .filter(Side::isDomainRule);
    }

    private static boolean isDomainRule(ClusterRule rule) {
        return rule.action() == ClusterRule.Action.ACCEPT && rule.connections().hasPatterns();
    }

    boolean hasPortNames() {
        return rules().anyMatch(rule -> rule.rule.hasNames());
    }

    /** A rule and the namespace in which its words are meant. */
    record Rule(String home, PolicyRule rule) {}

    /** Every rule that may concern a connection. */
    Stream<Rule> rules() {
        return Stream.concat(
                Stream.concat(admin.stream(), baseline.stream())
                        .map(rule -> new Rule("", rule.connections())),
                isolating.stream()
                        .flatMap(policy ->
                                policy.rules(direction).stream()
                                        .map(rule -> new Rule(policy.namespace(), rule))));
    }

    /** The ports of the destination to which connections pass, with somebody at the other end. */
    public PortSet allowed(Remote remote) {
        return allowed(remote, matcher(remote));
    }

    /** Tells whether a rule of a policy in a namespace matches the other end. */
    @FunctionalInterface
    interface Matcher {
        boolean matches(String home, PolicyRule rule);
    }

    private Matcher matcher(Remote remote) {
        return (home, rule) -> rule.fits(home, remote, namespaces);
    }

    /** The same for a caller that knows which rules match. */
    PortSet allowed(Remote remote, Matcher matcher) {
        Outcome first = apply(admin, remote, matcher, PortSet.ALL, (_, _) -> {});
        if (isolating.isEmpty()) {
            Outcome last = apply(baseline, remote, matcher, first.left, (_, _) -> {});
            return first.accepted.plus(last.accepted).plus(last.left);
        }
        PortSet allowed = first.accepted;
        for (NamespacePolicy policy : isolating) {
            for (PolicyRule rule : policy.rules(direction)) {
                if (matcher.matches(policy.namespace(), rule)) {
                    allowed = allowed.plus(rule.ports(named(remote)).common(first.left));
                }
            }
        }
        return allowed;
    }

    /**
     * The same for an address that {@link Network#isAlwaysReachable}. That setting exempts it from
     * the NetworkPolicies, but not from the tiers.
     */
    public PortSet allowedAtOwnNode(Remote remote) {
        if (isolating.isEmpty()) {
            return allowed(remote);
        }
        Matcher matcher = matcher(remote);
        Outcome first = apply(admin, remote, matcher, PortSet.ALL, (_, _) -> {});
        return first.accepted.plus(first.left);
    }

    /** For each of the {@link #domainRules}, the ports that it allows if a name matches. */
    List<PortSet> allowedByDomainRules(Remote remote) {
        Matcher matcher = matcher(remote);
        List<PortSet> allowed = new ArrayList<>();
        BiConsumer<ClusterRule, PortSet> collector =
                (rule, undecided) -> {
                    if (isDomainRule(rule)) {
                        allowed.add(rule.connections().ports(named(remote)).common(undecided));
                    }
                };
        Outcome first = apply(admin, remote, matcher, PortSet.ALL, collector);
        if (isolating.isEmpty()) {
            apply(baseline, remote, matcher, first.left, collector);
        }
        return allowed;
    }

    /**
     * @param visitor receives each rule, with the ports that no earlier one has decided
     */
    private Outcome apply(
            List<ClusterRule> rules,
            Remote remote,
            Matcher matcher,
            PortSet open,
            BiConsumer<ClusterRule, PortSet> visitor) {
        PortSet accepted = PortSet.NONE;
        PortSet passed = PortSet.NONE;
        PortSet left = open;
        for (ClusterRule rule : rules) {
            visitor.accept(rule, left);
            if (matcher.matches("", rule.connections())) {
                PortSet decided = rule.connections().ports(named(remote)).common(left);
                left = left.minus(decided);
                switch (rule.action()) {
                    case ACCEPT -> accepted = accepted.plus(decided);
                    case PASS -> passed = passed.plus(decided);
                    case DENY -> {
                        // Neither this list nor the next one lets it pass.
                    }
                }
            }
        }
        return new Outcome(accepted, left.plus(passed));
    }

    /** The names of the destination's ports. */
    List<Workload.NamedPort> named(Remote remote) {
        return direction == Direction.INGRESS ? ports : remote.ports();
    }

    /**
     * Judges one connection, and tells who decided.
     *
     * @param port that of the destination alone, or {@link PortSet#WITHOUT_PORTS}
     */
    public Judgement judge(Remote remote, PortSet port) {
        return judge(remote, port, /* isOwnNode= */ false);
    }

    /** The same by {@link #allowedAtOwnNode}. No policy is named if the exemption decides. */
    public Judgement judgeAtOwnNode(Remote remote, PortSet port) {
        return judge(remote, port, /* isOwnNode= */ true);
    }

    private Judgement judge(Remote remote, PortSet port, boolean isOwnNode) {
        List<Match> passes = new ArrayList<>();
        for (Tier tier : isolating.isEmpty() ? List.of(Tier.values()) : List.of(Tier.ADMIN)) {
            Optional<Match> match = firstMatch(tier, remote, port);
            if (match.isPresent()) {
                ClusterRule rule = match.get().rule();
                if (rule.action() != ClusterRule.Action.PASS) {
                    boolean isAllowed = rule.action() == ClusterRule.Action.ACCEPT;
                    return new Judgement(
                            isAllowed, List.of(rule.policy()), match, List.copyOf(passes));
                }
                passes.add(match.get());
            }
        }
        Judgement rest =
                isolating.isEmpty() || isOwnNode
                        ? new Judgement(true, List.of())
                        : judgeByNamespace(remote, port);
        return new Judgement(
                rest.isAllowed(), rest.policies(), Optional.empty(), List.copyOf(passes));
    }

    private Judgement judgeByNamespace(Remote remote, PortSet port) {
        return isolating.stream()
                .filter(policy ->
                        policy.rules(direction).stream()
                                .anyMatch(rule ->
                                        rule.fits(policy.namespace(), remote, namespaces)
                                                && isAmong(rule, remote, port)))
                .findFirst()
                .map(policy -> new Judgement(true, List.of(policy.fullName())))
                .orElseGet(() ->
                        new Judgement(
                                false, isolating.stream().map(NamespacePolicy::fullName).toList()));
    }

    private Optional<Match> firstMatch(Tier tier, Remote remote, PortSet port) {
        return (tier == Tier.ADMIN ? admin : baseline)
                .stream()
                        .filter(rule ->
                                rule.connections().fits("", remote, namespaces)
                                        && isAmong(rule.connections(), remote, port))
                        .findFirst()
                        .map(rule ->
                                new Match(tier, rule, domainMatch(rule.connections(), remote)));
    }

    private Optional<DomainMatch> domainMatch(PolicyRule rule, Remote remote) {
        if (rule.fits("", remote.named(List.of()), namespaces)) {
            return Optional.empty();
        }
        return remote.domainNames().stream()
                .flatMap(name ->
                        rule.patterns()
                                .filter(pattern -> pattern.matches(name))
                                .map(pattern -> new DomainMatch(name, pattern)))
                .findFirst();
    }

    private boolean isAmong(PolicyRule rule, Remote remote, PortSet port) {
        return !rule.ports(named(remote)).common(port).isEmpty();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Side side
                && hash == side.hash
                && direction == side.direction
                && admin.equals(side.admin)
                && isolating.equals(side.isolating)
                && baseline.equals(side.baseline)
                && ports.equals(side.ports);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
