package weave.tools.kubernetes.node;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.kubernetes.api.ObjectWarning;
import weave.tools.kubernetes.cluster.ClusterNode;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/** Polls the list of findings and publishes it as events of this node. */
public final class FindingPoller implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.kubernetes");
    private static final long POLL_MILLIS = 3_000;

    /** The list takes longer to build in a large cluster: 1,000 nodes poll every 8 s. */
    private static final long POLL_MILLIS_PER_NODE = 5;

    private final FindingEventPublisher publisher;
    private final Supplier<List<FindingReport>> findings;
    private final Supplier<List<ObjectWarning>> warnings;
    private final Executor loop;
    private final Task task = new Task("kubernetes events", this::poll);
    private volatile Optional<ClusterNode> localNode = Optional.empty();
    private volatile int nodeCount;
    private volatile Optional<String> trouble = Optional.empty();

    /**
     * @param findings called on {@code loop}
     * @param warnings about other objects; called on any thread
     */
    public FindingPoller(
            NodeReporter reporter,
            Supplier<List<FindingReport>> findings,
            Supplier<List<ObjectWarning>> warnings,
            Executor loop) {
        this.publisher = new FindingEventPublisher(reporter, System.nanoTime());
        this.findings = findings;
        this.warnings = warnings;
        this.loop = loop;
    }

    public void start(Scheduler scheduler) {
        scheduler.add(task);
        task.triggerAfter(interval());
    }

    private Duration interval() {
        return Duration.ofMillis(POLL_MILLIS + POLL_MILLIS_PER_NODE * nodeCount);
    }

    /** Sets the size of the cluster, and which node is this host. */
    public void nodesChanged(int nodes, Optional<ClusterNode> local) {
        nodeCount = nodes;
        localNode = local;
    }

    /** Why events cannot be published at present. */
    public Optional<String> trouble() {
        return trouble;
    }

    private void poll() throws InterruptedException {
        Optional<ClusterNode> node = localNode;
        if (node.isPresent()) {
            publish(node.get().name());
        }
        task.failIf(trouble);
        task.triggerAfter(interval());
    }

    private void publish(String node) throws InterruptedException {
        try {
            List<FindingReport> list = CompletableFuture.supplyAsync(findings, loop).get();
            if (publisher.publishDue(node, list, System.nanoTime())) {
                publisher.publishDueWarnings(node, warnings.get(), System.nanoTime());
                trouble = Optional.empty();
            }
        } catch (IOException | ExecutionException | RuntimeException e) {
            Optional<String> error = Optional.of("cannot publish events: " + e.getMessage());
            if (!error.equals(trouble)) {
                LOG.log(Level.WARNING, "node " + node + ": " + error.get() + "; retrying");
            }
            trouble = error;
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
