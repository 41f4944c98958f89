package weave.tools.docker;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import weave.tools.daemon.Service;
import weave.tools.docker.DockerClient.Summary;
import weave.tools.support.KeyedSequencer;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;
import weave.tools.support.task.Threads;
import weave.tools.workload.namespace.AddressesInUse;
import weave.tools.workload.registry.ContainerRuntime;
import weave.tools.workload.registry.RuntimeContainer;

/**
 * The daemon's one subscription to Docker's events. It compares Docker's list of containers with
 * what it has reported: after connecting, for a new subscriber, and periodically. Events only make
 * the reports prompt.
 *
 * <p>Docker does not answer an inspection while it starts that container, so each container has a
 * queue of its own.
 */
public final class DockerMonitor implements ContainerRuntime, Service {
    private static final Logger LOG = System.getLogger("weaved.docker");
    private static final Duration COMPARISON_INTERVAL = Duration.ofSeconds(30);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /** The interval of the daemon's other periodic work, so that an idle host wakes only once. */
    private static final Duration IDLE_RETRY_INTERVAL = Duration.ofSeconds(5);

    private static final Duration SLOW_FAILURE = Duration.ofSeconds(10);
    private static final int CONCURRENT_INSPECTIONS_MAX = 8;

    private final DockerClient client;
    private final Duration interval;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    /** The listeners that need a full comparison. */
    private final Set<Listener> unsynchronized = ConcurrentHashMap.newKeySet();

    /** The running containers as they were last reported. */
    private final Map<String, RuntimeContainer> running = new ConcurrentHashMap<>();

    /**
     * The containers whose current run was reported as started. Docker can drop any single event,
     * so the monitor may learn of a run from its network event alone.
     */
    private final Set<String> announced = ConcurrentHashMap.newKeySet();

    private final KeyedSequencer queues = new KeyedSequencer();
    private final ExecutorService workers = Threads.stoppable("weaved-docker");
    private final Thread events = Threads.unstarted("weaved-docker-events", this::followEvents);
    private final Task comparisons = new Task("docker containers", this::compareIfConnected);
    private volatile boolean isConnected;
    private volatile boolean isClosed;
    private volatile String outage;

    /**
     * A starting dockerd waits for this daemon's network driver. One timeout for each container
     * would delay both, so lookups fail at once after the first.
     */
    private volatile long unresponsiveUntilNanos = System.nanoTime();

    public DockerMonitor(DockerClient client) {
        this(client, COMPARISON_INTERVAL);
    }

    DockerMonitor(DockerClient client, Duration interval) {
        this.client = client;
        this.interval = interval;
    }

    public DockerClient client() {
        return client;
    }

    /** Why Docker is not being followed, in one line; empty if it is, or has not been tried. */
    public Optional<String> outage() {
        return Optional.ofNullable(outage);
    }

    /** Whether Docker serves its API, which it does not while it starts. */
    public boolean isConnected() {
        return isConnected;
    }

    /** Docker does not list a container's address on {@code docker_gwbridge}; the kernel does. */
    @Override
    public Optional<RuntimeContainer> container(String idOrName) throws IOException {
        long start = System.nanoTime();
        if (!isConnected && start - unresponsiveUntilNanos < 0) {
            throw new IOException("Docker did not respond to the previous request");
        }
        try {
            return client.container(idOrName)
                    .map(found -> found.withAddresses(AddressesInUse.ofProcess(found.pid())));
        } catch (IOException e) {
            if (System.nanoTime() - start > SLOW_FAILURE.toNanos()) {
                unresponsiveUntilNanos = System.nanoTime() + interval.toNanos();
            }
            throw e;
        }
    }

    @Override
    public void subscribe(Listener listener) {
        unsynchronized.add(listener);
        listeners.add(listener);
        comparisons.trigger();
    }

    @Override
    public String toString() {
        return client.toString();
    }

    @Override
    public String name() {
        return "docker events";
    }

    @Override
    public void begin(Scheduler scheduler) {
        scheduler.add(comparisons.every(interval).backoff(RETRY_INTERVAL, interval));
        events.start();
    }

    private void followEvents() {
        try {
            while (!isClosed) {
                try {
                    client.follow(new EventHandler());
                } catch (IOException e) {
                    LOG.log(Level.DEBUG, "{0}: {1}", client, e.getMessage());
                    outage = isClosed ? null : String.valueOf(e.getMessage());
                } catch (RuntimeException bug) {
                    logBug(bug);
                }
                isConnected = false;
                // Subscribers besides the registry have containers that wait for them.
                boolean isAwaited = listeners.size() > 1;
                long pause = (isAwaited ? RETRY_INTERVAL : IDLE_RETRY_INTERVAL).toNanos();
                Thread.sleep(Duration.ofNanos(pause - Math.floorMod(System.nanoTime(), pause)));
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    private final class EventHandler implements DockerClient.Events {
        @Override
        public void begun() {
            unsynchronized.addAll(listeners);
            isConnected = true;
            outage = null;
            comparisons.trigger();
        }

        @Override
        public void started(String id) {
            enqueue(id, () -> publishStart(id, listeners));
            changed(id);
        }

        @Override
        public void changed(String id) {
            enqueue(
                    id,
                    () -> {
                        try {
                            container(id)
                                    .filter(RuntimeContainer::isRunning)
                                    .ifPresent(DockerMonitor.this::publishState);
                        } catch (IOException e) {
                            LOG.log(Level.DEBUG, "cannot inspect {0}: {1}", id, e.getMessage());
                            comparisons.trigger();
                        }
                    });
        }

        @Override
        public void died(String id) {
            enqueue(id, () -> publishEnd(id, false));
        }

        @Override
        public void destroyed(String id) {
            enqueue(id, () -> publishEnd(id, true));
        }

        @Override
        public void networksChanged() {
            comparisons.trigger();
        }
    }

    private void compareIfConnected() throws InterruptedException {
        if (isConnected && !tryToCompare()) {
            comparisons.retryLater();
        }
    }

    /** Returns false if the comparison has to be repeated soon. */
    private boolean tryToCompare() throws InterruptedException {
        List<Listener> all = List.copyOf(listeners);
        List<Listener> fresh = all.stream().filter(unsynchronized::remove).toList();
        try {
            boolean isComplete = compare(fresh);
            if (isConnected) {
                outage = null;
            }
            publish(all, listener -> listener.reconciled(fresh.contains(listener)));
            return isComplete;
        } catch (IOException e) {
            String reason = "cannot list Docker's containers: " + e.getMessage();
            if (isConnected && !isClosed && !reason.equals(outage)) {
                // No warning: dockerd removes its socket before it ends the event stream.
                LOG.log(Level.INFO, reason + "; retrying");
                outage = reason;
            }
        } catch (ExecutionException | RuntimeException bug) {
            logBug(bug);
        }
        unsynchronized.addAll(fresh);
        return false;
    }

    /** Returns whether every container that had to be inspected was. */
    private boolean compare(List<Listener> fresh)
            throws IOException, InterruptedException, ExecutionException {
        Set<String> ids = new HashSet<>(running.keySet());
        Map<String, Summary> listed = new HashMap<>();
        Map<String, Boolean> states = new HashMap<>();
        for (Summary summary : client.list()) {
            listed.put(summary.id(), summary);
            states.put(summary.id(), summary.isRunning());
            if (summary.isRunning()) {
                ids.add(summary.id());
            }
        }
        publish(fresh, listener -> listener.listed(states));
        AtomicBoolean isComplete = new AtomicBoolean(true);
        List<CompletableFuture<Void>> tasks = new ArrayList<>();
        for (String id : ids) {
            if (tasks.size() >= CONCURRENT_INSPECTIONS_MAX) {
                tasks.removeFirst().get();
            }
            tasks.add(enqueue(id, () -> compareOne(id, listed.get(id), fresh, isComplete)));
        }
        for (CompletableFuture<Void> task : tasks) {
            task.get();
        }
        return isComplete.get();
    }

    /**
     * The list may be older than the last event, so only an inspection changes anything.
     *
     * @param listed {@code null} if Docker did not list the container
     */
    private void compareOne(
            String id, Summary listed, List<Listener> fresh, AtomicBoolean isComplete) {
        RuntimeContainer known = running.get(id);
        boolean isUnchanged = known != null && listed != null && listed.matches(known);
        if (fresh.isEmpty() && isUnchanged && announced.contains(id)) {
            publishState(known);
            return;
        }
        Optional<RuntimeContainer> found;
        try {
            found = container(id);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot inspect {0}: {1}", id, e.getMessage());
            // Forgotten, it is inspected and reported as started in the next comparison.
            running.remove(id);
            isComplete.set(false);
            return;
        }
        long pid = found.map(RuntimeContainer::pid).orElse(0L);
        boolean isSameRun = known != null && known.pid() == pid;
        if (known != null && !isSameRun) {
            publishEnd(id, found.isEmpty());
        }
        if (pid > 0) {
            publishStart(id, isSameRun && announced.contains(id) ? fresh : listeners);
            publishState(found.orElseThrow());
        }
    }

    private void publishStart(String id, List<Listener> receivers) {
        announced.add(id);
        publish(receivers, listener -> listener.started(id));
    }

    private void publishState(RuntimeContainer container) {
        RuntimeContainer known = running.put(container.id(), container);
        if (known != null && known.pid() != container.pid()) {
            announced.remove(container.id());
        }
        publish(listeners, listener -> listener.updated(container));
    }

    private void publishEnd(String id, boolean isRemoved) {
        running.remove(id);
        announced.remove(id);
        publish(listeners, isRemoved ? one -> one.destroyed(id) : one -> one.died(id));
    }

    private CompletableFuture<Void> enqueue(String id, Runnable task) {
        Runnable logged =
                () -> {
                    try {
                        task.run();
                    } catch (RuntimeException bug) {
                        logBug(bug);
                    }
                };
        return queues.submit(id, logged, workers);
    }

    private void publish(Collection<Listener> receivers, Consumer<Listener> event) {
        for (Listener listener : receivers) {
            try {
                if (!isClosed) {
                    event.accept(listener);
                }
            } catch (RuntimeException bug) {
                logBug(bug);
            }
        }
    }

    private void logBug(Exception bug) {
        LOG.log(isClosed ? Level.DEBUG : Level.ERROR, "following Docker failed", bug);
    }

    @Override
    public void close() {
        isClosed = true;
        events.interrupt();
        comparisons.cancel();
        workers.shutdownNow();
    }
}
