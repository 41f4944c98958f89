package weave.tools.kubernetes;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Node;
import weave.tools.policy.PolicySource;
import weave.tools.policy.Takeover;

/**
 * Supplies network policy with the names and addresses of the cluster's nodes, and with its record
 * of a takeover from Weave Net.
 */
public final class ClusterNodes implements PolicySource {
    private static final Logger LOG = System.getLogger("weaved.kubernetes");
    private static final Duration RECORD_DELAY_FIRST = Duration.ofSeconds(1);
    private static final Duration RECORD_DELAY_MAX = Duration.ofMinutes(10);

    private final ObjectWatch<ClusterNode> watch;
    private final TakeoverRecord takeover;
    private final Thread recorder =
            Thread.ofVirtual().name("weaved-takeover").unstarted(this::synchronizeTakeover);
    private volatile Runnable listener = () -> {};

    /** Empty until the first list has arrived. */
    private volatile Optional<List<Node>> nodes = Optional.empty();

    public ClusterNodes(ApiClient api, Takeover takeover) {
        this.watch = NodeStore.watch(api, ObjectWatch.Timeouts.DEFAULT, this::update);
        this.takeover = new TakeoverRecord(api, takeover);
    }

    @Override
    public void begin(Runnable changed) {
        listener = changed;
        watch.start();
        recorder.start();
    }

    private void update(Map<String, ClusterNode> all) {
        Optional<List<Node>> current =
                Optional.of(all.values().stream().map(ClusterNodes::node).toList());
        if (!current.equals(nodes)) {
            nodes = current;
            listener.run();
        }
    }

    private static Node node(ClusterNode node) {
        return new Node(
                node.name(),
                node.addresses().stream()
                        .flatMap(text -> AddressPrefix.parse(text).stream())
                        .toList(),
                List.of(),
                OptionalLong.empty(),
                List.of(),
                false);
    }

    private void synchronizeTakeover() {
        Duration delay = RECORD_DELAY_FIRST;
        try {
            while (!trySynchronize()) {
                Thread.sleep(delay);
                delay = delay.multipliedBy(2);
                delay = delay.compareTo(RECORD_DELAY_MAX) < 0 ? delay : RECORD_DELAY_MAX;
            }
        } catch (InterruptedException _) {
            // Closed.
        }
    }

    /** The node reconciler uses the same ConfigMap, and reports when it is inaccessible. */
    private boolean trySynchronize() {
        try {
            return takeover.synchronize();
        } catch (IOException | RuntimeException e) {
            LOG.log(Level.DEBUG, "cannot share the record of a takeover: " + e.getMessage());
            return false;
        }
    }

    @Override
    public boolean isReady() {
        return nodes.isPresent();
    }

    @Override
    public Snapshot snapshot() {
        return new Snapshot(List.of(), Map.of(), List.of(), List.of(), nodes.orElse(List.of()));
    }

    @Override
    public Optional<String> trouble() {
        return watch.trouble();
    }

    @Override
    public void close() {
        watch.close();
        recorder.interrupt();
    }
}
