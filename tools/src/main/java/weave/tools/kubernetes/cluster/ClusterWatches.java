package weave.tools.kubernetes.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import weave.gossip.mesh.Cancellable;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.ObjectWarning;
import weave.tools.kubernetes.api.ObjectWatch;

/**
 * The API client, and one watch of each kind that several services need. A watch makes no request
 * until one of them starts it. Thread-safe.
 */
public final class ClusterWatches {
    private final ApiClient api;
    private final ClusterPods pods;
    private final ClusterServices services;
    private final ObjectWatch<ClusterNode> nodeWatch;

    private volatile Supplier<List<ObjectWarning>> warnings = List::of;

    // Guarded by this.
    private final List<Consumer<Map<String, ClusterNode>>> nodeListeners = new ArrayList<>();
    private Optional<Map<String, ClusterNode>> nodes = Optional.empty();
    private boolean watchesNodes;

    public ClusterWatches(ApiClient api) {
        this.api = api;
        pods = new ClusterPods(api);
        services = new ClusterServices(api);
        nodeWatch = NodeStore.watch(api, ObjectWatch.Timeouts.DEFAULT, this::nodesChanged);
    }

    public ApiClient api() {
        return api;
    }

    /** Sets the source of the warnings about watched objects, which become their events. */
    public void warnBy(Supplier<List<ObjectWarning>> source) {
        warnings = source;
    }

    public List<ObjectWarning> warnings() {
        return warnings.get();
    }

    public ClusterPods pods() {
        return pods;
    }

    public ClusterServices services() {
        return services;
    }

    /**
     * Passes all nodes to a listener: now if they are known, and after each change.
     *
     * @return removes the listener; the watch ends with its last one
     */
    public synchronized Cancellable followNodes(Consumer<Map<String, ClusterNode>> listener) {
        nodeListeners.add(listener);
        nodes.ifPresent(listener);
        if (!watchesNodes) {
            watchesNodes = true;
            nodeWatch.start();
        }
        return () -> unfollowNodes(listener);
    }

    private synchronized void unfollowNodes(Consumer<Map<String, ClusterNode>> listener) {
        if (nodeListeners.remove(listener) && nodeListeners.isEmpty()) {
            nodeWatch.close();
        }
    }

    private synchronized void nodesChanged(Map<String, ClusterNode> all) {
        nodes = Optional.of(all);
        nodeListeners.forEach(listener -> listener.accept(all));
    }

    /** Why the nodes may be stale; empty if they are current. Does not block. */
    public Optional<String> nodeTrouble() {
        return nodeWatch.trouble();
    }
}
