package weave.tools.kubernetes;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import weave.tools.daemon.findings.Finding;

/**
 * Keeps this node's state in the cluster up to date: reports the network as available, registers
 * the peer, and reclaims the addresses of departed nodes. Runs on its own thread and retries failed
 * API requests.
 */
final class NodeReconciler implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.kubernetes");
    private static final int JITTER_MILLIS = 5000;
    private static final long RETRY_SECONDS = 30;
    private static final long RESYNC_SECONDS = 300;

    private final NodeReporter reporter;
    private final Optional<DepartedNodeReclaimer> reclaimer;
    private final ApiClient.Call<List<Finding>> configCheck;
    private final Semaphore changes = new Semaphore(0);
    private final Thread thread = Thread.ofVirtual().name("weaved-cluster").unstarted(this::serve);
    private volatile Map<String, ClusterNode> nodes = Map.of();
    private volatile Optional<ClusterNode> localNode = Optional.empty();

    /** The error of the last attempt; {@code null} if it succeeded. */
    private volatile String trouble;

    private volatile List<Finding> findings = List.of();

    /**
     * @param reclaimer empty if address allocation is disabled
     * @param configCheck finds configuration problems to report to the operator
     */
    NodeReconciler(
            NodeReporter reporter,
            Optional<DepartedNodeReclaimer> reclaimer,
            ApiClient.Call<List<Finding>> configCheck) {
        this.reporter = reporter;
        this.reclaimer = reclaimer;
        this.configCheck = configCheck;
    }

    void start() {
        thread.start();
    }

    /** Sets the current nodes, and which of them is this host. */
    void nodesChanged(Map<String, ClusterNode> all, Optional<ClusterNode> local) {
        boolean hasChanged = !all.keySet().equals(nodes.keySet()) || !local.equals(localNode);
        nodes = all;
        localNode = local;
        if (hasChanged) {
            changes.release();
        }
    }

    Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    /** The results of the last configuration check. */
    List<Finding> findings() {
        return findings;
    }

    private void serve() {
        try {
            long next = RETRY_SECONDS;
            while (true) {
                boolean hasChanged = changes.tryAcquire(next, TimeUnit.SECONDS);
                changes.drainPermits();
                boolean isDone = localNode.isEmpty() || reconcile(localNode.get());
                next = isDone && !hasChanged ? RESYNC_SECONDS : RETRY_SECONDS;
            }
        } catch (InterruptedException _) {
            // The daemon is shutting down.
        }
    }

    /** Returns false if work remains. */
    private boolean reconcile(ClusterNode node) throws InterruptedException {
        try {
            if (!node.isNetworkAvailable()) {
                reporter.reportNetworkAvailable(node.name());
                LOG.log(Level.INFO, "node " + node.name() + ": reported the network as available");
            }
            check();
            boolean isPending = reclaimer.isPresent() && reclaim(reclaimer.get(), node.name());
            trouble = null;
            return !isPending;
        } catch (IOException | RuntimeException e) {
            String message = String.valueOf(e.getMessage());
            if (!message.equals(trouble)) {
                LOG.log(Level.WARNING, "node " + node.name() + ": " + message + "; retrying");
            }
            trouble = message;
            return false;
        }
    }

    private void check() throws IOException {
        List<Finding> found = configCheck.run();
        for (Finding finding : found) {
            if (!findings.contains(finding)) {
                LOG.log(Level.WARNING, finding.message());
            }
        }
        findings = found;
    }

    /** Waits a random time first, because all daemons see a node change at once. */
    private boolean reclaim(DepartedNodeReclaimer addresses, String node)
            throws IOException, InterruptedException {
        Thread.sleep(ThreadLocalRandom.current().nextLong(JITTER_MILLIS));
        addresses.register(node);
        return addresses.reclaim(nodes, node);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
