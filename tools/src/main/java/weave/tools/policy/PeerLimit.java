package weave.tools.policy;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import weave.core.policy.ClusterRule;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Peer;
import weave.core.policy.TieredPolicy;
import weave.core.policy.Workload;

/** Keeps the compiler within the daemon's heap: it needs about 500 bytes for each peer. */
final class PeerLimit {
    static final int PEERS_MAX = 400_000;

    static final String EXCEEDED =
            "the policies of this host's containers name more than "
                    + PEERS_MAX
                    + " peers and ranges, so the containers that they isolate are blocked: merge"
                    + " ranges";

    private PeerLimit() {}

    /**
     * Counts only the policies that select one of these containers.
     *
     * @param namespaces the labels of each
     */
    static boolean isExceeded(
            List<NamespacePolicy> policies,
            List<TieredPolicy> tiered,
            Map<String, Map<String, String>> namespaces,
            Collection<Workload> local) {
        List<ClusterRule> rules = tiered.stream().flatMap(one -> one.rules().stream()).toList();
        if (peers(policies.stream(), rules.stream()).count() <= PEERS_MAX) {
            return false;
        }
        Set<Object> distinct = new HashSet<>();
        return peers(
                        policies.stream()
                                .filter(policy ->
                                        local.stream().anyMatch(one -> selects(policy, one))),
                        rules.stream()
                                .filter(rule ->
                                        local.stream()
                                                .anyMatch(one ->
                                                        rule.maySelect(one.namespace(), namespaces)
                                                                && rule.selector().selects(one))))
                .anyMatch(peer -> distinct.add(peer) && distinct.size() > PEERS_MAX);
    }

    private static boolean selects(NamespacePolicy policy, Workload workload) {
        return policy.namespace().equals(workload.namespace())
                && policy.selector().selects(workload);
    }

    /** The peers, and the exceptions of address ranges. */
    private static Stream<Object> peers(
            Stream<NamespacePolicy> policies, Stream<ClusterRule> tiered) {
        return Stream.concat(
                        policies.flatMap(one -> one.rules().values().stream())
                                .flatMap(List::stream),
                        tiered.map(ClusterRule::connections))
                .flatMap(rule -> rule.peers().stream())
                .mapMulti((peer, sink) -> {
                    sink.accept(peer);
                    if (peer instanceof Peer.Block block) {
                        block.holes().forEach(sink);
                    }
                });
    }

    /** The same isolation, with nothing allowed. */
    static NamespacePolicy withoutRules(NamespacePolicy policy) {
        return new NamespacePolicy(
                policy.namespace(),
                policy.name(),
                policy.selector(),
                policy.directions(),
                Map.of());
    }
}
