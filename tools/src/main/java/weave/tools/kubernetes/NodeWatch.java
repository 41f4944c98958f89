package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Watches all nodes of the cluster. */
public final class NodeWatch implements AutoCloseable {
    /** More nodes than Kubernetes supports. */
    private static final int NODES_MAX = 20_000;

    private static final ObjectWatch.Kind<ClusterNode> NODES =
            new ObjectWatch.Kind<>("nodes", "/api/v1/nodes", "", 0, NODES_MAX, NodeWatch::read);

    private final ObjectWatch<ClusterNode> watch;

    NodeWatch(
            ApiClient api,
            ObjectWatch.Timeouts times,
            Consumer<Map<String, ClusterNode>> listener) {
        this.watch = new ObjectWatch<>(api, NODES, times, new NodeStore(listener));
    }

    /**
     * Starts watching.
     *
     * @param listener receives an immutable map of all nodes by name after each change, on the
     *     watch's thread
     */
    public static NodeWatch start(ApiClient api, Consumer<Map<String, ClusterNode>> listener) {
        NodeWatch watch = new NodeWatch(api, ObjectWatch.Timeouts.DEFAULT, listener);
        watch.start();
        return watch;
    }

    void start() {
        watch.start();
    }

    /** Why the list may be stale, in one line; empty if it is current. */
    public Optional<String> trouble() {
        return watch.trouble();
    }

    private static ObjectWatch.Item<ClusterNode> read(JsonParser in) throws IOException {
        ClusterNode.Parser read = new ClusterNode.Parser(in);
        String name = read.node().map(ClusterNode::name).orElse("");
        return new ObjectWatch.Item<>("", name, read.version(), read.node());
    }

    /** The nodes last passed to the listener. */
    private static final class NodeStore implements ObjectWatch.Store<ClusterNode> {
        private final Consumer<Map<String, ClusterNode>> listener;
        private Map<String, ClusterNode> nodes = new TreeMap<>();

        NodeStore(Consumer<Map<String, ClusterNode>> listener) {
            this.listener = listener;
        }

        @Override
        public void replace(List<ObjectWatch.Item<ClusterNode>> all) {
            Map<String, ClusterNode> listed = new TreeMap<>();
            all.forEach(item -> item.object().ifPresent(node -> listed.put(item.name(), node)));
            publish(listed);
        }

        @Override
        public void update(ObjectWatch.Item<ClusterNode> item) {
            if (!Objects.equals(nodes.get(item.name()), item.object().orElse(null))) {
                Map<String, ClusterNode> changed = new TreeMap<>(nodes);
                changed.remove(item.name());
                item.object().ifPresent(node -> changed.put(item.name(), node));
                publish(changed);
            }
        }

        private void publish(Map<String, ClusterNode> changed) {
            nodes = changed;
            listener.accept(changed);
        }

        @Override
        public int size() {
            return nodes.size();
        }
    }

    /** Stops the watch. A listener call in progress may finish; no further call is made. */
    @Override
    public void close() {
        watch.close();
    }
}
