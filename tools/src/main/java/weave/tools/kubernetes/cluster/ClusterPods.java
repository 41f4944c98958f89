package weave.tools.kubernetes.cluster;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.Workload;
import weave.tools.flows.directory.ClusterMetadata.Pod;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.ObjectCache;
import weave.tools.kubernetes.api.ObjectWatch;
import weave.tools.policy.file.PolicyNamespaces;

/**
 * Watches the cluster's pods and namespaces, once for both network policy and flows. No request is
 * made until one of them starts it. Thread-safe.
 */
public final class ClusterPods {
    /** A short-lived pod may end before its last flows are recorded. */
    private static final int ENDED_MAX = 512;

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final Interner interner = new Interner();
    private final ObjectCache<Pod, List<Workload>> pods =
            new ObjectCache<>(_ -> true, all -> all.map(Pod::workload).toList(), this::changed);
    private final ObjectCache<Map<String, String>, Map<String, Map<String, String>>> namespaces =
            new ObjectCache<>(_ -> true, ClusterPods::byName, this::changed);
    private final SequencedMap<String, Pod> ended = new LinkedHashMap<>();
    private final List<ObjectWatch<?>> watches;

    public ClusterPods(ApiClient api) {
        this(api, ObjectWatch.Timeouts.DEFAULT);
    }

    ClusterPods(ApiClient api, ObjectWatch.Timeouts timeouts) {
        pods.onDeleted(this::rememberEnded);
        watches =
                List.of(
                        new ObjectWatch<>(api, PodParser.kind(interner), timeouts, pods),
                        new ObjectWatch<>(
                                api, NamespaceParser.kind(interner), timeouts, namespaces));
    }

    private static Map<String, Map<String, String>> byName(Stream<Map<String, String>> all) {
        return all.collect(
                Collectors.toUnmodifiableMap(
                        labels -> labels.get(PolicyNamespaces.NAME_LABEL), labels -> labels));
    }

    /**
     * Starts the watches, unless another user already has.
     *
     * @param listener called now and after each change; must not block
     */
    public void subscribe(Runnable listener) {
        listeners.add(listener);
        listener.run();
        if (!isStarted.getAndSet(true)) {
            watches.forEach(ObjectWatch::start);
        }
    }

    /** The watches end with their last listener. */
    public void unsubscribe(Runnable listener) {
        if (listeners.remove(listener) && listeners.isEmpty()) {
            watches.forEach(ObjectWatch::close);
        }
    }

    private void changed() {
        listeners.forEach(Runnable::run);
    }

    private synchronized void rememberEnded(Pod pod) {
        ended.putLast(pod.workload().fullName(), pod);
        if (ended.size() > ENDED_MAX) {
            ended.pollFirstEntry();
        }
    }

    /** Whether the initial lists have been received. */
    boolean isSynced() {
        return pods.isSynced() && namespaces.isSynced();
    }

    /** All pods, also those without addresses. */
    public List<Workload> all() {
        return pods.view();
    }

    public Optional<Pod> find(String namespace, String name) {
        return pods.find(namespace, name);
    }

    public synchronized Optional<Pod> findEnded(String namespace, String name) {
        return Optional.ofNullable(ended.get(namespace + "/" + name));
    }

    public Map<String, Map<String, String>> namespaces() {
        return namespaces.view();
    }

    /** Why the objects may be stale, in one line; empty if they are current. */
    public Optional<String> trouble() {
        return watches.stream().flatMap(watch -> watch.trouble().stream()).findFirst();
    }
}
