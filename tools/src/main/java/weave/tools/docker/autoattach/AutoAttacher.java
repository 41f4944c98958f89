package weave.tools.docker.autoattach;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import weave.gossip.ipam.Cidr;
import weave.tools.docker.DockerClient;
import weave.tools.support.task.Threads;
import weave.tools.workload.Attacher;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.registry.ContainerRuntime;

/** Attaches eligible containers each time they start. Thread-safe. */
final class AutoAttacher implements ContainerRuntime.Listener, AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.docker");

    /** Longer than peers take to respond. The client that starts a container waits this long. */
    private static final Duration ALLOCATION_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

    private final DockerClient docker;
    private final Attacher attacher;
    private final boolean multicastRoute;
    private final boolean rewriteHosts;
    private final boolean byLabel;
    private final ExecutorService attempts = Threads.stoppable("weaved-auto-attach");

    /** By container ID. */
    private final Map<String, Run> runs = new ConcurrentHashMap<>();

    /** A container's state since its last start; also the lock for attaching it. */
    private static final class Run {
        private long attachedPid;
    }

    /**
     * @param multicastRoute whether containers' multicast is routed to the weave network
     * @param rewriteHosts whether {@code /etc/hosts} maps a container's name to its weave address
     * @param byLabel whether {@code WEAVE_CIDR} suffices, without the wait program
     */
    AutoAttacher(
            DockerClient docker,
            Attacher attacher,
            boolean multicastRoute,
            boolean rewriteHosts,
            boolean byLabel) {
        this.docker = docker;
        this.attacher = attacher.within(ALLOCATION_TIMEOUT);
        this.multicastRoute = multicastRoute;
        this.rewriteHosts = rewriteHosts;
        this.byLabel = byLabel;
    }

    /** Attaches a running container in the background if it is eligible, with retries. */
    @Override
    public void started(String id) {
        try {
            attempts.execute(() -> attachWithRetries(id));
        } catch (RejectedExecutionException _) {
            // Shutting down; the next daemon lists the running containers.
        }
    }

    @Override
    public void died(String id) {
        runs.remove(id);
    }

    @Override
    public void destroyed(String id) {
        runs.remove(id);
    }

    private void attachWithRetries(String id) {
        String lastError = "";
        Duration pause = FIRST_PAUSE;
        try {
            while (true) {
                Optional<String> error = tryOnce(id);
                if (error.isEmpty()) {
                    return;
                }
                if (!error.get().equals(lastError)) {
                    lastError = error.get();
                    LOG.log(Level.WARNING, lastError + "; retrying");
                }
                Thread.sleep(pause);
                pause = pause.multipliedBy(2);
                pause = pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE;
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException bug) {
            LOG.log(Level.ERROR, "container " + id + " is not attached", bug);
        }
    }

    /** Returns the error if the attempt should be retried. */
    private Optional<String> tryOnce(String id) throws InterruptedException {
        String name = id;
        try {
            Optional<InspectedContainer> found = find(id);
            if (found.isPresent()) {
                name = found.get().name();
                attach(found.get());
            }
            return Optional.empty();
        } catch (IllegalArgumentException invalid) {
            LOG.log(Level.WARNING, "container " + name + " is not attached: " + reason(invalid));
            return Optional.empty();
        } catch (IOException | AttachException refused) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return Optional.of("cannot attach container " + name + ": " + reason(refused));
        }
    }

    /**
     * Inspects a container.
     *
     * @param idOrName an ID, an ID prefix or a name
     * @return empty if there is none
     * @throws IOException if Docker does not respond; the message is one line
     */
    Optional<InspectedContainer> find(String idOrName) throws IOException {
        return docker.inspect(idOrName).map(InspectedContainer::of);
    }

    /**
     * Attaches a container if it is running, eligible and not attached yet.
     *
     * @throws AttachException if that fails; the message is one line
     * @throws IllegalArgumentException if {@code WEAVE_CIDR} is malformed; the message is one line
     */
    void attach(InspectedContainer container) {
        boolean isEligible =
                container.isWaiting() || (byLabel && container.weaveCidr().isPresent());
        if (container.pid() == 0 || !container.hasOwnNetwork() || !isEligible) {
            return;
        }
        WeaveCidr cidr = container.weaveCidr().map(WeaveCidr::parse).orElse(WeaveCidr.DEFAULT);
        if (!cidr.isAttached()) {
            return;
        }
        Run run = runs.computeIfAbsent(container.id(), _ -> new Run());
        synchronized (run) {
            if (run.attachedPid == container.pid() || isAttached(container)) {
                run.attachedPid = container.pid();
                return;
            }
            try {
                List<Cidr> addresses =
                        attacher.attach(container.id(), cidr.addresses(), optionsFor(container));
                run.attachedPid = container.pid();
                LOG.log(Level.INFO, "container {0} has {1}", container.name(), addresses);
            } catch (AttachException refused) {
                if (isStillRunning(container)) {
                    throw refused;
                }
            }
        }
    }

    private Attacher.Options optionsFor(InspectedContainer container) {
        return new Attacher.Options(
                multicastRoute,
                rewriteHosts && container.hasHostsFile(),
                List.of(),
                true,
                Optional.empty());
    }

    /** A failure does not matter if the container has exited meanwhile. */
    private boolean isStillRunning(InspectedContainer container) {
        try {
            return find(container.id()).filter(now -> now.pid() == container.pid()).isPresent();
        } catch (IOException unknown) {
            return true;
        }
    }

    /** Whether a running container is attached, by any means. */
    boolean isAttached(InspectedContainer container) {
        try {
            return attacher.isAttached(container.id());
        } catch (AttachException gone) {
            return false;
        }
    }

    static String reason(Exception failure) {
        return String.valueOf(failure.getMessage()).replaceAll("\\s*[\r\n]+\\s*", " ");
    }

    /** Cancels pending attempts. */
    @Override
    public void close() {
        attempts.shutdownNow();
    }
}
