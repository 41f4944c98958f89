package weave.tools.weaved;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import weave.tools.daemon.Inheritance;
import weave.tools.support.task.Scheduler;

/**
 * The end: on SIGTERM or SIGINT, or when told over HTTP, the node is closed in order, and the exit
 * status is 0; so it is when the node cannot go on, with 1. The bridge stays, with every container
 * on it, unless it was told to remove everything.
 */
final class Shutdown {
    private static final Logger LOG = System.getLogger("weaved");

    /** More than a start takes, and less than a service manager has patience. */
    private static final long START_SECONDS_MAX = 30;

    private final Thread onSignal =
            Thread.ofPlatform().name("weaved-shutdown").unstarted(this::signalled);

    /** Of the node, from the moment that there may be something to close. */
    private volatile CompletableFuture<Node> start;

    private final Scheduler scheduler;

    Shutdown(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Has signals end the daemon in order, as early as it is none yet. */
    Shutdown heedSignals() {
        Runtime.getRuntime().addShutdownHook(onSignal);
        return this;
    }

    /** Leaves signals to the JVM again. Does not return if one has come. */
    void passSignals() throws InterruptedException {
        try {
            Runtime.getRuntime().removeShutdownHook(onSignal);
        } catch (IllegalStateException signalledMeanwhile) {
            new CountDownLatch(1).await();
        }
    }

    /**
     * Starts a node. A signal that comes meanwhile closes it as soon as it is there.
     *
     * @param greeting writes the first lines of the log; from then on the end is logged too
     */
    Node start(DaemonConfig config, Inheritance inherited, Runnable greeting) throws IOException {
        CompletableFuture<Node> started = new CompletableFuture<>();
        start = started;
        try {
            greeting.run();
            Node node = Node.start(scheduler, config, inherited);
            started.complete(node);
            return node;
        } catch (IOException | RuntimeException e) {
            started.completeExceptionally(e);
            throw e;
        }
    }

    /**
     * Waits until the node ends, or until it is outdated. Either way it is closed.
     *
     * @return the exit status; empty if it is outdated, and another one may start
     */
    Optional<Integer> awaitUnless(CompletableFuture<Void> outdated, Node node, DaemonConfig config)
            throws InterruptedException {
        CompletableFuture.anyOf(node.ending(), outdated).join();
        if (node.ending().isDone()) {
            return Optional.of(await(node, config));
        }
        disown();
        StopDeadline.OF_PROCESS.run(Weaved.FAILED, node::close);
        return Optional.empty();
    }

    /** The caller closes the node: a signal must not do so a second time, concurrently. */
    void disown() {
        start = null;
    }

    /**
     * Lets the node run. Returns when it has ended by itself or was told to, and is closed.
     *
     * @return the exit status
     */
    private int await(Node node, DaemonConfig config) throws InterruptedException {
        Ending ending = node.awaitEnding();
        passSignals();
        if (ending.isFailure()) {
            LOG.log(Level.ERROR, ending.failure());
        }
        int status = ending.isFailure() ? Weaved.FAILED : Weaved.OK;
        StopDeadline.OF_PROCESS.run(status, node::close);
        if (ending.reset()) {
            // Whatever is left, nobody shall start it again: the status is that of a stop.
            HostReset.runAndNote(config);
        }
        LOG.log(Level.INFO, "*** exiting");
        return status;
    }

    private void signalled() {
        CompletableFuture<Node> started = start;
        if (started != null) {
            StopDeadline.OF_PROCESS.run(
                    Weaved.OK,
                    () -> {
                        LOG.log(Level.INFO, "=== received SIGINT/SIGTERM ===");
                        closeNode(started);
                        LOG.log(Level.INFO, "*** exiting");
                    });
        }
        // Without this the JVM reports the signal as its exit status, as if we had not heard it.
        Runtime.getRuntime().halt(Weaved.OK);
    }

    private static void closeNode(CompletableFuture<Node> started) {
        try {
            started.get(START_SECONDS_MAX, TimeUnit.SECONDS).close();
        } catch (ExecutionException refused) {
            // A start that fails closes what it has opened.
        } catch (TimeoutException | InterruptedException e) {
            LOG.log(Level.WARNING, "timed out waiting for start-up to finish");
        }
    }
}
