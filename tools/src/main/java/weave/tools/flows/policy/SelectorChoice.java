package weave.tools.flows.policy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import weave.core.policy.Workload;
import weave.tools.policy.file.NameSyntax;

/** Finds a selector that matches all replicas of a workload and, if possible, nothing else. */
final class SelectorChoice {
    private final WorkloadId id;
    private final List<Workload> replicas;
    private final Map<String, String> labels = new HashMap<>();
    private final Map<String, Boolean> keys = new HashMap<>();

    /** The running containers of other workloads that the selector still matches. */
    private final List<Workload> others;

    private SelectorChoice(WorkloadId id, List<Workload> replicas, List<Workload> others) {
        this.id = id;
        this.replicas = replicas;
        this.others = others;
    }

    /** The selector of each workload that can have one. */
    static SortedMap<WorkloadId, PodSelector> forAll(Inventory inventory) {
        Map<String, Map<WorkloadId, List<Workload>>> running = new HashMap<>();
        inventory
                .replicas()
                .forEach((id, ends) ->
                        running.computeIfAbsent(id.namespace(), _ -> new HashMap<>())
                                .put(
                                        id,
                                        ends.stream()
                                                .filter(inventory::isRunning)
                                                .map(inventory::workload)
                                                .toList()));
        SortedMap<WorkloadId, PodSelector> selectors = new TreeMap<>();
        inventory
                .replicas()
                .forEach((id, ends) -> {
                    List<Workload> others = new ArrayList<>();
                    running.get(id.namespace()).entrySet().stream()
                            .filter(other -> !other.getKey().equals(id))
                            .forEach(other -> others.addAll(other.getValue()));
                    SelectorChoice choice =
                            new SelectorChoice(
                                    id, ends.stream().map(inventory::workload).toList(), others);
                    choice.addLabels();
                    Optional<PodSelector> selector =
                            inventory.isCluster() ? choice.forCluster() : choice.forFile();
                    selector.filter(_ -> NameSyntax.isNamespace(id.namespace()))
                            .ifPresent(chosen -> selectors.put(id, chosen));
                });
        return selectors;
    }

    private void addLabels() {
        SortedMap<String, String> stable = StableLabels.of(id, replicas);
        List<Predicate<String>> preferences =
                List.of(
                        StableLabels.OF_RUNTIME::contains,
                        StableLabels.IDENTIFYING::contains,
                        key -> !StableLabels.isVersion(key));
        for (Predicate<String> preference : preferences) {
            if (labels.isEmpty()) {
                stable.keySet().stream()
                        .filter(preference)
                        .forEach(key -> labels.put(key, stable.get(key)));
            }
        }
        others.removeIf(other -> !other.labels().entrySet().containsAll(labels.entrySet()));
        if (labels.isEmpty()) {
            return;
        }
        for (String key :
                stable.keySet().stream()
                        .sorted(Comparator.comparing(StableLabels::isVersion))
                        .toList()) {
            if (others.removeIf(other -> !stable.get(key).equals(other.labels().get(key)))) {
                labels.put(key, stable.get(key));
            }
        }
    }

    /** Falls back on container names. */
    private Optional<PodSelector> forFile() {
        if (!labels.isEmpty() && others.isEmpty()) {
            return selector(Set.of());
        }
        Set<String> names = replicas.stream().map(Workload::name).collect(Collectors.toSet());
        boolean areLiteral =
                names.stream()
                        .allMatch(name -> NameSyntax.isContainerGlob(name) && !name.contains("*"));
        return areLiteral ? selector(names) : Optional.empty();
    }

    /** Falls back on the presence of labels, as for a CronJob whose pods have none of their own. */
    private Optional<PodSelector> forCluster() {
        for (String key : keysOf(replicas)) {
            if (replicas.stream().allMatch(has(key))
                    && (others.removeIf(has(key).negate()) || isEmpty())) {
                keys.put(key, true);
            }
        }
        if (isEmpty()) {
            return Optional.empty();
        }
        for (String key : keysOf(others)) {
            if (replicas.stream().noneMatch(has(key)) && others.removeIf(has(key))) {
                keys.put(key, false);
            }
        }
        return selector(Set.of());
    }

    private boolean isEmpty() {
        return labels.isEmpty() && keys.isEmpty();
    }

    private static Predicate<Workload> has(String key) {
        return container -> container.labels().containsKey(key);
    }

    private static List<String> keysOf(List<Workload> containers) {
        return containers.stream()
                .flatMap(one -> one.labels().keySet().stream())
                .distinct()
                .filter(NameSyntax::isLabelKey)
                .sorted()
                .toList();
    }

    private Optional<PodSelector> selector(Set<String> names) {
        return Optional.of(new PodSelector(id.namespace(), labels, keys, names));
    }
}
