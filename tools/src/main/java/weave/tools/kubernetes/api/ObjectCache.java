package weave.tools.kubernetes.api;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Caches all objects of one kind by namespace and name, and a view of them that is rebuilt on first
 * use after a change. Thread-safe.
 */
public final class ObjectCache<T, V> implements ObjectWatch.Store<T> {
    private final Predicate<T> isVisible;
    private final Function<Stream<T>, V> viewBuilder;
    private final Runnable changed;
    private Map<String, Map<String, T>> objects = new HashMap<>();
    private int size;
    private boolean isSynced;
    private V view;
    private Consumer<T> deleted = _ -> {};
    private volatile Runnable troubleListener = () -> {};

    /**
     * @param isVisible whether an object is in the view; changes to others are not reported
     * @param viewBuilder builds the immutable view
     * @param changed called when the view has become stale; must not block
     */
    public ObjectCache(
            Predicate<T> isVisible, Function<Stream<T>, V> viewBuilder, Runnable changed) {
        this.isVisible = isVisible;
        this.viewBuilder = viewBuilder;
        this.changed = changed;
    }

    /** Sets the listener for objects that a watch event deletes; it must not block. */
    public synchronized void onDeleted(Consumer<T> listener) {
        deleted = listener;
    }

    /** Sets the listener for each failure and recovery of the watch; it must not block. */
    public void onTroubleChanged(Runnable listener) {
        troubleListener = listener;
    }

    @Override
    public void troubleChanged() {
        troubleListener.run();
    }

    @Override
    public synchronized void replace(List<ObjectWatch.Item<T>> all) {
        Map<String, Map<String, T>> before = objects;
        objects = new HashMap<>();
        size = 0;
        all.forEach(this::put);
        if (!isSynced || !objects.equals(before)) {
            isSynced = true;
            invalidate();
        }
    }

    @Override
    public synchronized void update(ObjectWatch.Item<T> item) {
        T before = put(item);
        T after = item.object().orElse(null);
        if (before != null && after == null) {
            deleted.accept(before);
        }
        if (!Objects.equals(before, after)
                && (before != null && isVisible.test(before)
                        || after != null && isVisible.test(after))) {
            invalidate();
        }
    }

    /** Returns the previous object, or {@code null}. */
    private T put(ObjectWatch.Item<T> item) {
        if (item.object().isEmpty()) {
            Map<String, T> byName = objects.getOrDefault(item.namespace(), new HashMap<>());
            T before = byName.remove(item.name());
            if (byName.isEmpty()) {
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

    private void invalidate() {
        view = null;
        changed.run();
    }

    public synchronized Optional<T> find(String namespace, String name) {
        return Optional.ofNullable(objects.getOrDefault(namespace, Map.of()).get(name));
    }

    /** Whether the initial list has been received. */
    public synchronized boolean isSynced() {
        return isSynced;
    }

    public synchronized V view() {
        if (view == null) {
            view =
                    viewBuilder.apply(
                            objects.values().stream()
                                    .flatMap(byName -> byName.values().stream())
                                    .filter(isVisible));
        }
        return view;
    }

    @Override
    public synchronized int size() {
        return size;
    }
}
