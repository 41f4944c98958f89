package weave.tools.policy.file;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import weave.core.policy.ClusterRule;
import weave.core.policy.ClusterRule.Action;
import weave.core.policy.Peer;
import weave.core.policy.PolicyPort;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.core.policy.TieredPolicy;

/**
 * A rule of a valid ClusterNetworkPolicy in a file.
 *
 * @param order its place among all rules, in the order of evaluation
 * @param index its place among its policy's rules of the same direction
 */
record AnalysedRule(
        TieredPolicy policy, Selection subject, ClusterRule rule, int order, int index, int line) {
    private static final PortSet NUMBERED =
            PortSet.of(Arrays.stream(Protocol.values()).map(PortSet::of).toList());

    Action action() {
        return rule.action();
    }

    List<Peer> peers() {
        return rule.connections().peers();
    }

    /** The ports that it matches at every destination. */
    PortSet certainPorts() {
        return ports(PortSet.NONE);
    }

    /** With those that a named port may have. */
    PortSet possiblePorts() {
        return ports(NUMBERED);
    }

    private PortSet ports(PortSet ofName) {
        List<PolicyPort> ports = rule.connections().ports();
        return ports.isEmpty()
                ? PortSet.ALL
                : ports.stream()
                        .map(port ->
                                port instanceof PolicyPort.Numbers some ? some.ports() : ofName)
                        .reduce(PortSet::plus)
                        .orElseThrow();
    }

    boolean isOf(TieredPolicy other) {
        return policy.name().equals(other.name());
    }

    /**
     * Whether the API leaves the order of the two to the implementation, if their policies differ.
     */
    boolean hasPriorityOf(AnalysedRule other) {
        return policy.tier() == other.policy.tier() && policy.priority() == other.policy.priority();
    }

    /** Such as {@code spec.egress[2]}. */
    String path() {
        return "spec." + rule.direction().name().toLowerCase(Locale.ROOT) + "[" + index + "]";
    }

    /** How a message about another rule refers to it. */
    String reference(AnalysedRule from) {
        return isOf(from.policy) ? path() : path() + " of " + policy.name();
    }
}
