package weave.core.policy;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Chooses containers, or namespaces, by what they have. All conditions must hold; one without any
 * chooses everything.
 *
 * @param labels with these values
 * @param names globs such as {@code db-*}, of which one must fit; none if names do not matter
 * @param subnets of which one must have an address; none if addresses do not matter
 * @param hostGroups of which the container's host must be in one; none if hosts do not matter
 */
public record Selector(
        Map<String, String> labels,
        List<Term> terms,
        List<Pattern> names,
        List<AddressPrefix> subnets,
        List<String> hostGroups) {
    public static final Selector ALL = new Selector(Map.of(), List.of(), List.of(), List.of());

    /** A selector for containers on any host. */
    public Selector(
            Map<String, String> labels,
            List<Term> terms,
            List<Pattern> names,
            List<AddressPrefix> subnets) {
        this(labels, terms, names, subnets, List.of());
    }

    /** What a label's value is compared by. */
    public enum Operator {
        IN,

        /** Also holds where there is no such label. */
        NOT_IN,
        EXISTS,
        DOES_NOT_EXIST
    }

    /** A condition for one label. */
    public record Term(String key, Operator operator, Set<String> values) {
        boolean holds(Map<String, String> labels) {
            String value = labels.get(key);
            return switch (operator) {
                case IN -> value != null && values.contains(value);
                case NOT_IN -> value == null || !values.contains(value);
                case EXISTS -> value != null;
                case DOES_NOT_EXIST -> value == null;
            };
        }
    }

    /** Whether only labels matter. */
    boolean isOfLabels() {
        return names.isEmpty() && subnets.isEmpty() && hostGroups.isEmpty();
    }

    /** The same without the condition on the host. */
    Selector onAnyHost() {
        return new Selector(labels, terms, names, subnets);
    }

    /** Whether these labels are enough as far as labels matter. */
    public boolean selects(Map<String, String> present) {
        return labels.entrySet().stream()
                        .allMatch(label -> label.getValue().equals(present.get(label.getKey())))
                && terms.stream().allMatch(term -> term.holds(present));
    }

    public boolean selects(Workload workload) {
        return selects(workload.labels())
                && (hostGroups.isEmpty()
                        || !Collections.disjoint(
                                workload.hostGroups().orElse(Set.of()), hostGroups))
                && (names.isEmpty()
                        || names.stream().anyMatch(name -> name.matcher(workload.name()).matches()))
                && (subnets.isEmpty()
                        || subnets.stream()
                                .anyMatch(subnet ->
                                        workload.addresses().stream().anyMatch(subnet::contains)));
    }
}
