package weave.tools.kubernetes;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import weave.tools.daemon.findings.FindingReport;

/** Polls the list of findings on a thread of its own, and publishes it as events of this node. */
final class ClusterEvents implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.kubernetes");
    private static final long POLL_MILLIS = 3_000;

    /** The list takes longer to build in a large cluster: 1,000 nodes poll every 8 s. */
    private static final long POLL_MILLIS_PER_NODE = 5;

    private final FindingEvents events;
    private final Supplier<List<FindingReport>> findings;
    private final Executor loop;
    private final Thread thread = Thread.ofVirtual().name("weaved-events").unstarted(this::serve);
    private volatile Optional<ClusterNode> own = Optional.empty();
    private volatile int nodeCount;
    private volatile Optional<String> trouble = Optional.empty();

    /**
     * @param findings called on {@code loop}
     */
    ClusterEvents(NodeVoice voice, Supplier<List<FindingReport>> findings, Executor loop) {
        this.events = new FindingEvents(voice, System.nanoTime());
        this.findings = findings;
        this.loop = loop;
    }

    void start() {
        thread.start();
    }

    /** Sets the size of the cluster, and which node is ours. */
    void changed(int nodes, Optional<ClusterNode> ours) {
        nodeCount = nodes;
        own = ours;
    }

    /** Why events cannot be published at present. */
    Optional<String> trouble() {
        return trouble;
    }

    private void serve() {
        try {
            while (true) {
                Thread.sleep(POLL_MILLIS + POLL_MILLIS_PER_NODE * nodeCount);
                Optional<ClusterNode> node = own;
                if (node.isPresent()) {
                    publish(node.get().name());
                }
            }
        } catch (InterruptedException _) {
            // The daemon ends.
        }
    }

    private void publish(String node) throws InterruptedException {
        try {
            List<FindingReport> list = CompletableFuture.supplyAsync(findings, loop).get();
            if (events.follow(node, list, System.nanoTime())) {
                trouble = Optional.empty();
            }
        } catch (IOException | ExecutionException | RuntimeException e) {
            Optional<String> why = Optional.of("cannot publish events: " + e.getMessage());
            if (!why.equals(trouble)) {
                LOG.log(Level.WARNING, "node " + node + ": " + why.get() + "; trying again");
            }
            trouble = why;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
