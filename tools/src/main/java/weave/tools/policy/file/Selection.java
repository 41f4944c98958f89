package weave.tools.policy.file;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Peer;
import weave.core.policy.Selector;

/**
 * The containers or nodes that selectors can select, whichever exist. Its predicates are false when
 * in doubt.
 */
final class Selection {
    /** Longer lists of names or subnets are compared only for equality. */
    private static final int COMPARED_MAX = 8;

    private final boolean isOfNodes;

    /** By label key; a namespace's keys begin with a space. */
    private final Map<String, Permitted> labels = HashMap.newHashMap(1);

    private final List<String> names;
    private final List<AddressPrefix> subnets;
    private final List<String> hostGroups;
    private int size = 1;

    /** The states of one label that are permitted. */
    private static final class Permitted {
        private boolean mayBeAbsent = true;

        /** Whether {@link #values} are the only permitted ones, or the only forbidden ones. */
        private boolean isListed;

        private Set<String> values = HashSet.newHashSet(1);

        void restrict(Selector.Operator operator, Set<String> operands) {
            switch (operator) {
                case IN, DOES_NOT_EXIST -> {
                    Set<String> kept = HashSet.newHashSet(operands.size());
                    operands.stream().filter(this::permits).forEach(kept::add);
                    values = kept;
                    isListed = true;
                    mayBeAbsent &= operator == Selector.Operator.DOES_NOT_EXIST;
                }
                case NOT_IN -> operands.forEach(isListed ? values::remove : values::add);
                case EXISTS -> mayBeAbsent = false;
            }
        }

        boolean permits(String value) {
            return values.contains(value) == isListed;
        }

        boolean isEmpty() {
            return !mayBeAbsent && isListed && values.isEmpty();
        }

        boolean contains(Permitted other) {
            return (mayBeAbsent || !other.mayBeAbsent)
                    && (other.isListed
                            ? other.values.stream().allMatch(this::permits)
                            : !isListed && other.values.containsAll(values));
        }

        boolean excludes(Permitted other) {
            return !(mayBeAbsent && other.mayBeAbsent)
                    && (isListed
                            ? values.stream().noneMatch(other::permits)
                            : other.isListed && other.values.stream().noneMatch(this::permits));
        }
    }

    private Selection(Selector selector, boolean isOfNodes) {
        this.isOfNodes = isOfNodes;
        this.names = selector.names().stream().map(PolicyParser::globText).toList();
        this.subnets = selector.subnets();
        this.hostGroups = selector.hostGroups();
        size += names.size() + subnets.size() + hostGroups.size();
        restrict("", selector);
    }

    static Selection of(Peer.Workloads pods) {
        Selection selection = new Selection(pods.selector(), false);
        pods.namespaces().ifPresent(namespaces -> selection.restrict(" ", namespaces));
        return selection;
    }

    static Selection of(Peer.Nodes nodes) {
        return new Selection(nodes.selector(), true);
    }

    /** Whether no labels can satisfy a selector. */
    static boolean isContradictory(Selector selector) {
        return !selector.terms().isEmpty() && new Selection(selector, false).isEmpty();
    }

    private void restrict(String prefix, Selector selector) {
        selector.labels()
                .forEach((key, value) ->
                        restrict(prefix + key, Selector.Operator.IN, Set.of(value)));
        for (Selector.Term term : selector.terms()) {
            restrict(prefix + term.key(), term.operator(), term.values());
        }
    }

    private void restrict(String key, Selector.Operator operator, Set<String> operands) {
        labels.computeIfAbsent(key, _ -> new Permitted()).restrict(operator, operands);
        size += Math.max(1, operands.size());
    }

    /** The number of its values, to which the cost of a comparison is proportional. */
    int size() {
        return size;
    }

    boolean isEmpty() {
        return labels.values().stream().anyMatch(Permitted::isEmpty);
    }

    /** Whether it selects all that another one does. */
    boolean contains(Selection other) {
        return isOfNodes == other.isOfNodes
                && labels.entrySet().stream()
                        .allMatch(label ->
                                other.labels.containsKey(label.getKey())
                                        && label.getValue()
                                                .contains(other.labels.get(label.getKey())))
                && covers(names, other.names, Selection::coversName)
                && covers(subnets, other.subnets, AddressPrefix::contains)
                && covers(hostGroups, other.hostGroups, String::equals);
    }

    /** An empty list stands for everything. */
    private static <T> boolean covers(List<T> wide, List<T> narrow, BiPredicate<T, T> contains) {
        return wide.isEmpty()
                || wide.equals(narrow)
                || (!narrow.isEmpty()
                        && wide.size() <= COMPARED_MAX
                        && narrow.stream()
                                .allMatch(one ->
                                        wide.stream().anyMatch(any -> contains.test(any, one))));
    }

    private static boolean coversName(String wide, String narrow) {
        return wide.endsWith("*")
                ? narrow.startsWith(wide.substring(0, wide.length() - 1))
                : wide.equals(narrow);
    }

    /** Whether nothing is in both. */
    boolean excludes(Selection other) {
        return labels.entrySet().stream()
                        .anyMatch(label ->
                                other.labels.containsKey(label.getKey())
                                        && label.getValue()
                                                .excludes(other.labels.get(label.getKey())))
                || (hasExactNames()
                        && other.hasExactNames()
                        && names.stream().noneMatch(new HashSet<>(other.names)::contains));
    }

    private boolean hasExactNames() {
        return !names.isEmpty() && names.stream().noneMatch(name -> name.contains("*"));
    }

    /**
     * Its conditions that list what they permit, each as a list of terms such as {@code tier=db}.
     * Any selection that it contains has a condition with only terms of that list.
     */
    List<List<String>> listedConditions() {
        Stream<List<String>> ofLabels =
                labels.entrySet().stream()
                        .filter(label -> label.getValue().isListed)
                        .filter(label -> !label.getValue().values.isEmpty())
                        .map(label ->
                                label.getValue().values.stream()
                                        .map(value -> label.getKey() + "=" + value)
                                        .toList());
        return Stream.concat(ofLabels, hasExactNames() ? Stream.of(names) : Stream.empty())
                .toList();
    }
}
