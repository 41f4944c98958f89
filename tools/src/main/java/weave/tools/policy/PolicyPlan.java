package weave.tools.policy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.AddressRanges;
import weave.core.policy.ClusterRule;
import weave.core.policy.Direction;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Network;
import weave.core.policy.Policies;
import weave.core.policy.PolicyCompiler;
import weave.core.policy.PolicyRule;
import weave.core.policy.PolicyTables;
import weave.core.policy.PolicyTables.Sides;
import weave.core.policy.Selector;
import weave.core.policy.TieredPolicy;
import weave.core.policy.Workload;
import weave.kernel.endpoint.Resolvers;
import weave.kernel.endpoint.WatchedNames;
import weave.kernel.endpoint.maps.Sources;
import weave.tools.daemon.findings.Finding;
import weave.tools.policy.file.AuditedPolicies;
import weave.tools.policy.file.PolicyNamespaces;
import weave.tools.policy.file.Quarantine;
import weave.tools.policy.report.OutsiderFindings;
import weave.tools.policy.report.PolicyAudit;
import weave.tools.policy.report.PolicyState;
import weave.tools.policy.report.PolicyStatus;
import weave.tools.policy.report.ServiceFindings;
import weave.tools.policy.source.HostBehaviour;
import weave.tools.policy.source.LocalEndpoint;
import weave.tools.policy.source.PolicySource;
import weave.tools.policy.source.TrustedResolvers;

/** What the sources ask for at one moment, compiled for the local ports. Writes nothing. */
final class PolicyPlan {
    private final Map<Integer, Workload> localByPort = new LinkedHashMap<>();
    private final List<LocalEndpoint> unknown = new ArrayList<>();
    private final List<Workload> workloads = new ArrayList<>();
    private final Map<Integer, Sides> subjects = new HashMap<>();
    private final Optional<HostBehaviour> host;

    /** The labels of the namespaces that are known. */
    private final Map<String, Map<String, String>> namespaces;

    private final List<NamespacePolicy> ofNamespaces;
    private final boolean isTooLarge;
    private final Policies policies;
    private final List<Workload> selectedOutsiders;
    private final Network network;
    private final PolicyTables tables;
    private final TrustedResolvers trusted;
    private final PolicyAudit audit;
    private final WatchedNames watched;

    /**
     * @param occupants by their ports
     */
    PolicyPlan(List<PolicySource> sources, Map<Integer, PortOccupant> occupants) {
        host = sources.stream().flatMap(one -> one.hostBehaviour().stream()).findFirst();
        PolicySource.Snapshot desired = read(sources, occupants);
        Set<String> localNamespaces = new HashSet<>(Set.of(PolicyNamespaces.DEFAULT));
        localByPort.values().forEach(one -> localNamespaces.add(one.namespace()));
        unknown.forEach(one -> localNamespaces.add(one.namespace()));
        Map<String, Map<String, String>> labels = new HashMap<>(desired.namespaces());
        Stream.concat(localNamespaces.stream(), workloads.stream().map(Workload::namespace))
                .forEach(name -> labels.computeIfAbsent(name, PolicyPlan::nameLabel));
        namespaces = new HashMap<>(isInCluster() ? desired.namespaces() : labels);
        namespaces.computeIfAbsent(PolicyNamespaces.DEFAULT, PolicyPlan::nameLabel);

        List<NamespacePolicy> expanded = Quarantine.expand(desired.policies(), localNamespaces);
        isTooLarge = PeerLimit.isExceeded(expanded, desired.tiered(), labels, localByPort.values());
        ofNamespaces =
                isTooLarge ? expanded.stream().map(PeerLimit::withoutRules).toList() : expanded;
        List<TieredPolicy> tiered =
                isTooLarge
                        ? desired.tiered().stream().map(PolicyPlan::denyingAll).toList()
                        : desired.tiered();
        policies = Policies.of(tiered, ofNamespaces, labels);

        selectedOutsiders = admitOutsiders();
        network = network(sources, desired);
        tables = PolicyCompiler.compile(policies, localByPort.values(), network);
        localByPort.forEach((port, one) -> subjects.put(port, sidesOf(one)));
        unknown.forEach(one -> subjects.put(one.port(), sidesOfUnknown(one)));
        audit =
                desired.audited().isEmpty()
                        ? PolicyAudit.none(policies)
                        : audit(desired, localNamespaces, labels);
        watched = audit.watched(localByPort);
        trusted =
                audit.ifEnforced().hasDomainNames() || !watched.ports().isEmpty()
                        ? sources.stream()
                                .flatMap(one -> one.resolvers(network).stream())
                                .findFirst()
                                .orElse(TrustedResolvers.NONE)
                        : TrustedResolvers.NONE;
    }

    /** Too many peers would block the containers, so the audit reports that. */
    private PolicyAudit audit(
            PolicySource.Snapshot desired,
            Set<String> localNamespaces,
            Map<String, Map<String, String>> labels) {
        AuditedPolicies audited = desired.audited();
        List<NamespacePolicy> plain =
                Quarantine.expand(audited.andPolicies(desired.policies()), localNamespaces);
        List<TieredPolicy> tiered = audited.andTiered(desired.tiered());
        if (PeerLimit.isExceeded(plain, tiered, labels, localByPort.values())) {
            plain = plain.stream().map(PeerLimit::withoutRules).toList();
            tiered = tiered.stream().map(PolicyPlan::denyingAll).toList();
        }
        return new PolicyAudit(
                audited.names(),
                Policies.of(
                        audited.tiered(),
                        Quarantine.expand(audited.policies(), localNamespaces),
                        labels),
                Policies.of(tiered, plain, labels));
    }

    /** Merges the sources, and lists the workloads: local ones first. */
    private PolicySource.Snapshot read(
            List<PolicySource> sources, Map<Integer, PortOccupant> occupants) {
        List<PolicySource.Snapshot> snapshots = new ArrayList<>();
        Map<String, Workload> byName = new HashMap<>();
        for (PolicySource source : sources) {
            snapshots.add(source.snapshot());
            if (!source.isOfOtherHosts()) {
                snapshots
                        .getLast()
                        .workloads()
                        .forEach(one -> byName.putIfAbsent(one.fullName(), one));
            }
        }
        PolicySource.Snapshot desired = PolicySource.Snapshot.merge(snapshots);
        Set<String> groups =
                sources.stream()
                        .flatMap(one -> one.hostGroups().stream())
                        .findFirst()
                        .orElse(Set.of());
        occupants.forEach((port, occupant) ->
                currentWorkload(occupant, byName)
                        .map(one -> one.inGroups(Optional.of(groups)))
                        .ifPresentOrElse(
                                one -> localByPort.put(port, one),
                                () -> unknown.add(occupant.endpoint())));
        Set<AddressPrefix> localAddresses = new HashSet<>();
        localByPort.values().forEach(one -> localAddresses.addAll(one.addresses()));
        workloads.addAll(localByPort.values());
        desired.workloads().stream()
                .filter(one -> one.addresses().stream().noneMatch(localAddresses::contains))
                .forEach(workloads::add);
        return desired;
    }

    /** The source's current data, else the result of identification, with the local addresses. */
    private static Optional<Workload> currentWorkload(
            PortOccupant occupant, Map<String, Workload> byName) {
        return Optional.ofNullable(byName.get(occupant.endpoint().name()))
                .or(occupant::workload)
                .map(one -> one.at(occupant.endpoint().addresses()));
    }

    private boolean isInCluster() {
        return host.filter(HostBehaviour::isInCluster).isPresent();
    }

    private static Map<String, String> nameLabel(String namespace) {
        return Map.of(PolicyNamespaces.NAME_LABEL, namespace);
    }

    /** The same subjects and directions, with nothing allowed. */
    private static TieredPolicy denyingAll(TieredPolicy policy) {
        PolicyRule everything = new PolicyRule(List.of(), List.of());
        return policy.mapRules(rule -> rule.with(ClusterRule.Action.DENY, everything));
    }

    /** Lets the cluster's selectors match outsiders, unless that is off. Returns those. */
    private List<Workload> admitOutsiders() {
        if (host.filter(HostBehaviour::selectsPodsOnly).isPresent()) {
            return List.of();
        }
        List<Workload> outsiders = workloads.stream().filter(Workload::isOutsider).toList();
        workloads.replaceAll(one -> one.asOutsider(false));
        localByPort.replaceAll((_, one) -> one.asOutsider(false));
        return outsiders;
    }

    private Network network(List<PolicySource> sources, PolicySource.Snapshot desired) {
        return new Network(
                workloads,
                desired.nodes(),
                desired.services(),
                host.filter(HostBehaviour::isEgressToNodeAllowed).isPresent(),
                sources.stream()
                        .flatMap(one -> one.finalAtBridge().stream())
                        .collect(Collectors.toSet()),
                sources.stream()
                        .map(PolicySource::ranges)
                        .reduce(AddressRanges.NONE, AddressRanges::plus));
    }

    /** Until its namespace is known, a pod is blocked wherever a tier selects by namespace. */
    private Sides sidesOf(Workload workload) {
        Sides compiled = tables.containers().get(workload);
        if (namespaces.containsKey(workload.namespace())) {
            return compiled;
        }
        Set<Direction> undecided =
                policies.tieredRules()
                        .filter(rule ->
                                !rule.namespaces().orElse(Selector.ALL).equals(Selector.ALL))
                        .filter(rule -> rule.selector().selects(workload))
                        .map(ClusterRule::direction)
                        .collect(Collectors.toSet());
        return closing(undecided, compiled);
    }

    /** An unidentified container is blocked in each direction in which a policy may select it. */
    private Sides sidesOfUnknown(LocalEndpoint endpoint) {
        if (endpoint.isUnidentifiedPod() && policies.count() > 0) {
            // It may be in any namespace, and other hosts would take it for a plain container.
            return new Sides(PolicyTables.CLOSED, PolicyTables.CLOSED);
        }
        String namespace = endpoint.namespace();
        Set<Direction> undecided =
                Stream.concat(
                                ofNamespaces.stream()
                                        .filter(policy -> policy.namespace().equals(namespace))
                                        .flatMap(policy -> policy.directions().stream()),
                                policies.tieredRules()
                                        .filter(rule -> rule.maySelect(namespace, namespaces))
                                        .map(ClusterRule::direction))
                        .collect(Collectors.toSet());
        return closing(undecided, Sides.BOTH_OPEN);
    }

    private static Sides closing(Set<Direction> closed, Sides otherwise) {
        return new Sides(
                closed.contains(Direction.INGRESS) ? PolicyTables.CLOSED : otherwise.ingress(),
                closed.contains(Direction.EGRESS) ? PolicyTables.CLOSED : otherwise.egress());
    }

    PolicyTables tables() {
        return tables;
    }

    /** The sides of each port, by its index. */
    Map<Integer, Sides> subjects() {
        return subjects;
    }

    /** The owners of source addresses, including those of the trusted resolvers. */
    Sources sources(SourceOwners.Table owners) {
        Sources owned = owners.build(localByPort, unknown, workloads, network.nodes());
        // Names that are learned during an audit allow connections afterwards.
        return audit.ifEnforced().hasDomainNames() ? trusted.protect(owned) : owned;
    }

    WatchedNames watched() {
        return watched;
    }

    Resolvers resolvers() {
        return trusted.resolvers();
    }

    List<Finding> findings() {
        return Stream.of(
                        ServiceFindings.of(network, tables),
                        OutsiderFindings.of(tables, selectedOutsiders),
                        trusted.findings())
                .flatMap(List::stream)
                .toList();
    }

    /**
     * The state once the plan has been written.
     *
     * @param refusal why the kernel has only the {@linkplain PolicyTables#closed closed} tables
     * @param began {@link System#nanoTime} before the plan was made
     */
    PolicyState enforced(Optional<String> refusal, long began) {
        return new PolicyState(
                policies,
                localByPort,
                workloads,
                PolicyStatus.containers(policies, localByPort.values()),
                unknown,
                isTooLarge ? Optional.of(PeerLimit.EXCEEDED) : refusal,
                System.nanoTime() - began,
                new PolicyState.Enforced(
                        network,
                        refusal.isEmpty() ? tables : tables.closed(),
                        subjects,
                        host.filter(HostBehaviour::keepsClientAddresses).isPresent()),
                audit);
    }
}
