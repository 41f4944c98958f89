package weave.tools.flows.directory;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** An index of an immutable list, rebuilt on first use after the list is replaced. Thread-safe. */
final class ListIndex<T, K> {
    private final Supplier<List<T>> source;
    private final Function<T, Stream<K>> keys;
    private final Comparator<T> precedence;
    private List<T> indexed = List.of();
    private Map<K, T> byKey = Map.of();

    /**
     * @param precedence of elements with the same key, the least is found
     */
    ListIndex(Supplier<List<T>> source, Function<T, Stream<K>> keys, Comparator<T> precedence) {
        this.source = source;
        this.keys = keys;
        this.precedence = precedence;
    }

    synchronized Optional<T> find(K key) {
        List<T> current = source.get();
        // Constant time while it is the same list.
        if (!Objects.equals(current, indexed)) {
            byKey = new HashMap<>();
            for (T element : current) {
                keys.apply(element)
                        .forEach(
                                one -> byKey.merge(one, element, BinaryOperator.minBy(precedence)));
            }
        }
        indexed = current;
        return Optional.ofNullable(byKey.get(key));
    }
}
