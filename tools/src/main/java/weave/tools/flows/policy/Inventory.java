package weave.tools.flows.policy;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Workload;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.FlowReport;
import weave.tools.policy.file.PolicyNamespaces;

/** The containers of a report as policies see them: the running ones, and those that have ended. */
final class Inventory {
    static final String SYSTEM_NAMESPACE = "kube-system";

    private final boolean isCluster;
    private final Map<String, FlowEnd> runningByName = new HashMap<>();
    private final Map<AddressPrefix, FlowEnd> runningByAddress = new HashMap<>();
    private final Map<FlowEnd, Workload> workloads = new HashMap<>();
    private final SortedMap<WorkloadId, Set<FlowEnd>> replicas = new TreeMap<>();
    private final Map<String, Map<String, String>> namespaces;

    Inventory(FlowReport report) {
        namespaces = new HashMap<>(report.namespaces());
        addNamespace(PolicyNamespaces.DEFAULT);
        isCluster =
                namespaces.containsKey(SYSTEM_NAMESPACE)
                        || report.inventory().stream()
                                .anyMatch(end ->
                                        end.kind() == FlowEnd.Kind.POD && !end.labels().isEmpty());
        for (FlowEnd end : report.inventory()) {
            runningByName.put(key(end), end);
            addresses(end).forEach(address -> runningByAddress.put(address, end));
            add(end);
        }
        report.flows().stream()
                .flatMap(Flow::participants)
                .filter(end -> end.isContainer() && !isUnidentified(end))
                .map(this::current)
                .forEach(this::add);
    }

    private void add(FlowEnd end) {
        WorkloadId id = WorkloadId.of(end);
        if (replicas.computeIfAbsent(id, _ -> new HashSet<>()).add(end)) {
            workloads.put(
                    end,
                    new Workload(
                            id.namespace(), end.name(), end.labels(), addresses(end), end.ports()));
            if (isCluster) {
                addNamespace(id.namespace());
            }
        }
    }

    private void addNamespace(String name) {
        namespaces.putIfAbsent(name, Map.of(PolicyNamespaces.NAME_LABEL, name));
    }

    /** A container's name is unique only on its host. */
    private static String key(FlowEnd end) {
        return end.kind() == FlowEnd.Kind.POD ? end.displayName() : end.name() + "@" + end.host();
    }

    static List<AddressPrefix> addresses(FlowEnd end) {
        return end.addresses().stream()
                .flatMap(text -> AddressPrefix.parseSingle(text).stream())
                .toList();
    }

    /** Whether Kubernetes supplies the labels, so that policies must be valid there. */
    boolean isCluster() {
        return isCluster;
    }

    /** A flow may have been recorded before its container's labels were known, or changed. */
    FlowEnd current(FlowEnd container) {
        return runningByName.getOrDefault(key(container), container);
    }

    boolean isRunning(FlowEnd container) {
        return runningByName.containsKey(key(container));
    }

    /** Whether no policy could refer to an end: its address is unknown, or no longer its own. */
    boolean isUnidentified(FlowEnd end) {
        if (!end.isContainer()) {
            return addresses(end).isEmpty();
        }
        return addresses(current(end)).isEmpty()
                || (isCluster && end.labels().isEmpty() && !isRunning(end));
    }

    Optional<FlowEnd> runningAt(AddressPrefix address) {
        return Optional.ofNullable(runningByAddress.get(address));
    }

    Workload workload(FlowEnd container) {
        return workloads.get(current(container));
    }

    SortedMap<WorkloadId, Set<FlowEnd>> replicas() {
        return replicas;
    }

    /** The labels of each namespace. */
    Map<String, Map<String, String>> namespaces() {
        return namespaces;
    }
}
