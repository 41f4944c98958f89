package weave.core.policy;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.TieredPolicy.Tier;

/** All policies that are in force, in the order in which they are asked. */
public final class Policies {
    public static final Policies NONE = new Policies(List.of(), List.of(), List.of(), Map.of());

    private final List<ClusterRule> admin;
    private final Map<String, List<NamespacePolicy>> ofNamespaces;
    private final List<ClusterRule> baseline;
    private final Map<String, Map<String, String>> namespaces;

    /**
     * @param admin rules that come first, in order
     * @param ofNamespaces policies, of which all count
     * @param baseline rules for containers that no policy of their namespace isolates, in order
     * @param namespaces the labels of each
     */
    public Policies(
            List<ClusterRule> admin,
            List<NamespacePolicy> ofNamespaces,
            List<ClusterRule> baseline,
            Map<String, Map<String, String>> namespaces) {
        this.admin = List.copyOf(admin);
        this.ofNamespaces =
                ofNamespaces.stream().collect(Collectors.groupingBy(NamespacePolicy::namespace));
        this.baseline = List.copyOf(baseline);
        this.namespaces = Map.copyOf(namespaces);
    }

    /** Orders the tiered policies by their precedence. */
    public static Policies of(
            List<TieredPolicy> tiered,
            List<NamespacePolicy> ofNamespaces,
            Map<String, Map<String, String>> namespaces) {
        return new Policies(
                ordered(tiered, Tier.ADMIN),
                ofNamespaces,
                ordered(tiered, Tier.BASELINE),
                namespaces);
    }

    private static List<ClusterRule> ordered(List<TieredPolicy> policies, Tier tier) {
        return policies.stream()
                .filter(policy -> policy.tier() == tier)
                .sorted(TieredPolicy.PRECEDENCE)
                .flatMap(policy -> policy.rules().stream())
                .flatMap(ClusterRule::failingClosed)
                .toList();
    }

    /** The rules of both tiers. */
    public Stream<ClusterRule> tieredRules() {
        return Stream.concat(admin.stream(), baseline.stream());
    }

    /** Whether any rule has a domain name. */
    public boolean hasDomainNames() {
        return tieredRules().anyMatch(rule -> rule.connections().hasPatterns());
    }

    /** The host groups that any selector names. */
    public Set<String> hostGroups() {
        List<NamespacePolicy> plain = ofNamespaces.values().stream().flatMap(List::stream).toList();
        Stream<Selector> ofPeers =
                Stream.concat(
                                plain.stream()
                                        .flatMap(policy -> policy.rules().values().stream())
                                        .flatMap(List::stream),
                                tieredRules().map(ClusterRule::connections))
                        .flatMap(rule -> rule.peers().stream())
                        .filter(Peer.Workloads.class::isInstance)
                        .map(peer -> ((Peer.Workloads) peer).selector());
        Set<String> groups = new TreeSet<>();
        plain.forEach(policy -> groups.addAll(policy.selector().hostGroups()));
        tieredRules().forEach(rule -> groups.addAll(rule.selector().hostGroups()));
        ofPeers.forEach(selector -> groups.addAll(selector.hostGroups()));
        return groups;
    }

    /** What they say of a container's connections in a direction. */
    public Side side(Workload workload, Direction direction) {
        return new Side(
                workload,
                direction,
                rules(admin, workload, direction),
                ofNamespaces.getOrDefault(workload.namespace(), List.of()).stream()
                        .filter(policy -> policy.isolates(workload, direction))
                        .toList(),
                rules(baseline, workload, direction),
                namespaces);
    }

    private List<ClusterRule> rules(
            List<ClusterRule> rules, Workload workload, Direction direction) {
        return rules.stream().filter(rule -> rule.isFor(workload, direction, namespaces)).toList();
    }

    /** The labels of each namespace. */
    Map<String, Map<String, String>> namespaces() {
        return namespaces;
    }

    /** How many there are. */
    public int count() {
        return ofNamespaces.values().stream().mapToInt(List::size).sum()
                + (int) tieredRules().map(ClusterRule::policy).distinct().count();
    }
}
