package weave.tools.flows.policy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.ClusterRule;
import weave.core.policy.Direction;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Peer;
import weave.core.policy.Policies;
import weave.core.policy.PolicyRule;
import weave.core.policy.Selector;
import weave.core.policy.Side;
import weave.core.policy.TieredPolicy;
import weave.core.policy.Workload;

/** A file's policies, also under assumptions about what flows do not record. */
final class ReplayedPolicies {
    private static final Selector NOTHING =
            new Selector(
                    Map.of(),
                    List.of(new Selector.Term("", Selector.Operator.IN, Set.of())),
                    List.of(),
                    List.of());

    private final List<TieredPolicy> tiered;
    private final List<NamespacePolicy> ofNamespaces;
    private final Map<String, Map<String, String>> namespaces;
    private final Map<Assumption, Policies> policies = new HashMap<>();
    private final Map<Key, Side> sides = new HashMap<>();

    enum Assumption {
        NONE,
        EVERY_NAME_MATCHES,
        EVERY_NODE_SELECTOR_MATCHES,

        /** Except the empty one. */
        NO_NODE_SELECTOR_MATCHES
    }

    private record Key(Assumption assumption, Workload workload, Direction direction) {}

    ReplayedPolicies(
            List<TieredPolicy> tiered,
            List<NamespacePolicy> ofNamespaces,
            Map<String, Map<String, String>> namespaces) {
        this.tiered = tiered;
        this.ofNamespaces = ofNamespaces;
        this.namespaces = namespaces;
    }

    Side side(Assumption assumption, Workload workload, Direction direction) {
        return sides.computeIfAbsent(
                new Key(tiered.isEmpty() ? Assumption.NONE : assumption, workload, direction),
                key ->
                        policies.computeIfAbsent(key.assumption(), this::under)
                                .side(workload, direction));
    }

    private Policies under(Assumption assumption) {
        return Policies.of(
                tiered.stream().map(one -> one.mapRules(rule -> under(assumption, rule))).toList(),
                ofNamespaces,
                namespaces);
    }

    private static Stream<Peer> under(Assumption assumption, Peer peer) {
        return switch (peer) {
            case Peer.Domain _ when assumption == Assumption.EVERY_NAME_MATCHES ->
                    Stream.of(AddressPrefix.IPV4, AddressPrefix.IPV6)
                            .map(family -> new Peer.Block(family, List.of()));
            case Peer.Nodes _ when assumption == Assumption.EVERY_NODE_SELECTOR_MATCHES ->
                    Stream.of(new Peer.Nodes(Selector.ALL));
            case Peer.Nodes(Selector selector)
                    when assumption == Assumption.NO_NODE_SELECTOR_MATCHES
                            && !selector.equals(Selector.ALL) ->
                    Stream.of(new Peer.Nodes(NOTHING));
            default -> Stream.of(peer);
        };
    }

    private static ClusterRule under(Assumption assumption, ClusterRule rule) {
        List<Peer> peers =
                rule.connections().peers().stream()
                        .flatMap(peer -> under(assumption, peer))
                        .toList();
        return rule.with(rule.action(), new PolicyRule(peers, rule.connections().ports()));
    }
}
