package weave.tools.weaved;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.tools.daemon.Inheritance;
import weave.tools.daemon.Inheritance.Resource;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.handover.HandoverListener;
import weave.tools.handover.Predecessor;
import weave.tools.handover.Successor;
import weave.tools.host.WeaveBridge;
import weave.tools.kubernetes.setup.Rollout;
import weave.tools.membership.MemberFiles;
import weave.tools.support.HostException;
import weave.tools.support.http.SocketFile;
import weave.tools.support.log.LineLog;
import weave.tools.support.task.Scheduler;

/**
 * The life of a daemon with {@code --handover}: it takes over from a running daemon if there is
 * one, and runs until it ends or has handed over to the next. If that one fails, it starts again.
 * In a pod of the DaemonSet it waits on {@link Standby} beside a daemon that cannot hand over, and
 * after it has handed over, because the kubelet would restart a container that exits.
 */
final class Succession {
    private static final Logger LOG = System.getLogger("weaved");

    /** How long a failed successor may take to release the state and the TAP. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration RELEASE_POLL = Duration.ofMillis(10);

    private final Scheduler scheduler;
    private final Shutdown shutdown;
    private final HealthFile health;

    /** Present in a pod of the DaemonSet. */
    private final Optional<Rollout> rollout;

    private ServiceManager manager;
    private Optional<HandoverListener> listener = Optional.empty();

    /** Empty while a handover is in progress, which has its own time limits. */
    private volatile Optional<Node> running = Optional.empty();

    Succession(
            Scheduler scheduler,
            Shutdown shutdown,
            ServiceManager manager,
            HealthFile health,
            Optional<Rollout> rollout) {
        this.scheduler = scheduler;
        this.health = health;
        this.rollout = rollout;
        this.shutdown = shutdown;
        this.manager = manager;
    }

    /**
     * Runs the daemon.
     *
     * @param outdated completes if the node must restart with another configuration
     * @return the exit status; empty if the node was outdated, and is closed
     */
    Optional<Integer> run(DaemonConfig config, CompletableFuture<Void> outdated, Runnable greeting)
            throws IOException, InterruptedException {
        boolean isFirst = running.isEmpty();
        greeting.run();
        Node node = start(config);
        if (isFirst) {
            manager.tellReady(scheduler, this::isAlive);
            health.follow(scheduler, this::isRunning);
            Thrift.begin(scheduler);
        }
        while (true) {
            Optional<Successor> successor = awaitSuccessor(node, outdated);
            if (successor.isEmpty()) {
                return shutdown.awaitUnless(outdated, node, config);
            }
            Optional<Node> resumed = handOver(node, config, successor.get());
            if (resumed.isPresent()) {
                node = resumed.get();
            } else if (rollout.isPresent()) {
                node = startAfterStandby(config, Optional::empty);
            } else {
                LOG.log(Level.INFO, "*** exiting");
                return Optional.of(Weaved.OK);
            }
            listen(config, node);
        }
    }

    private boolean isAlive(Duration patience) throws InterruptedException {
        Optional<Node> node = running;
        return node.isEmpty() || node.get().isAlive(patience) || running.isEmpty();
    }

    private boolean isRunning(Duration patience) throws InterruptedException {
        Optional<Node> node = running;
        return node.isPresent() && node.get().isAlive(patience);
    }

    private Path socketPath(DaemonConfig config) {
        return HandoverListener.path(config.node().bridge(), rollout.isPresent());
    }

    private Node start(DaemonConfig config) throws IOException, InterruptedException {
        Path path = socketPath(config);
        if (SocketFile.isInUse(path)
                || (rollout.isPresent()
                        && new Standby(config.node(), health).isOtherDaemonRunning())) {
            LOG.log(Level.INFO, "Warming up to take over from the running daemon");
            warmUp(Path.of(path + ".warm-up"), config.node());
            if (SocketFile.isInUse(path)) {
                return takeOver(path, config);
            }
            if (rollout.isPresent()) {
                Node node = startAfterStandby(config, rollout.get()::obstacle);
                listen(config, node);
                return node;
            }
        }
        Node node = shutdown.start(config, new Inheritance(), () -> {});
        listen(config, node);
        return node;
    }

    private Node startAfterStandby(DaemonConfig config, Supplier<Optional<String>> obstacle)
            throws IOException, InterruptedException {
        new Standby(config.node(), health).await(obstacle);
        LOG.log(Level.INFO, "The other daemon has exited; starting");
        awaitRelease(config.node());
        return shutdown.start(config, new Inheritance(), () -> {});
    }

    private Node takeOver(Path path, DaemonConfig config) throws IOException {
        // Without its key, the running daemon could not resume either.
        var _ = MemberFiles.of(config.node()).readIdentity();
        try (Predecessor predecessor = request(path, config)) {
            Node node = startInTime(config, predecessor.inheritance());
            listen(config, node);
            predecessor.dismiss();
            if (manager.variables().isEmpty()) {
                manager = ServiceManager.of(predecessor.variables());
            }
            LOG.log(Level.INFO, "Took over from the previous daemon");
            return node;
        }
    }

    private static Predecessor request(Path path, DaemonConfig config) {
        try {
            return Predecessor.request(path, NodeHandover.terms(config));
        } catch (IOException e) {
            throw new HostException(
                    "the running daemon did not hand over: "
                            + e.getMessage()
                            + "; see its log, or stop it first",
                    e);
        }
    }

    /** A start that hangs has the state lock, which keeps the predecessor from starting again. */
    private Node startInTime(DaemonConfig config, Inheritance inherited) throws IOException {
        CompletableFuture<Boolean> isLate = new CompletableFuture<>();
        isLate.completeOnTimeout(true, Predecessor.START_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .thenAccept(late -> {
                    if (late) {
                        LOG.log(
                                Level.ERROR,
                                "the start has timed out; the previous daemon resumes");
                        Runtime.getRuntime().halt(Weaved.FAILED);
                    }
                });
        try {
            return shutdown.start(config, inherited, () -> {});
        } finally {
            isLate.complete(false);
        }
    }

    /** The folder may remain from a daemon that was stopped during its warm-up. */
    private static void warmUp(Path folder, NodeConfig config) {
        LineLog.configure(Level.OFF);
        try {
            deleteTree(folder);
            Files.createDirectories(folder.getParent());
            Files.createDirectory(
                    folder,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
            try {
                Rehearsal.warmUp(folder);
            } finally {
                LineLog.configure(config.logLevel());
                deleteTree(folder);
            }
        } catch (IOException | RuntimeException e) {
            LineLog.configure(config.logLevel());
            LOG.log(Level.WARNING, "cannot warm up, so traffic pauses longer: " + e.getMessage());
        }
    }

    private static void deleteTree(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
            }
        }
    }

    private void listen(DaemonConfig config, Node node) {
        running = Optional.of(node);
        try {
            listener = Optional.of(HandoverListener.open(socketPath(config)));
            node.handover().closer().add(listener.get());
        } catch (IOException e) {
            listener = Optional.empty();
            LOG.log(Level.WARNING, e.getMessage() + "; this daemon cannot hand over, only restart");
        }
    }

    /** Empty if the node has ended or is outdated first. */
    private Optional<Successor> awaitSuccessor(Node node, CompletableFuture<Void> outdated) {
        CompletableFuture<Successor> request =
                listener.map(HandoverListener::successor).orElseGet(CompletableFuture::new);
        CompletableFuture.anyOf(request, node.ending(), outdated).join();
        listener.ifPresent(HandoverListener::close);
        Optional<Successor> successor = Optional.ofNullable(request.getNow(null));
        if (node.ending().isDone()) {
            successor.ifPresent(Successor::close);
            return Optional.empty();
        }
        return successor;
    }

    /** Returns the node that runs here afterwards; empty if the successor has taken over. */
    private Optional<Node> handOver(Node node, DaemonConfig config, Successor successor)
            throws IOException, InterruptedException {
        LOG.log(Level.INFO, "Handing over to a new daemon");
        NodeHandover handover = node.handover();
        try (successor;
                Inheritance inheritance = new Inheritance()) {
            try {
                handover.collect(inheritance, successor.usable(NodeHandover.terms(config)));
            } catch (RuntimeException e) {
                LOG.log(Level.ERROR, "cannot hand over, continuing: " + e);
                return Optional.of(node);
            }
            running = Optional.empty();
            shutdown.disown();
            inTime(() -> handover.retreat(!inheritance.peek(Resource.TAP).isEmpty()));
            try {
                successor.offer(inheritance, manager.variables());
                successor.awaitStart(() -> inTime(node::close));
                LOG.log(Level.INFO, "The new daemon has taken over");
                manager.tellSuccessor(successor.pid());
                return Optional.empty();
            } catch (IOException e) {
                LOG.log(
                        Level.ERROR,
                        "the new daemon did not start (" + e.getMessage() + "); resuming");
            }
            successor.close();
            inheritance.discard(Resource.TAP);
            inTime(node::close);
            awaitRelease(config.node());
            return Optional.of(shutdown.start(config, inheritance, () -> {}));
        }
    }

    private static void inTime(Runnable stopping) {
        StopDeadline.OF_PROCESS.run(Weaved.FAILED, stopping);
    }

    /** The kernel closes the descriptors of a process that has died one after the other. */
    private static void awaitRelease(NodeConfig config) throws InterruptedException {
        long deadline = System.nanoTime() + RELEASE_TIMEOUT.toNanos();
        while ((WeaveBridge.isAtWork(config.bridge())
                        || Taken.isStateTaken(config.databasePrefix()))
                && System.nanoTime() - deadline < 0) {
            Thread.sleep(RELEASE_POLL);
        }
    }
}
