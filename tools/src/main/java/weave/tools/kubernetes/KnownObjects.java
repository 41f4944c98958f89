package weave.tools.kubernetes;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * All objects of one kind, by namespace and name, and what others see of them, which is made when
 * somebody asks after a change. Any thread may ask.
 */
final class KnownObjects<T, V> implements ObjectWatch.Keeper<T> {
    private final Predicate<T> isSeen;
    private final Function<Stream<T>, V> viewer;
    private final Runnable changed;
    private Map<String, Map<String, T>> objects = new HashMap<>();
    private int size;
    private boolean isListed;
    private V view;

    /**
     * @param isSeen whether an object is in the view; of others only their own change is news
     * @param viewer makes the view, which is never changed
     * @param changed is called when the view is no longer the last one, and returns at once
     */
    KnownObjects(Predicate<T> isSeen, Function<Stream<T>, V> viewer, Runnable changed) {
        this.isSeen = isSeen;
        this.viewer = viewer;
        this.changed = changed;
    }

    @Override
    public synchronized void replace(List<ObjectWatch.Item<T>> all) {
        Map<String, Map<String, T>> before = objects;
        objects = new HashMap<>();
        size = 0;
        all.forEach(this::put);
        if (!isListed || !objects.equals(before)) {
            isListed = true;
            tell();
        }
    }

    @Override
    public synchronized void change(ObjectWatch.Item<T> item) {
        T before = put(item);
        T after = item.object().orElse(null);
        if (!Objects.equals(before, after)
                && (before != null && isSeen.test(before) || after != null && isSeen.test(after))) {
            tell();
        }
    }

    /** Returns what was there before, or {@code null}. */
    private T put(ObjectWatch.Item<T> item) {
        if (item.object().isEmpty()) {
            Map<String, T> neighbours = objects.getOrDefault(item.namespace(), new HashMap<>());
            T before = neighbours.remove(item.name());
            if (neighbours.isEmpty()) {
                objects.remove(item.namespace());
            }
            size -= before == null ? 0 : 1;
            return before;
        }
        T before =
                objects.computeIfAbsent(item.namespace(), _ -> new HashMap<>())
                        .put(item.name(), item.object().get());
        size += before == null ? 1 : 0;
        return before;
    }

    private void tell() {
        view = null;
        changed.run();
    }

    synchronized Optional<T> find(String namespace, String name) {
        return Optional.ofNullable(objects.getOrDefault(namespace, Map.of()).get(name));
    }

    /** Whether all have been listed once. */
    synchronized boolean isListed() {
        return isListed;
    }

    synchronized V view() {
        if (view == null) {
            view =
                    viewer.apply(
                            objects.values().stream()
                                    .flatMap(neighbours -> neighbours.values().stream())
                                    .filter(isSeen));
        }
        return view;
    }

    @Override
    public synchronized int size() {
        return size;
    }
}
