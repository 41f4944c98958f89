package weave.tools.flows.policy;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.Judgement;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Network;
import weave.core.policy.Remote;
import weave.core.policy.Side;
import weave.core.policy.TieredPolicy;
import weave.core.policy.Workload;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.FlowRemarks;
import weave.tools.flows.policy.ReplayedPolicies.Assumption;
import weave.tools.mesh.hosts.KnownHosts;
import weave.tools.policy.file.PolicyNamespaces;
import weave.tools.policy.network.GroupsByHost;
import weave.tools.policy.source.NodeSource;

/** Evaluates observed flows as the hosts would if they enforced only the given policies. */
public final class FlowReplay {
    private static final Comparator<Outcome> BY_RESULT = Comparator.comparing(Outcome::result);

    private final Observation observation;
    private final Inventory inventory;
    private final KnownHosts hosts;
    private final GroupsByHost groups;
    private final Network network;
    private final ReplayedPolicies policies;

    /** In ascending order of severity. */
    private enum Result {
        ALLOWED,
        UNDECIDED,
        BLOCKED
    }

    /**
     * What would happen at one container.
     *
     * @param policies that would block the flow
     */
    private record Outcome(Result result, Direction direction, List<String> policies) {}

    public FlowReplay(
            Observation observation,
            KnownHosts hosts,
            GroupsByHost groups,
            List<NamespacePolicy> policies,
            List<TieredPolicy> tiered) {
        this.observation = observation;
        this.inventory = observation.inventory();
        this.hosts = hosts;
        this.groups = groups;
        // Without workloads: addresses are reused, so each flow names its own.
        this.network =
                new Network(
                        List.of(),
                        hosts.nodes().stream().map(NodeSource::withHostnameLabel).toList(),
                        List.of(),
                        false);
        Map<String, Map<String, String>> namespaces = new HashMap<>(inventory.namespaces());
        for (WorkloadId id : inventory.replicas().keySet()) {
            namespaces.putIfAbsent(
                    id.namespace(), Map.of(PolicyNamespaces.NAME_LABEL, id.namespace()));
        }
        this.policies = new ReplayedPolicies(tiered, policies, namespaces);
    }

    /** The successful flows that would be blocked, each with its new verdict and policies. */
    public List<Flow> blocked() {
        return blocked(Observation.Category.REQUIRED);
    }

    /** The same for protocols without ports, which only a rule for all ports allows. */
    public List<Flow> blockedWithoutPorts() {
        return blocked(Observation.Category.PORTLESS);
    }

    /**
     * The successful flows that depend on a domain name or node labels, which were not recorded.
     */
    public List<Flow> undecided() {
        return observation.flows(Observation.Category.REQUIRED).stream()
                .filter(flow ->
                        worst(flow).filter(one -> one.result() == Result.UNDECIDED).isPresent())
                .toList();
    }

    private List<Flow> blocked(Observation.Category category) {
        return observation.flows(category).stream()
                .flatMap(flow ->
                        worst(flow)
                                .filter(outcome -> outcome.result() == Result.BLOCKED)
                                .map(outcome -> denied(flow, outcome))
                                .stream())
                .toList();
    }

    /** The first of the worst outcomes along the flow's path. */
    private Optional<Outcome> worst(Flow flow) {
        return Stream.of(atEgress(flow), atGateways(flow), atIngress(flow))
                .flatMap(outcomes -> outcomes)
                .reduce(BinaryOperator.maxBy(BY_RESULT));
    }

    private Stream<Outcome> atEgress(Flow flow) {
        return flow.source().isContainer()
                ? Stream.of(
                        outcome(flow, flow.source(), Direction.EGRESS, observation.targets(flow)))
                : Stream.empty();
    }

    private boolean isExempt(FlowEnd client, FlowEnd target) {
        if (!hosts.allowEgressToNode() || target.kind() != FlowEnd.Kind.HOST) {
            return false;
        }
        return target.name().equals(client.host())
                || Inventory.addresses(target).stream()
                        .flatMap(address -> network.node(address).stream())
                        .anyMatch(node -> node.name().equals(client.host()));
    }

    private Stream<Outcome> atGateways(Flow flow) {
        Stream<Outcome> entering =
                observation.identified(flow.gateways().entered()).stream()
                        .filter(one -> Observation.hasIngress(flow, one))
                        .map(one ->
                                outcome(
                                        flow,
                                        one,
                                        Direction.INGRESS,
                                        Observation.clientsAt(one, flow, hosts)));
        Stream<Outcome> leaving =
                observation.identified(flow.gateways().left()).stream()
                        .map(one ->
                                outcome(flow, one, Direction.EGRESS, observation.targets(flow)));
        return Stream.concat(entering, leaving);
    }

    private Stream<Outcome> atIngress(Flow flow) {
        if (!Observation.hasIngress(flow, flow.destination())) {
            return Stream.empty();
        }
        FlowEnd client = Observation.arrivingClient(flow, hosts);
        return Stream.of(outcome(flow, flow.destination(), Direction.INGRESS, List.of(client)));
    }

    /**
     * Allowed if any of the remote ends is, as for the backends of a service. Flows do not record
     * their address family, so that must hold in each one that both ends have.
     */
    private Outcome outcome(
            Flow flow, FlowEnd subject, Direction direction, List<FlowEnd> remotes) {
        Map<Boolean, Outcome> byFamily = new TreeMap<>();
        for (FlowEnd end : remotes) {
            remotes(end)
                    .forEach(remote ->
                            byFamily.merge(
                                    remote.address().isIpv4(),
                                    outcome(flow, subject, direction, end, remote),
                                    BinaryOperator.minBy(BY_RESULT)));
        }
        Workload workload = workload(subject);
        return workload.addresses().stream()
                .map(AddressPrefix::isIpv4)
                .filter(byFamily::containsKey)
                .map(byFamily::get)
                .max(BY_RESULT)
                .or(() -> byFamily.values().stream().min(BY_RESULT))
                .orElseGet(() ->
                        new Outcome(
                                Result.BLOCKED,
                                direction,
                                policies.side(Assumption.NONE, workload, direction).policies()));
    }

    private Outcome outcome(
            Flow flow, FlowEnd subject, Direction direction, FlowEnd end, Remote remote) {
        boolean isEgress = direction == Direction.EGRESS;
        boolean isLearnable =
                isEgress
                        && flow.destination().kind() == FlowEnd.Kind.EXTERNAL
                        && network.isLearnable(remote.address());
        // A gateway has not resolved its clients' names.
        boolean isNamed = isLearnable && subject.equals(flow.source()) && !flow.domain().isEmpty();
        Remote named = isNamed ? remote.named(List.of(flow.domain())) : remote;
        Function<Assumption, Judgement> judge =
                assumption -> {
                    Side side = policies.side(assumption, workload(subject), direction);
                    return isEgress && isExempt(subject, end)
                            ? side.judgeAtOwnNode(named, Observation.ports(flow))
                            : side.judge(named, Observation.ports(flow));
                };
        Judgement judgement;
        boolean isUndecided;
        if (isEgress && inventory.isCluster() && remote.nodeLabels().isPresent()) {
            judgement = judge.apply(Assumption.NO_NODE_SELECTOR_MATCHES);
            isUndecided =
                    !path(judgement)
                            .equals(path(judge.apply(Assumption.EVERY_NODE_SELECTOR_MATCHES)));
        } else {
            judgement = judge.apply(Assumption.NONE);
            isUndecided =
                    isLearnable
                            && !isNamed
                            && !judgement.isAllowed()
                            && judge.apply(Assumption.EVERY_NAME_MATCHES).isAllowed();
        }
        Result result = judgement.isAllowed() ? Result.ALLOWED : Result.BLOCKED;
        return new Outcome(
                isUndecided ? Result.UNDECIDED : result, direction, judgement.policies());
    }

    /** The tiered rules that matched. */
    private static List<List<Object>> path(Judgement judgement) {
        return Stream.concat(judgement.passes().stream(), judgement.decision().stream())
                .map(Judgement.Match::rule)
                .map(rule -> List.<Object>of(rule.policy(), rule.name(), rule.action()))
                .toList();
    }

    private static Flow denied(Flow flow, Outcome outcome) {
        return new Flow(
                flow.source(),
                flow.destination(),
                flow.masqueradedAs(),
                flow.service(),
                flow.protocol(),
                flow.port(),
                outcome.direction() == Direction.EGRESS
                        ? Flow.Verdict.DENIED_AT_EGRESS
                        : Flow.Verdict.DENIED_AT_INGRESS,
                outcome.policies(),
                flow.counts(),
                flow.firstSeen(),
                flow.lastSeen(),
                flow.gateways(),
                flow.domain(),
                FlowRemarks.NONE);
    }

    private Workload workload(FlowEnd container) {
        return inventory.workload(container).inGroups(groups.groupsOf(container.host()));
    }

    private Stream<Remote> remotes(FlowEnd end) {
        if (!end.isContainer()) {
            return Inventory.addresses(end).stream().map(network::remote);
        }
        Workload container = workload(end);
        return container.addresses().stream()
                .map(address -> new Remote(address, Optional.of(container)));
    }
}
