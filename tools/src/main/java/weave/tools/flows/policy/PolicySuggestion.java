package weave.tools.flows.policy;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.Direction;
import weave.core.policy.PortSet;
import weave.core.policy.Workload;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.FlowRemarks;
import weave.tools.flows.model.FlowReport;
import weave.tools.flows.policy.Observation.Category;
import weave.tools.mesh.hosts.KnownHosts;
import weave.tools.policy.file.NameSyntax;

/**
 * One policy for each workload, which allows its observed traffic and DNS. A policy gets the rules
 * of every container that it selects, so a selector that is too wide never cuts traffic off.
 */
public final class PolicySuggestion {
    private static final int EPHEMERAL_PORT_MIN = 32_768;

    /** Of each category; the rest are counted. */
    private static final int OMISSIONS_SHOWN_MAX = 10;

    private static final String GATEWAY_NOTE =
            "Also allows the traffic that it forwards; it may need --source-exempt.";

    private final Observation observation;
    private final Inventory inventory;
    private final SortedMap<WorkloadId, PodSelector> selectors;
    private final Set<WorkloadId> active;
    private final Map<PodSelector, PolicyDraft> drafts = new LinkedHashMap<>();
    private final Map<FlowEnd, List<PolicyDraft>> draftsByContainer = new HashMap<>();
    private final List<String> notes = new ArrayList<>();

    /** The denied flows that a suggested domain rule allows. */
    private final Set<Flow> allowedByName = new HashSet<>();

    public PolicySuggestion(Observation observation, KnownHosts hosts) {
        this.observation = observation;
        this.inventory = observation.inventory();
        this.selectors = SelectorChoice.forAll(inventory);
        List<Flow> required = observation.flows(Category.REQUIRED);
        this.active =
                required.stream()
                        .flatMap(Flow::participants)
                        .filter(FlowEnd::isContainer)
                        .map(this::idOf)
                        .collect(Collectors.toSet());
        inventory.replicas().forEach(this::addDraft);
        inventory.replicas().forEach(this::assignDrafts);
        required.forEach(flow -> addRules(flow, hosts));
        observation.flows(Category.DENIED).forEach(this::addDeniedName);
        Set<RulePeer> dns = DnsServers.of(observation, hosts);
        for (PolicyDraft draft : drafts.values()) {
            dns.forEach(server -> draft.allow(Direction.EGRESS, server, DnsServers.PORTS));
            draft.finish();
        }
        if (dns.isEmpty()) {
            notes.add("No rule for weaved's DNS: no host has a known address on the overlay.");
        }
        // Only the names of NetworkPolicies have a namespace.
        if (observation.report().flows().stream()
                .flatMap(flow -> flow.policies().stream())
                .anyMatch(name -> !name.contains("/"))) {
            notes.add("Admin policies override these policies, and these override Baseline ones.");
        }
        EnumSet.complementOf(EnumSet.of(Category.REQUIRED)).forEach(this::noteOmissions);
    }

    private WorkloadId idOf(FlowEnd container) {
        return WorkloadId.of(inventory.current(container));
    }

    private void addDraft(WorkloadId id, Set<FlowEnd> replicas) {
        boolean isRunning = replicas.stream().anyMatch(inventory::isRunning);
        if (!id.isIn(observation.scope()) || !(isRunning || active.contains(id))) {
            return;
        }
        Optional<String> exemption = exemption(id, replicas, isRunning);
        if (exemption.isPresent()) {
            notes.add("No policy for " + id + ": " + exemption.get() + ".");
            return;
        }
        PolicyDraft draft =
                drafts.computeIfAbsent(
                        selectors.get(id), selector -> new PolicyDraft(id, selector));
        if (!active.contains(id)) {
            draft.note(id + " had no successful traffic: add any rules that it needs.");
        }
        if (!isRunning) {
            draft.note(id + " is not running now.");
        }
        if (!draft.selector().names().isEmpty()) {
            draft.note("Selects by name, for lack of distinct labels: valid only for --policy.");
        }
    }

    /** Why a workload is not isolated. */
    private Optional<String> exemption(WorkloadId id, Set<FlowEnd> replicas, boolean isRunning) {
        FlowReport report = observation.report();
        if (replicas.stream().map(inventory::workload).anyMatch(DnsServers::isClusterDns)) {
            return Optional.of("every pod depends on the cluster's DNS");
        }
        if (id.namespace().equals(Inventory.SYSTEM_NAMESPACE) && observation.scope().isEmpty()) {
            return Optional.of("request it with --namespace " + id.namespace());
        }
        if (!selectors.containsKey(id)) {
            return Optional.of("give it a label; until then, rules refer to its addresses");
        }
        if (exceedsScope(selectors.get(id))) {
            return Optional.of("its labels also match containers outside " + observation.scope());
        }
        if (!isRunning
                && report.namespaces().containsKey(Inventory.SYSTEM_NAMESPACE)
                && !report.namespaces().containsKey(id.namespace())) {
            return Optional.of("its namespace has been deleted");
        }
        Set<String> hosts = replicas.stream().map(FlowEnd::host).collect(Collectors.toSet());
        if (!active.contains(id)
                && report.gaps().stream().anyMatch(gap -> hosts.contains(gap.host()))) {
            return Optional.of("it seems idle, but its host's flows are incomplete");
        }
        return Optional.empty();
    }

    /** Compose projects share a namespace, and the flows of the others were not requested. */
    private boolean exceedsScope(PodSelector selector) {
        return inventory.replicas().entrySet().stream()
                .filter(workload -> !workload.getKey().isIn(observation.scope()))
                .flatMap(workload -> workload.getValue().stream())
                .map(inventory::workload)
                .anyMatch(selector::selects);
    }

    private void assignDrafts(WorkloadId id, Set<FlowEnd> replicas) {
        for (FlowEnd replica : replicas) {
            Workload container = inventory.workload(replica);
            List<PolicyDraft> selecting =
                    drafts.values().stream()
                            .filter(draft -> draft.selector().selects(container))
                            .toList();
            draftsByContainer.put(replica, selecting);
            selecting.stream()
                    .filter(draft -> !draft.id().equals(id))
                    .forEach(draft ->
                            draft.note("Also selects " + id + ": no stable label differs."));
        }
    }

    private void addRules(Flow flow, KnownHosts hosts) {
        if (flow.source().isContainer()) {
            observation
                    .targets(flow)
                    .forEach(target -> addRule(flow, flow.source(), Direction.EGRESS, target));
        }
        addGatewayRules(flow, hosts);
        if (Observation.hasIngress(flow, flow.destination())) {
            addRule(
                    flow,
                    flow.destination(),
                    Direction.INGRESS,
                    Observation.arrivingClient(flow, hosts));
            // On its server's host, a masqueraded container is evaluated as itself.
            if (flow.masqueradedAs().filter(seenAs -> !seenAs.isContainer()).isPresent()
                    && flow.source().isContainer()) {
                addRule(flow, flow.destination(), Direction.INGRESS, flow.source());
            }
        }
    }

    /** A name whose answer has expired has its rule already. */
    private void addDeniedName(Flow flow) {
        PortSet port = Observation.ports(flow);
        if (flow.verdict() != Flow.Verdict.DENIED_AT_EGRESS
                || flow.remarks().isAnswerExpired()
                || port.containsOthers()
                || !NameSyntax.isHostName(flow.domain())) {
            return;
        }
        for (PolicyDraft draft :
                draftsByContainer.getOrDefault(inventory.current(flow.source()), List.of())) {
            boolean isAllowed =
                    port.minus(draft.domains().byName().getOrDefault(flow.domain(), PortSet.NONE))
                            .isEmpty();
            if (isAllowed) {
                allowedByName.add(flow);
            } else if (draft.deniedDomains().allow(flow.domain(), port)) {
                draft.denyingPolicies().addAll(flow.policies());
                allowedByName.add(flow);
            }
        }
    }

    /** A gateway's policy judges forwarded connections as if they were its own. */
    private void addGatewayRules(Flow flow, KnownHosts hosts) {
        for (FlowEnd gateway : observation.identified(flow.gateways().entered())) {
            if (Observation.hasIngress(flow, gateway)) {
                Observation.clientsAt(gateway, flow, hosts)
                        .forEach(client -> addRule(flow, gateway, Direction.INGRESS, client));
            }
        }
        for (FlowEnd gateway : observation.identified(flow.gateways().left())) {
            observation
                    .targets(flow)
                    .forEach(target -> addRule(flow, gateway, Direction.EGRESS, target));
        }
        observation.identified(flow.gateways().all().toList()).stream()
                .flatMap(gateway -> draftsByContainer.get(inventory.current(gateway)).stream())
                .forEach(draft -> draft.note(GATEWAY_NOTE));
    }

    private void addRule(Flow flow, FlowEnd subject, Direction direction, FlowEnd remote) {
        PortSet observed = Observation.ports(flow);
        PortSet ports = flow.port() == DnsServers.PORT ? observed.plus(DnsServers.PORTS) : observed;
        // A DNS answer chose the name, so it may be anything.
        boolean isNamed =
                direction == Direction.EGRESS
                        && subject.equals(flow.source())
                        && NameSyntax.isHostName(flow.domain());
        for (PolicyDraft draft : draftsByContainer.get(inventory.current(subject))) {
            if (isNamed && allowName(draft, flow, ports)) {
                continue;
            }
            if (remote.kind() == FlowEnd.Kind.EXTERNAL) {
                Inventory.addresses(remote)
                        .forEach(address -> draft.allowExternal(direction, address, ports));
            } else {
                peers(remote).forEach(peer -> draft.allow(direction, peer, ports));
            }
            if (flow.counts().connections() == 0 && flow.port() >= EPHEMERAL_PORT_MIN) {
                draft.note(
                        observed
                                + " may be a client's port: the start of its connection was not"
                                + " observed.");
            }
        }
    }

    /** Keeps the names that an audited policy would deny apart, so that the user reviews them. */
    private static boolean allowName(PolicyDraft draft, Flow flow, PortSet ports) {
        FlowRemarks remarks = flow.remarks();
        if (remarks.audit() != Flow.Verdict.DENIED_AT_EGRESS || remarks.isAnswerExpired()) {
            return draft.domains().allow(flow.domain(), ports);
        }
        draft.denyingPolicies().addAll(remarks.auditPolicies());
        return draft.deniedDomains().allow(flow.domain(), ports);
    }

    private Stream<RulePeer> peers(FlowEnd end) {
        if (!end.isContainer()) {
            return Inventory.addresses(end).stream().map(RulePeer.Block::new);
        }
        PodSelector selector = selectors.get(idOf(end));
        return selector == null
                ? inventory.workload(end).addresses().stream().map(RulePeer.Block::new)
                : Stream.of(new RulePeer.Pods(selector));
    }

    private void noteOmissions(Category category) {
        SortedMap<String, SortedSet<String>> portsByPair = new TreeMap<>();
        for (Flow flow : observation.flows(category)) {
            if (allowedByName.contains(flow)) {
                continue;
            }
            String pair = flow.source().workloadName() + " -> " + flow.destination().workloadName();
            String port = flow.port() > 0 ? flow.protocol() + "/" + flow.port() : flow.protocol();
            portsByPair
                    .computeIfAbsent(pair, _ -> new TreeSet<>())
                    .add(flow.isOverflow() ? "many ports" : port);
        }
        if (!portsByPair.isEmpty()) {
            notes.add("Ignored flows (" + category.description() + "):");
            List<String> lines = new ArrayList<>();
            portsByPair.forEach(
                    (pair, ports) -> lines.add(pair + ": " + String.join(", ", abridged(ports))));
            abridged(lines).forEach(line -> notes.add("  " + line));
        }
    }

    private static List<String> abridged(Collection<String> all) {
        int rest = all.size() - OMISSIONS_SHOWN_MAX;
        return Stream.concat(
                        all.stream().limit(OMISSIONS_SHOWN_MAX),
                        rest > 0 ? Stream.of("and " + rest + " more") : Stream.empty())
                .toList();
    }

    public boolean isEmpty() {
        return drafts.isEmpty();
    }

    /** Remarks on the workloads and flows that the policies leave out. */
    public List<String> notes() {
        return List.copyOf(notes);
    }

    /** The policies as YAML documents, after comments with these lines and the notes. */
    public String toYaml(List<String> heading) {
        PolicyYaml yaml = new PolicyYaml(inventory.namespaces());
        heading.forEach(yaml::comment);
        notes.forEach(yaml::comment);
        drafts.values().forEach(yaml::policy);
        return yaml.toString();
    }
}
