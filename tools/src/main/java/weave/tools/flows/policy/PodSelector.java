package weave.tools.flows.policy;

import java.util.Map;
import java.util.Set;
import weave.core.policy.Workload;

/**
 * A suggested {@code podSelector}, and the namespace in which it applies.
 *
 * @param keys the label keys that must exist (true) or must not (false)
 * @param names container names, which only policy files support; empty for any
 */
record PodSelector(
        String namespace,
        Map<String, String> labels,
        Map<String, Boolean> keys,
        Set<String> names) {
    PodSelector {
        labels = Map.copyOf(labels);
        keys = Map.copyOf(keys);
        names = Set.copyOf(names);
    }

    boolean selects(Workload container) {
        Map<String, String> present = container.labels();
        return namespace.equals(container.namespace())
                && (names.isEmpty() || names.contains(container.name()))
                && present.entrySet().containsAll(labels.entrySet())
                && keys.entrySet().stream()
                        .allMatch(key -> key.getValue().equals(present.containsKey(key.getKey())));
    }
}
