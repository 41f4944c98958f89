package weave.tools.policy;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import weave.core.policy.Selector;

/** Reasons about what selectors can select, whatever containers exist. */
final class Selectors {
    private Selectors() {}

    /** The states of one label that a selector permits. */
    private static final class Permitted {
        private boolean mayBeAbsent = true;

        /** Whether {@link #values} are the only permitted ones, or the only forbidden ones. */
        private boolean isListed;

        private Set<String> values = new HashSet<>();

        void restrict(Selector.Operator operator, Set<String> operands) {
            switch (operator) {
                case IN -> {
                    mayBeAbsent = false;
                    Set<String> kept = new HashSet<>(operands);
                    kept.removeIf(value -> !permits(value));
                    values = kept;
                    isListed = true;
                }
                case NOT_IN -> operands.forEach(isListed ? values::remove : values::add);
                case EXISTS -> mayBeAbsent = false;
                case DOES_NOT_EXIST -> {
                    values = new HashSet<>();
                    isListed = true;
                }
            }
        }

        boolean permits(String value) {
            return values.contains(value) == isListed;
        }

        boolean isEmpty() {
            return !mayBeAbsent && isListed && values.isEmpty();
        }
    }

    private static Map<String, Permitted> byKey(Selector selector) {
        Map<String, Permitted> all = new HashMap<>();
        selector.labels()
                .forEach((key, value) ->
                        all.computeIfAbsent(key, _ -> new Permitted())
                                .restrict(Selector.Operator.IN, Set.of(value)));
        for (Selector.Term term : selector.terms()) {
            all.computeIfAbsent(term.key(), _ -> new Permitted())
                    .restrict(term.operator(), term.values());
        }
        return all;
    }

    /** Whether no labels can satisfy it. */
    static boolean isContradictory(Selector selector) {
        return !selector.terms().isEmpty()
                && byKey(selector).values().stream().anyMatch(Permitted::isEmpty);
    }
}
