package weave.tools.policy.file;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import weave.core.policy.ClusterRule.Action;
import weave.core.policy.Peer;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.core.policy.Selector;
import weave.core.policy.TieredPolicy.Tier;

/** Finds the Admin Deny rules between namespaces that a NodePort or load balancer gets past. */
final class MasqueradingAnalysis {
    private static final String GAP =
            "does not stop pods that use a NodePort or load balancer address, because nodes"
                    + " masquerade them: ";

    private final PeerIndex index;
    private final List<AnalysedRule> egressDenies;
    private final List<AnalysedRule> nodePortDenies;
    private final BiConsumer<AnalysedRule, String> warnings;
    private final Set<String> reported = new HashSet<>();

    /**
     * @param egress the egress rules that can match
     */
    MasqueradingAnalysis(
            PeerIndex index, List<AnalysedRule> egress, BiConsumer<AnalysedRule, String> warnings) {
        this.index = index;
        this.warnings = warnings;
        egressDenies = egress.stream().filter(MasqueradingAnalysis::isAdminDeny).toList();
        nodePortDenies =
                egressDenies.stream().filter(MasqueradingAnalysis::deniesNodePorts).toList();
    }

    private static boolean isAdminDeny(AnalysedRule rule) {
        return rule.policy().tier() == Tier.ADMIN && rule.action() == Action.DENY;
    }

    private static boolean deniesNodePorts(AnalysedRule rule) {
        PortSet nodePorts =
                PortSet.of(Protocol.TCP, ClosingRules.FIRST_NODE_PORT, ClosingRules.LAST_NODE_PORT);
        return nodePorts.minus(rule.certainPorts()).isEmpty()
                && rule.peers().stream()
                        .anyMatch(peer -> peer instanceof Peer.Nodes || peer instanceof Peer.Block);
    }

    /** Warns once for each policy. */
    void run(List<AnalysedRule> ingress) {
        for (AnalysedRule rule : ingress) {
            if (!isAdminDeny(rule)) {
                continue;
            }
            List<String> missing = new ArrayList<>();
            if (otherNamespaces(rule).anyMatch(clients -> !deniesEgress(clients, rule.subject()))) {
                missing.add("a Deny to this policy's subject");
            }
            if (otherNamespaces(rule).anyMatch(clients -> !closesNodePorts(clients))) {
                missing.add(ClosingRules.NODE_PORTS);
            }
            if (!missing.isEmpty()) {
                warn(
                        rule,
                        "add to the clients' Admin egress rules " + String.join(", and ", missing));
            }
        }
        for (AnalysedRule rule : egressDenies) {
            if (otherNamespaces(rule).findAny().isPresent() && !closesNodePorts(rule.subject())) {
                warn(rule, "add " + ClosingRules.NODE_PORTS);
            }
        }
    }

    private void warn(AnalysedRule rule, String remedy) {
        if (reported.add(rule.policy().name())) {
            warnings.accept(rule, GAP + remedy);
        }
    }

    /** Docker's containers all have one namespace, and no NodePorts. */
    private Stream<Selection> otherNamespaces(AnalysedRule rule) {
        Selector own = rule.rule().namespaces().orElse(Selector.ALL);
        return pods(rule)
                .filter(peer -> !peer.namespaces().orElse(Selector.ALL).equals(own))
                .map(index::add);
    }

    private static Stream<Peer.Workloads> pods(AnalysedRule rule) {
        return rule.peers().stream()
                .filter(Peer.Workloads.class::isInstance)
                .map(Peer.Workloads.class::cast);
    }

    private boolean closesNodePorts(Selection clients) {
        return nodePortDenies.stream().anyMatch(rule -> index.mayOverlap(rule.subject(), clients));
    }

    private boolean deniesEgress(Selection clients, Selection servers) {
        return egressDenies.stream()
                .filter(rule -> index.mayOverlap(rule.subject(), clients))
                .anyMatch(rule ->
                        rule.peers().stream().anyMatch(Peer.Block.class::isInstance)
                                || pods(rule)
                                        .anyMatch(peer ->
                                                index.mayOverlap(index.add(peer), servers)));
    }
}
