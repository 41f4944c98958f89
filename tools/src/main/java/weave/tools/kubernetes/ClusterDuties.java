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
 * What a daemon owes to the cluster whose node it serves: it says that the node has a network,
 * which peer is on it, and sees to the addresses of nodes that are gone. On a thread of its own;
 * what the API server refuses, or leaves unanswered, is tried again.
 */
final class ClusterDuties implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.kubernetes");
    private static final int SPREAD_MILLIS = 5000;
    private static final long AGAIN_SECONDS = 30;
    private static final long QUIET_SECONDS = 300;

    private final NodeVoice voice;
    private final Optional<Reclaimer> reclaimer;
    private final Checkup checkup;
    private final Semaphore news = new Semaphore(0);
    private final Thread thread = Thread.ofVirtual().name("weaved-cluster").unstarted(this::serve);
    private volatile Map<String, ClusterNode> nodes = Map.of();
    private volatile Optional<ClusterNode> own = Optional.empty();

    /** What did not work when it was last tried; {@code null} if all did. */
    private volatile String trouble;

    private volatile List<Finding> findings = List.of();

    /** Looks for what an operator should know. */
    @FunctionalInterface
    interface Checkup {
        List<Finding> look() throws IOException;
    }

    /**
     * @param reclaimer empty if no addresses are handed out
     */
    ClusterDuties(NodeVoice voice, Optional<Reclaimer> reclaimer, Checkup checkup) {
        this.voice = voice;
        this.reclaimer = reclaimer;
        this.checkup = checkup;
    }

    void start() {
        thread.start();
    }

    /** Tells of all nodes, and which of them is ours. */
    void changed(Map<String, ClusterNode> all, Optional<ClusterNode> ours) {
        boolean isNews = !all.keySet().equals(nodes.keySet()) || !ours.equals(own);
        nodes = all;
        own = ours;
        if (isNews) {
            news.release();
        }
    }

    Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    /** The results of the last checkup. */
    List<Finding> findings() {
        return findings;
    }

    private void serve() {
        try {
            long next = AGAIN_SECONDS;
            while (true) {
                boolean isNews = news.tryAcquire(next, TimeUnit.SECONDS);
                news.drainPermits();
                boolean isDone = own.isEmpty() || isDone(own.get());
                next = isDone && !isNews ? QUIET_SECONDS : AGAIN_SECONDS;
            }
        } catch (InterruptedException _) {
            // The daemon ends.
        }
    }

    /** Returns false if there is something left to do. */
    private boolean isDone(ClusterNode node) throws InterruptedException {
        try {
            if (!node.networkReported()) {
                voice.networkAvailable(node.name());
                LOG.log(Level.INFO, "node " + node.name() + ": reported that its network is there");
            }
            check();
            boolean isLeft = reclaimer.isPresent() && reclaim(reclaimer.get(), node.name());
            trouble = null;
            return !isLeft;
        } catch (IOException | RuntimeException e) {
            String why = String.valueOf(e.getMessage());
            if (!why.equals(trouble)) {
                LOG.log(Level.WARNING, "node " + node.name() + ": " + why + "; trying again");
            }
            trouble = why;
            return false;
        }
    }

    private void check() throws IOException {
        List<Finding> found = checkup.look();
        for (Finding finding : found) {
            if (!findings.contains(finding)) {
                LOG.log(Level.WARNING, finding.message());
            }
        }
        findings = found;
    }

    /** All daemons hear of a node at the same time. */
    private boolean reclaim(Reclaimer addresses, String node)
            throws IOException, InterruptedException {
        Thread.sleep(ThreadLocalRandom.current().nextLong(SPREAD_MILLIS));
        addresses.register(node);
        return addresses.reclaim(nodes, node);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
