package weave.tools.kubernetes.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Node;
import weave.core.policy.Peer;
import weave.core.policy.Policies;
import weave.gossip.mesh.Cancellable;
import weave.tools.kubernetes.setup.TakeoverRecord;
import weave.tools.policy.source.PolicySource;
import weave.tools.policy.source.Takeover;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Supplies network policy with the names, addresses and labels of the cluster's nodes, and with its
 * record of a takeover from Weave Net.
 */
public final class ClusterNodes implements PolicySource {
    private static final Duration RECORD_DELAY_FIRST = Duration.ofSeconds(1);
    private static final Duration RECORD_DELAY_MAX = Duration.ofMinutes(10);

    private final ClusterWatches watches;
    private volatile Cancellable subscription = () -> {};
    private final TakeoverRecord takeover;

    /** The node reconciler uses the same ConfigMap, and reports when it is inaccessible. */
    private final Task recorder =
            new Task("takeover record", this::synchronizeTakeover)
                    .backoff(RECORD_DELAY_FIRST, RECORD_DELAY_MAX)
                    .untilSuccess()
                    .quiet();

    private volatile Runnable listener = () -> {};

    /** Empty until the first list has arrived. */
    private volatile Optional<List<Node>> nodes = Optional.empty();

    // Guarded by this.
    private boolean areLabelsUsed = true;
    private boolean hasUnreportedLabels;

    public ClusterNodes(ClusterWatches watches, Takeover takeover) {
        this.watches = watches;
        this.takeover = new TakeoverRecord(watches.api(), takeover);
    }

    @Override
    public void begin(Scheduler scheduler, Runnable changed) {
        listener = changed;
        subscription = watches.followNodes(this::update);
        scheduler.start(recorder);
    }

    private synchronized void update(Map<String, ClusterNode> all) {
        Optional<List<Node>> before = nodes;
        nodes = Optional.of(all.values().stream().map(ClusterNodes::node).toList());
        if (nodes.equals(before)) {
            return;
        }
        if (areLabelsUsed
                || !nodes.map(ClusterNodes::addresses)
                        .equals(before.map(ClusterNodes::addresses))) {
            report();
        } else {
            hasUnreportedLabels = true;
        }
    }

    /** The first policy with a nodes peer may have been compiled just before a label changed. */
    @Override
    public synchronized void applied(Policies policies) {
        areLabelsUsed =
                policies.tieredRules()
                        .flatMap(rule -> rule.connections().peers().stream())
                        .anyMatch(Peer.Nodes.class::isInstance);
        if (areLabelsUsed && hasUnreportedLabels) {
            report();
        }
    }

    private void report() {
        hasUnreportedLabels = false;
        listener.run();
    }

    private static Map<String, List<AddressPrefix>> addresses(List<Node> all) {
        return all.stream().collect(Collectors.toMap(Node::name, Node::addresses));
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
                false,
                Optional.of(node.labels()));
    }

    private void synchronizeTakeover() throws IOException {
        if (!takeover.synchronize()) {
            recorder.retryLater();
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
        return watches.nodeTrouble();
    }

    @Override
    public void close() {
        subscription.cancel();
        recorder.cancel();
    }
}
